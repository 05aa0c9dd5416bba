/** session-mesh/testing, as docs/guides/TESTING.md describes it. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import type { Mesh } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { createTestCluster } from "session-mesh/testing";
import { describe, expect, test, vi } from "vitest";
import {
  Browser,
  dataOf,
  opened,
  peersOf,
  recordEvents,
  startApps,
  startCluster,
  statusesOf,
  stored,
} from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";

const HOUR_MS = 3_600_000;

const stateOf = (peer: Mesh, seenBy: Mesh): string | undefined =>
  seenBy.status().members.find(({ node }) => node === peer.node)?.state;

test("the guide's example passes under node:test, and its process ends", async () => {
  const guide = readFileSync(new URL("../../../docs/guides/TESTING.md", import.meta.url), "utf8");
  const [, code = ""] = /```js\n(.*?)```/s.exec(guide) ?? [];
  const args = ["--test-reporter=tap", "--input-type=module", "--eval", code];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
  });
  expect(stdout).toContain("# pass 1");
});

test("the guide's hook lets a suite end whose app has started a node", async () => {
  const section = sectionOf("docs/guides/TESTING.md", "Close the node after your tests");
  const code = `${blocksOf(section, "js")[0]}
    import assert from "node:assert/strict";
    import { test } from "node:test";
    test("the app's node keeps the process alive", async () => {
      await meshFromEnv({ userAttribute: "user" });
      assert(process.getActiveResourcesInfo().includes("TCPServerWrap"));
    });`;
  const args = ["--test-reporter=tap", "--input-type=module", "--eval", code];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
    timeout: 120_000,
  });
  expect(stdout).toContain("# pass 1");
});

describe("a test cluster", () => {
  test("starts with all nodes linked and ready", async () => {
    const { nodes } = await startCluster({ nodes: 3 });
    expect(nodes.map((node) => peersOf(node).join())).toEqual(["n2,n3", "n1,n3", "n1,n2"]);
    expect(nodes.map((node) => node.readiness().ready)).toEqual([true, true, true]);
  });

  test("keeps a write on its side of a cut until the heal", async () => {
    const cluster = await startCluster({ nodes: 3 });
    const [a, b, c] = cluster.nodes;
    await cluster.cut(a, b);
    expect([stateOf(c, a), stateOf(a, c), stateOf(b, a)]).toEqual(["down", "down", "alive"]);
    const id = await stored(a, { n: 1 });
    expect(statusesOf([b, c], id)).toEqual(["found", "unknown"]);
    await cluster.heal();
    expect(opened(c, id).value).toEqual({ n: 1 });
  });

  test("settles after a crash and a deploy, although the nodes hold different expired copies", async () => {
    const cluster = await startCluster({ mesh: { idleMs: 600_000 } });
    const [a, b] = cluster.nodes;
    const ids: string[] = [];
    const shop = async (minutes: number): Promise<void> => {
      for (let n = 0; n < minutes; n++) {
        ids.push(await stored(a, { n }));
        await cluster.clock.advance(60_000);
      }
    };
    const listening = (node: Mesh): Mesh => (node.sessions.onExpire(() => {}), node);
    [a, b].forEach(listening);
    await shop(12);
    await cluster.crash(b);
    const c = listening(await cluster.add());
    await cluster.settle();
    await shop(8);
    await a.close();
    const d = listening(await cluster.add());
    const beganMs = cluster.clock.now();
    await cluster.settle();
    expect(cluster.clock.now() - beganMs).toBeLessThan(30_000);
    expect(ids.slice(-8).flatMap((id) => statusesOf([c, d], id))).toEqual(Array(16).fill("found"));
  });

  test.each(["cut", "stall"] as const)("warns of a %s that has an empty side", async (call) => {
    const cluster = await startCluster({ nodes: 3 });
    const [a, b, c] = cluster.nodes;
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    await cluster[call](a, b);
    await cluster.heal();
    await cluster.crash(c);
    expect(warn).not.toHaveBeenCalled();
    await cluster[call](a, b);
    await cluster[call](c);
    const remedy = expect.stringContaining(`cluster.${call}(b)`);
    expect(warn.mock.calls.map(([line]) => line)).toEqual([remedy, remedy]);
  });

  test("holds a write back during a stall, and delivers it over the same link", async () => {
    const cluster = await startCluster({ mesh: { limits: { suspectFloorMs: HOUR_MS } } });
    const [a, b] = cluster.nodes;
    cluster.stall(b);
    const handle = a.sessions.create();
    handle.value["n"] = 1;
    const committed = handle.commit({ deadlineMs: HOUR_MS });
    await cluster.clock.advance(500);
    expect([peersOf(a), statusesOf([b], handle.id)]).toEqual([["n2"], ["unknown"]]);
    await cluster.heal();
    expect(await committed).toMatchObject({ acks: 1, degraded: false });
  });

  test("shows a crashed node as down, and fills a new node of the same name", async () => {
    const cluster = await startCluster();
    const [a, b] = cluster.nodes;
    const id = await stored(a, { n: 1 });
    await cluster.crash(a);
    expect(stateOf(a, b)).toBe("down");
    const again = await cluster.add({ node: a.node });
    await cluster.settle();
    expect(opened(again, id).value).toEqual({ n: 1 });
  });

  test("heals a cut that lasted a week", async () => {
    const cluster = await startCluster({ nodes: 3 });
    const [a, b] = cluster.nodes;
    await cluster.cut(a);
    await cluster.clock.advance(7 * 24 * HOUR_MS);
    const id = await stored(a, { n: 1 });
    await cluster.heal();
    expect(opened(b, id).value).toEqual({ n: 1 });
  });

  test("names the missing link when nodes refuse each other", async () => {
    const cluster = await startCluster({ nodes: 1 });
    await cluster.add({ cluster: "another" });
    await expect(cluster.settle()).rejects.toThrow("n1 has no link to n2");
  });

  test.each([
    [{ nodes: -1 }, "`nodes` must be a whole number"],
    [{ count: 2 }, "Unknown option `count`"],
    [{ mesh: { seeds: [] } }, "`seeds` is set by the test cluster"],
  ])("rejects the options %j with a remedy", async (options, message) => {
    await expect(createTestCluster(options as object)).rejects.toThrow(message);
  });

  test("rejects a cut without nodes, a negative time, and a new node after closing", async () => {
    const cluster = await startCluster();
    await expect(cluster.cut()).rejects.toThrow("one or more of `cluster.nodes`");
    await expect(cluster.clock.advance(-1)).rejects.toThrow("0 or more");
    await cluster.close();
    await expect(cluster.add()).rejects.toMatchObject({ code: "closed" });
  });
});

describe("moving the clock", () => {
  test("expires a session on time, and leaves other clusters alone", async () => {
    const mesh = { idleMs: HOUR_MS, absoluteMs: HOUR_MS };
    const [moved, other] = [await startCluster({ mesh }), await startCluster({ mesh })];
    await moved.clock.advance(HOUR_MS);
    const [id, otherId] = [
      await stored(moved.nodes[0], { n: 1 }),
      await stored(other.nodes[0], { n: 1 }),
    ];
    await moved.clock.advance(HOUR_MS - 120_000);
    expect(statusesOf(moved.nodes, id)).toEqual(["found", "found"]);
    await moved.clock.advance(180_000);
    expect(statusesOf(moved.nodes, id)).not.toContain("found");
    expect(statusesOf(other.nodes, otherId)).toEqual(["found", "found"]);
  });

  test("makes no node suspect a peer or a clock, even after a year", async () => {
    const { nodes, clock } = await startCluster({ nodes: 3 });
    const events = nodes.map(recordEvents);
    await clock.advance(365 * 24 * HOUR_MS);
    expect(events.flat().filter(({ type }) => /member|link|clock|peer/.test(type))).toEqual([]);
  });

  test("ends the grace period of a regenerated id", async () => {
    const { cluster, a } = await startApps({
      mesh: { limits: { regenerateGraceMs: HOUR_MS } },
      routes: (app) => {
        app.get("/write", (req, res) => void res.json((dataOf(req).n = 1)));
        app.get("/login", (req, res) => void dataOf(req).regenerate(() => res.end()));
      },
    });
    const browser = cluster.browser();
    await browser.get(`${a.origin}/write`);
    await browser.copy().get(`${a.origin}/login`);
    expect((await browser.get(`${a.origin}/write`)).setCookies.join()).not.toContain("sm.sid=");
    await cluster.clock.advance(2 * HOUR_MS);
    expect((await browser.get(`${a.origin}/write`)).setCookies.join()).toContain("sm.sid=");
  });

  test("shortens the remaining life of a cookie that MeshStore returns", async () => {
    const { nodes, clock } = await startCluster();
    const store = new MeshStore(nodes[0]);
    await store.set("id", { cookie: { originalMaxAge: 4 * HOUR_MS } });
    await clock.advance(3 * HOUR_MS);
    const { cookie } = (await store.get("id")) as { cookie: { expires: Date } };
    expect(Math.round((cookie.expires.getTime() - Date.now()) / HOUR_MS)).toBe(1);
  });
});

describe("a browser", () => {
  test("drops expired cookies only if it has a clock", async () => {
    const cluster = await startCluster({ nodes: 0 });
    await cluster.clock.advance(5 * HOUR_MS);
    const browser = cluster.browser();
    const inAnHour = new Date(Date.now() + HOUR_MS).toUTCString();
    browser.keep(["a=1; Max-Age=3600", `b=2; Expires=${inAnHour}`, "c=s%3A3"]);
    const all = [browser, browser.copy(), new Browser({ cookies: browser.cookies })];
    await cluster.clock.advance(2 * HOUR_MS);
    expect(all.map((each) => each.cookieHeader)).toEqual([
      "c=s%3A3",
      "c=s%3A3",
      "a=1; b=2; c=s%3A3",
    ]);
  });

  test.each(["Max-Age=0", "Expires=Thu, 01 Jan 1970 00:00:00 GMT"])(
    "removes a cookie on %s",
    (end) => {
      const browser = new Browser({ cookies: [["a", "1"]] });
      browser.keep([`a=; ${end}`]);
      expect(browser.cookieHeader).toBe("");
    },
  );

  test("posts forms and JSON, and follows no redirect", async () => {
    const cluster = await startCluster({ nodes: 0 });
    const origin = await cluster.serve(async (req, res) => {
      res
        .writeHead(303, { location: "/" })
        .end(`${req.headers["content-type"]} ${await text(req)}`);
    });
    const browser = cluster.browser();
    expect(await browser.post(origin, { a: 1 })).toMatchObject({
      status: 303,
      text: 'application/json {"a":1}',
    });
    expect((await browser.post(origin, new URLSearchParams("a=1"))).text).toMatch(
      /urlencoded.* a=1$/,
    );
  });
});
