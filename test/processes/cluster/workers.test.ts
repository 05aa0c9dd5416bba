/** Workers of one app on one machine, all with the same options: they find one another by their ports. */
import cluster from "node:cluster";
import { createServer } from "node:http";
import { once } from "node:events";
import { beforeEach, expect, test } from "vitest";
import { Browser, closedLater, startNode, until } from "../../kit/index.js";
import { APP_NODE, type AppNode, listening, startAppNode } from "../../kit/nodes/app-nodes.js";

const PORTS = 16;
const HOST = "127.0.0.1";

/** The first of the ports that the workers of a test share; no test takes those of another. */
let first = 20_000 + (process.pid % 50) * 6 * PORTS;

beforeEach(() => {
  first += PORTS;
});

/** As in the file that all workers of an app run. */
function options(): { readonly mesh: object } {
  return { mesh: { listen: { port: first }, node: "web" } };
}

function startWorker(): Promise<AppNode> {
  cluster.setupPrimary({ exec: APP_NODE, args: [JSON.stringify(options())], execArgv: [] });
  return listening(cluster.fork().process);
}

const startUnderPm2 = (id: number, name = "shop"): Promise<AppNode> =>
  startAppNode(options(), { pm_id: String(id), name, PM2_HOME: "/home/app/.pm2" });

const address = (nth: number): string => `ws://${HOST}:${first + nth}`;

test("workers of node:cluster share sessions, and one that is killed and forked again loses none", async () => {
  const [one, two] = [await startWorker(), await startWorker()];
  expect([one.meshAddress, two.meshAddress]).toEqual([address(0), address(1)]);
  expect([one.name, two.name]).toEqual(["web", `web-${first + 1}`]);
  const user = new Browser();
  await one.write(user, { set: { user: "ada" } });
  expect((await two.read(user)).keys).toEqual({ user: "ada" });

  one.signal("SIGKILL");
  await one.exitCode();
  const again = await startWorker();
  expect(again.meshAddress).toBe(address(0));
  expect((await again.read(user)).keys).toEqual({ user: "ada" });
  two.signal("SIGKILL");
  await two.exitCode();
  expect((await again.read(user)).keys).toEqual({ user: "ada" });
});

test("workers that start together find one another, whichever port each takes", async () => {
  const workers = await Promise.all([1, 2, 3, 4].map(startWorker));
  expect(new Set(workers.map(({ name }) => name)).size).toBe(4);
  await until("all workers are ready", async () =>
    (await Promise.all(workers.map((each) => each.isReady()))).every(Boolean),
  );
  const user = new Browser();
  await workers[0]?.write(user, { set: { user: "ada" } });
  for (const worker of workers) expect((await worker.read(user)).keys).toEqual({ user: "ada" });
});

test("workers of PM2's fork mode share sessions, and not with another app beside them", async () => {
  const shop = [await startUnderPm2(0), await startUnderPm2(1)] as const;
  const blog = await startUnderPm2(2, "blog");
  expect(blog.meshAddress).toBe(address(2));
  const user = new Browser();
  await shop[0].write(user, { set: { user: "ada" } });
  expect((await shop[1].read(user)).keys).toEqual({ user: "ada" });
  expect((await blog.read(user)).keys).toEqual({});
});

test("the primary of node:cluster may be a node too, and its workers find it", async () => {
  const mesh = await startNode(options().mesh);
  const worker = await startWorker();
  expect(worker.meshAddress).toBe(address(1));
  await worker.write(new Browser(), { set: { user: "ada" } });
  await until("the primary has the session", () => mesh.sessions.names().length === 1);
});

test("a worker takes the next port when its own is in use, and a lone process fails", async () => {
  const program = createServer((_req, res) => res.end("hello")).listen(first, HOST);
  await once(closedLater(program), "listening");
  expect((await startWorker()).meshAddress).toBe(address(1));
  await expect(startAppNode(options())).rejects.toThrow("ended with 1");
});
