import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";

const manifestIn = (...folder: string[]) =>
  JSON.parse(readFileSync(join(ROOT, ...folder, "package.json"), "utf8"));

test.each(Object.keys(manifestIn().dependencies))(
  "the dependency %s installs no command that could replace one of the app's",
  (name) => {
    expect(manifestIn("node_modules", name).bin).toBeUndefined();
  },
);
