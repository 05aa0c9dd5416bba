/** `session-mesh backup` and `restore` against real nodes. */
import { exec } from "node:child_process";
import {
  lstatSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import type { Mesh } from "session-mesh";
import { beforeEach, expect, test, vi } from "vitest";
import { PATIENT, runNode, startNodes, stored, tempFolder, valueOn } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";

const BIN = join(ROOT, "packages/session-mesh/dist/command/bin.js");
let folder: string;
let file: string;

beforeEach(() => {
  folder = tempFolder();
  file = join(folder, "sessions.backup");
  vi.stubEnv("SESSION_MESH_CONTROL_DIR", join(folder, "control"));
});

async function run(...args: string[]): Promise<string> {
  const program = runNode([BIN, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  return `${await program.exited} ${program.output}`;
}

test("a restore gives a new cluster the sessions and logouts of a lost one", async () => {
  const [lost] = (await startNodes(1)) as [Mesh];
  const ids = await Promise.all(
    Array.from({ length: 3_000 }, (_, n) => stored(lost, { n, cart: ["tea"] })),
  );
  await lost.sessions.destroy(ids[0]!);
  expect(await run("backup", file)).toMatch(/^0 Wrote 3000 records/);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  await lost.close({ drain: false });

  const nodes = await startNodes(2, PATIENT);
  for (const _ of ["once", "again"]) {
    expect(await run("restore", file)).toMatch(/^0 Merged 2999 sessions and 1 logout /);
  }
  for (const mesh of nodes) {
    expect(valueOn(mesh, ids[0]!)).toBe("destroyed");
    expect(valueOn(mesh, ids[2_999]!)).toEqual({ n: 2_999, cart: ["tea"] });
  }
}, 120_000);

test("a restore keeps later writes and later logouts", async () => {
  const [mesh] = (await startNodes(1)) as [Mesh];
  const [changed, ended] = [await stored(mesh, { n: 1 }), await stored(mesh, { n: 1 })];
  await run("backup", file);
  const opened = mesh.sessions.open(changed);
  if (opened.status !== "found") throw new Error(opened.status);
  opened.session.value["n"] = 2;
  await opened.session.commit();
  await mesh.sessions.destroy(ended);
  expect(await run("restore", file)).toMatch(/^0 Merged 1 session .*\nLeft out 1 /);
  expect([valueOn(mesh, changed), valueOn(mesh, ended)]).toEqual([{ n: 2 }, "destroyed"]);
});

test("a torn file, another file and a backup of another cluster are refused", async () => {
  const [mesh] = (await startNodes(1)) as [Mesh];
  await stored(mesh, { n: 1 });
  await run("backup", file);
  expect(await run("backup", join(folder, "missing/file"))).toMatch(/^78 .*SM_CLI_BACKUP_WRITE/);
  await mesh.close({ drain: false });
  const [other] = (await startNodes(1, { cluster: "other" })) as [Mesh];
  expect(await run("restore", file)).toMatch(/^78 .*SM_BACKUP_OTHER_CLUSTER/);
  for (const bytes of [readFileSync(file).subarray(0, -3), gzipSync("x".repeat(99)), "text"]) {
    writeFileSync(file, bytes);
    expect(await run("restore", file)).toMatch(/^78 .*SM_BACKUP_DAMAGED/);
  }
  expect(other.sessions.names()).toEqual([]);
  expect(readdirSync(folder).sort()).toEqual(["control", "sessions.backup"]);
});

test("a backup goes through standard output, a pipe and a link, and replaces none of them", async () => {
  const [mesh] = (await startNodes(1)) as [Mesh];
  await Promise.all(Array.from({ length: 2_000 }, (_, n) => stored(mesh, { n })));
  const backup = `"${process.execPath}" "${BIN}" backup`;
  symlinkSync(file, join(folder, "link"));
  // A link of the test's own stands in for /dev/stdout, which a faulty build would replace.
  symlinkSync("/proc/self/fd/1", join(folder, "stdout"));
  for (const line of [
    `${backup} - | cat > sessions.backup`,
    ...(process.platform === "linux" ? [`${backup} stdout > sessions.backup`] : []),
    `mkfifo pipe; ${backup} pipe & cat pipe > sessions.backup; wait`,
    `${backup} link`,
  ]) {
    writeFileSync(file, "");
    const { stdout, stderr } = await promisify(exec)(line, { cwd: folder });
    expect(stdout + stderr, line).toMatch(/^Wrote 2000 records[^]*idKey/);
    expect(await run("restore", file), line).toMatch(/^0 Merged 2000 sessions/);
  }
  expect(lstatSync(join(folder, "pipe")).isFIFO()).toBe(true);
  expect(lstatSync(join(folder, "link")).isSymbolicLink()).toBe(true);
}, 120_000);

test("a restore does not count a key as merged that stays deleted", async () => {
  const [mesh] = (await startNodes(1)) as [Mesh];
  const commit = (name: string, kind: "begin" | "delete") =>
    mesh.records.commit(mesh.records.nameOf(name), {
      operations: [],
      birth: {},
      generation: { kind, endsEarlier: true, keptUntilMs: 2 ** 42 },
    });
  for (const name of ["kept", "deleted before", "deleted after"]) commit(name, "begin");
  commit("deleted before", "delete");
  await run("backup", file);
  commit("deleted after", "delete");
  expect(await run("restore", file)).toMatch(/^0 Merged 1 session and 1 logout .*\nLeft out 1 /);
});

test.each(["-", "/dev/stdin"])(
  "`restore %s` reads a pipe, and changes nothing if it breaks off",
  async (name) => {
    const [lost] = await startNodes(1, PATIENT);
    const session = lost!.sessions.create();
    session.value["user"] = "ada";
    await session.commit();
    await run("backup", file);
    await lost!.close({ drain: false });
    const [mesh] = await startNodes(1, PATIENT);
    const restore = (feed: string) =>
      promisify(exec)(`${feed} ${file} | ${process.execPath} ${BIN} restore ${name}`);
    await expect(restore("head -c -8")).rejects.toThrow("SM_BACKUP_DAMAGED");
    expect(mesh!.inspector.liveCount()).toBe(0);
    expect((await restore("cat")).stdout).toMatch(/^Merged 1 session /);
    expect(valueOn(mesh!, session.id)).toEqual({ user: "ada" });
  },
);
