/** The memory limit of a process' cgroup and its parents. Node reads only that of its own. */
import { readFileSync } from "node:fs";
import type { Bytes } from "@session-mesh/core";

const MOUNT = "/sys/fs/cgroup";

/** The lowest limit, in cgroup v1 or v2. Infinity if there is none, or outside Linux. */
export function cgroupMemoryBytes(
  read: (file: string) => string = readOrEmpty,
  pid = "self",
): Bytes {
  const groups = read(`/proc/${pid}/cgroup`);
  const [, v1] = /^\d+:(?:[^:\n]*,)?memory[^:\n]*:(.*)$/m.exec(groups) ?? [];
  const [, v2 = ""] = /^0::(.*)$/m.exec(groups) ?? [];
  const names = (v1 ?? v2).split("/");
  const limits = names.map((_, index) => {
    const group = names.slice(0, index + 1).join("/");
    const file = v1 ? `/memory${group}/memory.limit_in_bytes` : `${group}/memory.max`;
    // A missing file is empty, and a group without a limit says "max".
    return Number(read(MOUNT + file)) || Number.POSITIVE_INFINITY;
  });
  return Math.min(...limits);
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
