/** A rolling deploy of real processes, behind the demo's balancer, under load. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { Balancer, Browser, closedLater, until, type Upstream } from "../../kit/index.js";
import { type AppNode, joinedTo, startAppNodes } from "../../kit/nodes/app-nodes.js";

const OPTIONS = { readinessDelayMs: 1_000 };
const USERS = 12;
const THINK_MS = 50;

test("P7: a rolling deploy under load loses no request, no session and no write", async () => {
  const front = closedLater(new Balancer());
  await front.listen(18_080);
  const behind = new Map<AppNode, Upstream>();
  const add = (node: AppNode): void => void behind.set(node, front.add("node", node.origin));
  for (const node of await startAppNodes(3, OPTIONS)) add(node);
  await until("all nodes are ready", () => front.upstreams.every(({ isReady }) => isReady));

  const { crowd, users } = startLoad(front.url);
  const old = [...behind.keys()];
  for (const node of old) {
    node.signal("SIGTERM");
    expect(await node.exitCode()).toBe(0);
    front.remove(behind.get(node) as Upstream);
    behind.delete(node);
    add(await joinedTo([...behind.keys()], OPTIONS));
    await until("all nodes are ready", () => front.upstreams.every(({ isReady }) => isReady));
  }

  expect(await crowd.leave()).toEqual([]);
  for (const { user, acknowledged } of users) {
    expect(acknowledged.length).toBeGreaterThan(20);
    for (const node of behind.keys()) {
      await until(
        "the node has every write",
        async () => (await node.read(user)).list.length >= acknowledged.length,
      );
      expect((await node.read(user)).list).toEqual(acknowledged);
    }
  }
});

/** Users who each push one number after the other, through the balancer, until they leave. */
function startLoad(origin: string) {
  const crowd = new Crowd();
  const users = Array.from({ length: USERS }, () => ({
    user: new Browser(),
    acknowledged: [] as number[],
  }));
  const push = async ({ user, acknowledged }: (typeof users)[number]): Promise<void> => {
    const [sid, number] = [user.cookies.get("sm.sid"), acknowledged.length];
    const { status, text } = await user.post(`${origin}/write`, { push: number });
    if (sid !== undefined && user.cookies.get("sm.sid") !== sid) throw new Error("a lost session");
    if (status !== 200) throw new Error(`${status} ${text}`);
    acknowledged.push(number);
    await sleep(THINK_MS);
  };
  crowd.add(USERS, (at) => crowd.repeat(() => push(users[at]!)));
  return { crowd, users };
}
