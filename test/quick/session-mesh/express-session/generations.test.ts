/** `compareAndSet`, called as the README of @fastify/session 11.2 describes it. */
import { promisify } from "node:util";
import type { SessionData } from "express-session";
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { startCluster } from "../../../kit/index.js";

const sessionOf = (generation: string, attributes = {}) =>
  ({
    cookie: { originalMaxAge: null },
    __fastifySessionMetadata: { generation },
    ...attributes,
  }) as SessionData;

const swap = (store: MeshStore, expected: string, session: SessionData): Promise<void> =>
  promisify(store.compareAndSet.bind(store))("id", expected, session);

test("compareAndSet refuses a session that was regenerated or destroyed", async () => {
  const { nodes } = await startCluster({ nodes: 2 });
  const [one, two] = [new MeshStore(nodes[0]), new MeshStore(nodes[1])];
  await one.set("id", { cookie: { originalMaxAge: null } });
  await swap(one, "id", sessionOf("second", { user: "ada" }));
  await expect(swap(two, "id", sessionOf("id"))).rejects.toMatchObject({ code: "ENOENT" });
  expect(await two.get("id")).toMatchObject(sessionOf("second", { user: "ada" }));
  await two.destroy("id");
  await expect(swap(one, "second", sessionOf("second"))).rejects.toMatchObject({ code: "ENOENT" });
});

test("a login never merges into a generation that was made behind a cut", async () => {
  const cluster = await startCluster({ nodes: 2, mesh: { acks: 0 } });
  const [one, two] = [new MeshStore(cluster.nodes[0]), new MeshStore(cluster.nodes[1])];
  await new MeshStore(cluster.nodes[0], { acks: "all" }).set("id", sessionOf("id"));
  await cluster.cut(cluster.nodes[0]);
  await swap(one, "id", sessionOf("of ada", { user: "ada" }));
  await cluster.clock.advance(1_000);
  await swap(two, "id", sessionOf("of a guest"));
  await cluster.heal();
  for (const store of [one, two]) {
    const stored = await store.get("id");
    expect(stored).toMatchObject(sessionOf("of a guest"));
    expect(stored).not.toHaveProperty("user");
  }
});
