/** A node serves while it reads a large directory. */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import type { Event, MeshOptions } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { expect, test } from "vitest";
import { startNode, tempFolder, until } from "../../../kit/index.js";

const COUNT = 10_500;

test("P3, P10: reads, writes and lists stored sessions before it has read them all", async () => {
  const folder = tempFolder();
  const stored = (name: string): MeshOptions => ({
    storage: createLmdbStorage({ dataDir: join(folder, name) }),
    durability: "memory",
    userAttribute: "user",
  });
  const first = await startNode(stored("first"));
  const ids = Array.from({ length: COUNT }, (_, n) => {
    const session = first.sessions.create();
    session.value = { n, ...(n < 3 && { user: "ada" }) };
    session.write();
    return session.id;
  });
  const [kept = "", changed = "", destroyed = ""] = ids;
  await first.sessions.destroy(destroyed);
  await first.close();
  await cp(join(folder, "first"), join(folder, "copy"), { recursive: true });

  const restored: Event[] = [];
  const mesh = await startNode({
    ...stored("first"),
    onEvent: (event) => event.type === "restored" && restored.push(event),
  });
  expect(mesh.status().sessions.cold).toBeLessThan(COUNT / 2);
  expect(mesh.sessions.open(kept)).toMatchObject({ session: { value: { n: 0 } } });
  const late = mesh.sessions.createUnder(destroyed, { isNew: true });
  late.value = { revived: true };
  expect(late.write().status).toBe("gone");
  const provisional = mesh.sessions.createUnder(changed);
  provisional.value = { more: true };
  provisional.write();
  await until("all is read", () => restored.length > 0, 100_000);
  expect(restored).toMatchObject([{ sessions: COUNT - 1, tombstones: 1, damaged: 0 }]);
  expect(mesh.sessions.open(changed)).toMatchObject({ session: { value: { n: 1, more: true } } });

  const listing = await startNode(stored("copy"));
  expect(listing.sessions.ofUser("ada")).toHaveLength(2);
  expect(listing.sessions.names()).toHaveLength(COUNT - 1);
}, 120_000);
