/** Hides /proc from the quick tier, which must also pass on macOS. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { expect } from "vitest";

const READERS = ["existsSync", "readdirSync", "readFileSync", "readlinkSync", "statSync"] as const;

const isQuick = !/\/test\/(processes|systems)\//.test(expect.getState().testPath ?? "");

// Quick files share a process, and the first one hides it for all.
if (isQuick && fs.existsSync("/proc")) {
  for (const name of READERS) {
    const read = fs[name] as (path: unknown, ...rest: unknown[]) => unknown;
    const hiding = (path: unknown, ...rest: unknown[]): unknown =>
      read(
        typeof path === "string" ? path.replace(/^\/proc\b/, "/no-proc-in-quick-tests") : path,
        ...rest,
      );
    Object.assign(fs, { [name]: hiding });
  }
  syncBuiltinESMExports();
}
