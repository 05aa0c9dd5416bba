import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { zipSync } from "fflate";
import { expect, onTestFinished, test } from "vitest";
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
  const folder = mkdtempSync(join(tmpdir(), "own-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const entries = Object.fromEntries(
    [...PATHS, "WEB-INF/web.xml"].map((path) => [path, Buffer.from(descriptor)]),
  );
  for (const [path, bytes] of Object.entries(entries)) {
    mkdirSync(dirname(join(folder, "ROOT", path)), { recursive: true });
    writeFileSync(join(folder, "ROOT", path), bytes);
  }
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
