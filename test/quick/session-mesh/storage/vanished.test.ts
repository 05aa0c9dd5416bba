/** A data directory that is deleted under a running node. */
import { rmSync } from "node:fs";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test, vi } from "vitest";
import { startNode, tempFolder } from "../../../kit/index.js";

test("P10: a write to a deleted directory is logged, does not count as stored, and a restart works", async () => {
  const dataDir = tempFolder();
  const lines: string[] = [];
  const start = () =>
    startNode({ storage: createLmdbStorage({ dataDir }), log: (line) => void lines.push(line) });
  const mesh = await start();
  await mesh.sessions.create().commit();
  await vi.waitFor(() => expect(mesh.status().storage.waiting).toBe(0));

  rmSync(dataDir, { recursive: true });
  const session = mesh.sessions.create();
  await session.commit();
  expect(mesh.sessions.open(session.id).status).toBe("found");
  await vi.waitFor(() => expect(lines.join("\n")).toMatch(/was deleted or unmounted; restart/));
  expect(await mesh.close({ deadlineMs: 200 })).not.toMatchObject({ isStored: true });

  const restarted = await start();
  await restarted.sessions.create().commit();
  expect(await restarted.close()).toMatchObject({ isStored: true });
});
