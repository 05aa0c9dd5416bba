/** A node whose disk cannot be written when it starts: it serves, and stores once it can. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { createMemoryStorage, type Mesh, type MeshOptions } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test, vi } from "vitest";
import { startNode, stored, tempFolder, whenOver } from "../../../kit/index.js";

async function start(options: MeshOptions, lines: string[] = []): Promise<Mesh> {
  const limits = { persistRetryMs: 50 };
  const log = (line: string): void => void lines.push(line);
  return startNode({ node: "a", limits, log, ...options });
}

const write = (mesh: Mesh, user: string) => stored(mesh, { user }, { acks: 0 });

function userOf(mesh: Mesh, id: string): unknown {
  const opened = mesh.sessions.open(id);
  return opened.status === "found" ? opened.session.value["user"] : opened.status;
}

test("sessions are served from memory, and stored beside the old ones once the disk is back", async () => {
  const inner = createMemoryStorage();
  const before = await start({ storage: inner });
  const old = await write(before, "ada");
  await before.close();
  const disk = { isGone: true };
  const open = async () => {
    if (!disk.isGone) return inner.open();
    throw Object.assign(new Error("no such device"), { code: "ENXIO" });
  };
  const lines: string[] = [];
  const mesh = await start({ storage: { place: "a disk", open } }, lines);
  const fresh = await write(mesh, "bob");
  expect(userOf(mesh, fresh)).toBe("bob");
  disk.isGone = false;
  await vi.waitFor(() => expect(userOf(mesh, old)).toBe("ada"));
  await vi.waitFor(() => expect(lines.at(-1)).toMatch(/Can write to the storage in .* again/));
  expect(lines[0]).toMatch(/a disk \(no such device\): changes are only in memory/);
  await mesh.close();
  const after = await start({ storage: inner });
  expect([userOf(after, old), userOf(after, fresh)]).toEqual(["ada", "bob"]);
});

// Only root may mount a disk of its own, on Linux.
const canMount = process.platform === "linux" && process.getuid?.() === 0;

test.runIf(canMount)("serves sessions from a read-only disk", async () => {
  const disk = tempFolder();
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=8m", "tmpfs", disk]);
  whenOver(() => execFileSync("umount", ["-l", disk]));
  const storage = createLmdbStorage({ dataDir: join(disk, "data") });
  const before = await start({ storage });
  const old = await write(before, "ada");
  await before.close();
  execFileSync("mount", ["-o", "remount,ro", disk]);
  const mesh = await start({ storage });
  expect(userOf(mesh, old)).toBe("ada");
  expect(await mesh.sessions.create().commit()).toMatchObject({ degraded: true });
  execFileSync("mount", ["-o", "remount,rw", disk]);
  await vi.waitFor(() => expect(mesh.status().storage.waiting).toBe(0), 5_000);
  await mesh.close();
});
