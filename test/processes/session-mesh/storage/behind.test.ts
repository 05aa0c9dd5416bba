/** Disks that are full (the system lets no file grow beyond a limit) or behind when a node is closed. */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { tempFolder } from "../../../kit/index.js";

const scriptOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const run = promisify(execFile);

test("a closed node flushes pending writes to disk and exits", async () => {
  const { stdout } = await run(process.execPath, [scriptOf("last-writes.js"), tempFolder()]);
  expect(stdout.trim()).toBe("3000");
}, 60_000);

test("a full disk degrades acknowledgements, and everything is stored once it has room", async () => {
  // Blocks of 512 bytes: two megabytes. The signal that would end the process is ignored.
  const shell = `trap "" XFSZ; ulimit -S -f 4096; exec "$0" "$1" "$2"`;
  const script = [process.execPath, scriptOf("full-disk.js"), tempFolder()];
  const { stdout } = await run("sh", ["-c", shell, ...script]);
  const said = JSON.parse(stdout) as { written: number };
  expect(said).toMatchObject({ isFull: true, degraded: false, found: said.written });
}, 60_000);
