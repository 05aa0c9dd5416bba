/** A MeshStore applies the writes of one key at once, and answers them in their order. */
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { startCluster } from "../../../kit/index.js";

async function start() {
  const cluster = await startCluster({ nodes: 2 });
  const [here, there] = [new MeshStore(cluster.nodes[0]), new MeshStore(cluster.nodes[1])];
  return { cluster, here, there };
}

const views = (count: unknown) => ({ views: count }) as never;

test("an unchanged or refused write is answered after the write before it", async () => {
  const { here } = await start();
  await here.set("key", views(0));
  const answers: string[] = [];
  const note = (name: string) => (error?: unknown) =>
    void answers.push(error ? `${name} failed` : name);
  here.set("key", views(1), note("changed"));
  const unchanged = here.set("key", views(1)).then(note("unchanged"));
  here.set("key", views(1n), note("refused"));
  const ended = here.destroy("key").then(note("destroyed"));
  const late = here.set("key", views(2)).catch(note("late"));
  await Promise.all([unchanged, ended, late]);
  expect(answers).toEqual(["changed", "unchanged", "refused failed", "destroyed", "late failed"]);
});

test("an unanswered write delays no later write, no read, no touch and no other key", async () => {
  const { cluster, here } = await start();
  await Promise.all([here.set("key", views(0)), here.set("other", views(0))]);
  cluster.stall(cluster.nodes[1]);
  const answers: unknown[] = [];
  for (const count of [1, 2]) here.set("key", views(count), () => answers.push(count));
  here.get("key", (_, read) => answers.push(read));
  here.touch("key", views(2), () => answers.push("touched"));
  here.set("other", views(0), () => answers.push("other"));
  expect(answers).toEqual([views(2), "touched", "other"]);
  await cluster.heal();
  await here.set("key", views(2));
  expect(answers.slice(3)).toEqual([1, 2]);
});

test("a write is answered synchronously again once the earlier ones are answered", async () => {
  const { here } = await start();
  const isSynchronous = await new Promise((resolve) =>
    here.set("key", views(1), () => {
      here.set("key", views(1), () => resolve(true));
      resolve(false);
    }),
  );
  expect(isSynchronous).toBe(true);
});

test("the first write of a key undoes no later one when the peers have answered", async () => {
  const { here, there } = await start();
  await Promise.all([here.set("kept", views(1)), here.set("kept", views(2))]);
  expect(await there.get("kept")).toEqual(views(2));
  await Promise.all([here.set("ended", views(1)), here.destroy("ended")]);
  expect(await there.get("ended")).toBeNull();
});
