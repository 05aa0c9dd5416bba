import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { zipSync } from "fflate";
import { expect, test } from "vitest";
import { tempFolder, writeFiles } from "../../../../../test/kit/index.js";
import { ownFilesOf } from "./own-files.js";

const PATHS = [
  "index.jsp",
  "WEB-INF/views/cart.xhtml",
  "WEB-INF/classes/shop/Cart.class",
  "org/springframework/boot/loader/Launcher.class",
  "WEB-INF/lib/library.jar",
  "help.html",
];

/** Returns the application as a directory and as a WAR. */
function applicationWith(descriptor: string): string[] {
  const folder = tempFolder();
  const entries = Object.fromEntries(
    [...PATHS, "WEB-INF/web.xml"].map((path) => [path, Buffer.from(descriptor)]),
  );
  writeFiles(join(folder, "ROOT"), entries);
  symlinkSync(folder, join(folder, "ROOT/loop"));
  writeFileSync(join(folder, "ROOT.war"), zipSync(entries));
  return [join(folder, "ROOT"), join(folder, "ROOT.war")];
}

test.each([
  ["<display-name>Shop</display-name>", "Shop"],
  ["<servlet><display-name>Cart</display-name></servlet>", ""],
  ["<!-- <display-name>Old</display-name> -->", ""],
  ["<display-name>${title}</display-name>", ""],
])("reads the own classes and pages, and the title of %s", (content, displayName) => {
  for (const place of applicationWith(`\ufeff<web-app>${content}</web-app>`)) {
    const own = ownFilesOf(place);
    expect(own.displayName).toBe(displayName);
    expect(own.files.toSorted()).toEqual(["Cart.class", "cart.xhtml", "index.jsp"]);
  }
});
