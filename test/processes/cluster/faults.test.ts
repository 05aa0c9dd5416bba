/** What real processes keep of the promises when they are killed or paused. */
import { expect, test } from "vitest";
import { Browser, until } from "../../kit/index.js";
import { type AppNode, joinedTo, startAppNodes } from "../../kit/nodes/app-nodes.js";

/** Short, so that what only an audit repairs is repaired while a test lasts. */
const MESH = { ackDeadlineMs: 2_000, limits: { auditIntervalMs: 500, redialDelayMsMax: 500 } };

async function areEqual(nodes: readonly AppNode[], users: readonly Browser[]): Promise<boolean> {
  const perNode = nodes.map((node) => Promise.all(users.map((user) => node.read(user))));
  const [first, ...others] = (await Promise.all(perNode)).map((shown) => JSON.stringify(shown));
  return others.every((other) => other === first);
}

test("P1: a write whose response came before kill -9 is on the survivors, 20 of 20", async () => {
  const survivors = await startAppNodes(2, { mesh: MESH });
  const user = new Browser();
  await survivors[0]?.write(user, { set: { begun: true } });
  for (let round = 0; round < 20; round += 5) {
    const joining = Array.from({ length: 5 }, () => joinedTo(survivors, { mesh: MESH }));
    const victims = await Promise.all(joining);
    for (const [index, victim] of victims.entries()) {
      const key = `round-${round + index}`;
      await victim.write(user, { set: { [key]: round }, count: 1 });
      victim.signal("SIGKILL");
      await until("the survivors have the write", async () => {
        const shown = await Promise.all(survivors.map((node) => node.read(user)));
        return shown.every(({ keys }) => keys[key] === round);
      });
    }
  }
  const shown = await Promise.all(survivors.map((node) => node.read(user)));
  expect(shown.map(({ count }) => count)).toEqual([20, 20]);
});

test("P8: the other nodes keep serving while one is paused, and all are equal after it resumes", async () => {
  const [a, b, stopped] = await startAppNodes(3, { mesh: MESH });
  if (!a || !b || !stopped) throw new Error("three nodes were asked for");
  const [user, leaver] = [new Browser(), new Browser()];
  await a.write(user, { set: { before: true } });
  await a.write(leaver, { set: { before: true } });
  await until(
    "the third node has the session",
    async () => (await stopped.read(leaver)).keys.before === true,
  );

  stopped.signal("SIGSTOP");
  const startedAtMs = performance.now();
  let slowestMs = 0;
  for (let count = 0; performance.now() - startedAtMs < 3_500; count += 1) {
    const sentAtMs = performance.now();
    await (count % 2 === 0 ? a : b).write(user, { push: count });
    slowestMs = Math.max(slowestMs, performance.now() - sentAtMs);
  }
  // A logout waits for every peer, but not for one that does not answer.
  const sentAtMs = performance.now();
  await b.logOut(leaver);
  expect(performance.now() - sentAtMs).toBeLessThan(MESH.ackDeadlineMs + 1_500);
  expect(slowestMs).toBeLessThan(MESH.ackDeadlineMs + 1_500);

  stopped.signal("SIGCONT");
  await until("all nodes are equal", () => areEqual([a, b, stopped], [user, leaver]));
  expect((await stopped.read(leaver)).keys).toEqual({});
  expect((await stopped.read(user)).list.length).toBeGreaterThan(5);
});
