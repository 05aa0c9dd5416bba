/** What a node's first moments lose, over real ports. */
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { freePort, startNode, untilJoined } from "../../../../test/kit/index.js";
import { createMesh } from "./create-mesh.js";
import { awaitFirstLink } from "./first-link.js";

test.each(["itself", "nobody", "the other"])(
  "a login on a restarted node whose seed is %s is known to the other node at once",
  async (seed) => {
    const listen = { port: await freePort() };
    const first = await startNode({ listen });
    const other = await startNode({ seeds: [first.address] });
    await untilJoined(first, other);
    await first.close();
    const seeds = { itself: [first.address], "the other": [other.address] }[seed] ?? [];
    const restarted = await startNode({ listen, seeds, ackDeadlineMs: 60_000 }, createMesh);
    const session = restarted.sessions.create();
    expect(await session.commit()).toMatchObject({ acks: 1 });
    expect(other.sessions.open(session.id).status).toBe("found");
  },
);

test("a first node starts although no seed answers, and it may not be ready alone", async () => {
  const seeds = [`127.0.0.1:${await freePort()}`];
  const mesh = await startNode({ seeds, requirePeers: true }, createMesh);
  expect(mesh.readiness().ready).toBe(false);
}, 30_000);

test("a node that no other can know does not wait for a link", async () => {
  const mesh = await startNode();
  const first = await Promise.race([awaitFirstLink(mesh), setImmediate("it waits")]);
  expect(first).toBeUndefined();
});
