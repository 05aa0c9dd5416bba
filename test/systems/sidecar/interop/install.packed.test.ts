/**
 * The sidecar as its users get it: packed, and installed by the line of docs/guides/SIDECAR.md, outside of
 * this repository.
 */
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { scratchDirectory } from "@session-mesh/rig";
import { afterAll, expect, test } from "vitest";
import { callOnce } from "../../../kit/sidecars/resp-connection.js";
import { startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { ROOT } from "../../../kit/sources.js";
import { npmPackage } from "../../../kit/packed/packing.js";

const scratch = scratchDirectory();
afterAll(() => scratch.remove());

test("two sidecars installed as documented form a mesh", async () => {
  const document = readFileSync(join(ROOT, "docs/guides/SIDECAR.md"), "utf8");
  const [line = ""] = /^npm install -g .*/m.exec(document) ?? [];
  const cwd = dirname(await npmPackage("sidecar", scratch.path));
  const prefix = join(scratch.path, "usr");
  const env = { ...process.env, npm_config_prefix: prefix };
  await promisify(execFile)("sh", ["-ec", line], { cwd, env });
  const installed = join(prefix, "lib/node_modules/@session-mesh/cli");
  const links = readFileSync(join(installed, "README.md"), "utf8").match(/(?<=\]\()[^)#]+/g) ?? [];
  expect(links).toContain("docs/guides/TOMCAT.md");
  expect(links.filter((path) => !existsSync(join(installed, path)))).toEqual([]);
  const [one, two] = await startPatientSidecars(2, { admin: { port: 0 } }, [
    join(prefix, "bin/session-mesh"),
  ]);
  if (!one || !two) throw new Error("no two sidecars");
  try {
    expect(String(await callOnce(one.address, ["SET", "user", "ada"]))).toBe("OK");
    expect(String(await callOnce(two.address, ["GET", "user"]))).toBe("ada");
    expect((await fetch(`${one.admin}/visualizer/`)).status).toBe(200);
  } finally {
    await Promise.all([one.stop(), two.stop()]);
  }
}, 900_000);
