import { expect, test } from "vitest";
import { cgroupMemoryBytes } from "./cgroup-memory.js";

test.each([
  [
    "a parent's limit in v2",
    "0::/shop.slice/app.service\n",
    { "/shop.slice/memory.max": "4096\n", "/shop.slice/app.service/memory.max": "max\n" },
    4_096,
  ],
  [
    "the lowest limit in v1",
    "5:cpu:/other\n4:memory:/pod/app\n0::/\n",
    {
      "/memory/pod/memory.limit_in_bytes": "8192\n",
      "/memory/pod/app/memory.limit_in_bytes": "9223372036854771712\n",
    },
    8_192,
  ],
  ["the limit at the root of a container", "0::/\n", { "/memory.max": "2048\n" }, 2_048],
  ["no limit without cgroups", "", {}, Number.POSITIVE_INFINITY],
])("finds %s", (_, groups, files: Record<string, string>, expected) => {
  const read = (file: string): string =>
    file === "/proc/self/cgroup" ? groups : (files[file.replace("/sys/fs/cgroup", "")] ?? "");
  expect(cgroupMemoryBytes(read)).toBe(expected);
});
