/** The difference between a count down to 0 and an assignment of 0 (M8). */
import type { SessionHandle } from "session-mesh";
import { expect, test } from "vitest";
import { opened, startNode, stored } from "../../../kit/index.js";

test.each<[string, (session: SessionHandle) => unknown, number]>([
  ["count down to 0 both subtract", (session) => session.counter("left").decrement(3), -3],
  ["assign 0 leave 0", ({ value }) => (value.left = 0), 0],
])("two requests that %s", async (_, change, expected) => {
  const mesh = await startNode();
  const id = await stored(mesh, { left: 2 });
  const first = opened(mesh, id);
  first.counter("left").increment();
  await first.commit();
  for (const session of [opened(mesh, id), opened(mesh, id)]) {
    change(session);
    await session.commit();
  }
  expect(opened(mesh, id).value.left).toBe(expected);
});

test("a declared counter that stays at 0 is not written again", async () => {
  const mesh = await startNode();
  const session = opened(mesh, await stored(mesh, { other: 1 }));
  const statuses = [];
  for (let round = 0; round < 2; round++) {
    session.counter("left").increment(0);
    statuses.push((await session.commit()).status);
  }
  expect(statuses).toEqual(["committed", "unchanged"]);
});
