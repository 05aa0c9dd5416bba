/** The lock files of the examples and recipes work with any registry, and with any build of ours. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { copyProject } from "../../kit/packed/pinned.js";
import { ROOT, sources } from "../../kit/sources.js";

const read = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8"));

// The quickstart is part of the workspace.
const PROJECTS = sources("/package.json")
  .map(({ path }) => dirname(path))
  .filter((path) => /^(examples\/(?!quickstart)|test\/systems\/|site$)/.test(path));

test.each(PROJECTS)("%s has a current lock file without a host or our package", (project) => {
  const { dependencies = {}, devDependencies = {} } = read(ROOT, project, "package.json");
  const { packages } = read(ROOT, project, "package-lock.json");
  expect(packages[""].dependencies ?? {}).toEqual(dependencies);
  expect(packages[""].devDependencies ?? {}).toEqual(devDependencies);
  const isBound = (name: string) => name.includes("session-mesh") || "resolved" in packages[name];
  expect(Object.keys(packages).filter(isBound)).toEqual([]);
});

test("the workspace's lock file names no host", () => {
  expect(readFileSync(join(ROOT, "pnpm-lock.yaml"), "utf8").match(/tarball: .*/g)).toBeNull();
});

test("a copy's lock file says where each package is", () => {
  vi.stubEnv("TEST_NEWEST", "");
  vi.stubEnv("npm_config_registry", "https://registry.example/npm/");
  const folder = tempFolder();
  copyProject(join(ROOT, "examples/hono"), folder);
  const { packages } = read(folder, "package-lock.json");
  const { resolved, version } = packages["node_modules/@hono/node-server"];
  expect(resolved).toBe(
    `https://registry.example/npm/@hono/node-server/-/node-server-${version}.tgz`,
  );
});

test.each([
  { newest: "", version: /^\d/, isLocked: true },
  { newest: "1", version: /^latest$/, isLocked: false },
])("a copy with TEST_NEWEST=$newest is locked: $isLocked", ({ newest, version, isLocked }) => {
  vi.stubEnv("TEST_NEWEST", newest);
  const folder = tempFolder();
  copyProject(join(ROOT, "examples/hono"), folder);
  expect(read(folder, "package.json").dependencies.hono).toMatch(version);
  expect(existsSync(join(folder, "package-lock.json"))).toBe(isLocked);
});
