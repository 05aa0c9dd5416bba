/**
 * What fails: a Tomcat is killed, a sidecar is killed and comes back, a sidecar is not there at all.
 *
 * The last suite of a cluster: it breaks it.
 */
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mkdtempSync, rmSync } from "node:fs";
import { afterAll, describe, expect, test, vi } from "vitest";
import { freePort } from "../../kit/index.js";
import { RespConnection } from "../../kit/sidecars/resp-connection.js";
import {
  type Sidecar,
  type SidecarConfig,
  startPatientSidecars,
  startSidecars,
} from "../../kit/sidecars/sidecars.js";
import { Browser } from "./browser.js";
import { type Cluster, whilePaused } from "./cluster.js";

const WAYS_TO_ANSWER = [
  "big?",
  "flush?",
  "redirect?",
  "error?",
  "async?how=complete",
  "async?how=timeout",
  "async?how=dispatch",
];

/** The tests of one cluster. */
export function failures(cluster: () => Cluster): void {
  const started: Sidecar[] = [];
  afterAll(() => Promise.all(started.map((each) => each.stop())));

  const startAt = async (port: number, config: SidecarConfig = {}): Promise<Sidecar> => {
    const seeds = cluster().sidecars.map(({ mesh }) => mesh);
    const redis = { listen: `127.0.0.1:${port}` };
    const [sidecar] = await startSidecars(1, { ackDeadlineMs: 5_000, seeds, redis, ...config });
    started.push(sidecar as Sidecar);
    return sidecar as Sidecar;
  };

  describe("failures", () => {
    test("P3, P5: a leased session is read without the sidecar until it changes elsewhere", async () => {
      const { factory } = cluster();
      const manager = { password: "a password for the sidecar" };
      const config = { redis: { listen: "127.0.0.1:0", password: manager.password } };
      const [near, far] = (await startPatientSidecars(2, config)) as [Sidecar, Sidecar];
      started.push(near, far);
      const [here, there] = await Promise.all([
        factory.start(near.address.port, { manager }),
        factory.start(far.address.port, { manager }),
      ]);
      const redis = await RespConnection.open(near.address);
      expect(String(await redis.call("AUTH", manager.password))).toContain("OK");
      const commandCount = async (): Promise<number> =>
        Number(
          /total_commands_processed:(\d+)/.exec(String(await redis.call("INFO", "stats")))?.[1],
        );
      const user = new Browser();
      const tripsOf = async (path: string): Promise<number> => {
        const before = await commandCount();
        await user.get(here, path);
        return (await commandCount()) - before - 1;
      };
      const untilLeased = () => vi.waitFor(async () => expect(await tripsOf("get?name=x")).toBe(0));
      await user.get(here, "set?name=x&value=0");
      await vi.waitFor(async () => expect(await tripsOf("count?name=n")).toBe(1));
      const other = new Browser();
      for (let value = 1; value <= 10; value++) {
        await untilLeased();
        await user.get(there, `set?name=x&value=${value}`);
        // Other requests make Tomcat watch again, and the lease must stay ended.
        if (value % 2 === 0) for (let i = 0; i < 5; i++) await other.get(here, "count?name=n");
        expect((await user.get(here, "get?name=x")).text).toBe(String(value));
      }
      await untilLeased();
      user.cookies.set("mesh-token-more", "1");
      expect(await tripsOf("get?name=x")).toBeGreaterThan(0);
      user.cookies.delete("mesh-token-more");
      await untilLeased();
      await user.copy().get(there, "logout");
      expect((await user.get(here, "get?name=x")).text).not.toBe("10");
      redis.close();
      await Promise.all([here, there, near, far].map((each) => each.stop()));
    });

    test("P5: a Tomcat reports possible staleness when a write its user saw is unreachable", async () => {
      const { factory, second } = cluster();
      const port = await freePort();
      const dataDir = mkdtempSync(join(tmpdir(), "session-mesh-tomcat-data-"));
      const storage = { dataDir, durability: "disk" };
      const linked = await startAt(port, { storage });
      const tomcat = await factory.start(port);
      const user = new Browser();
      await user.get(tomcat, "set?name=x&value=1");
      await linked.stop();
      await user.get(second, "set?name=x&value=2");
      // It knows the others from its disk, and they do not let it in.
      const alone = await startAt(port, { storage, secret: "one that nobody else has" });
      const behind = await user.get(tomcat, "get?name=x");
      expect([behind.text, behind.headers.get("session-mesh-stale")]).toEqual(["1", "1"]);
      for (const name of user.cookies.keys()) {
        if (name.startsWith("mesh-token-")) user.cookies.delete(name);
      }
      // A sidecar that has restarted and cannot ask its peers says so without a token too.
      const unaware = await user.get(tomcat, "get?name=x");
      expect([unaware.text, unaware.headers.get("session-mesh-stale")]).toEqual(["1", "1"]);
      await Promise.all([tomcat.stop(), alone.stop()]);
      rmSync(dataDir, { recursive: true, force: true });
    });

    test("M2: writes pending in a stalled sidecar do not overwrite later writes", async () => {
      const { factory, second } = cluster();
      const port = await freePort();
      const sidecar = await startAt(port);
      const manager = { timeoutMs: 1_000, reconnectMs: 0 };
      const tomcat = await factory.start(port, { manager });
      const user = new Browser();
      await user.get(tomcat, "set?name=x&value=0");
      const slow = user.copy().get(tomcat, "slow?name=x&value=early&ms=600");
      await new Promise((resolve) => setTimeout(resolve, 300));
      await whilePaused([sidecar], async () => {
        expect((await slow).status).toBe(503);
        expect((await user.get(second, "set?name=x&value=late")).text).toBe("ok");
      });
      await vi.waitFor(
        async () => expect((await user.get(tomcat, "get?name=x")).text).toBe("late"),
        15_000,
      );
      expect((await user.get(second, "get?name=x")).text).toBe("late");
      await tomcat.stop();
    });

    test("an oversized session gets a specific error, and keeps its earlier data", async () => {
      const { factory } = cluster();
      const port = await freePort();
      const sidecar = await startAt(port, { limits: { sessionBytesMax: 2_000 } });
      for (const onError of ["fail", "empty"]) {
        const manager = { onError, timeoutMs: 10_000 };
        const tomcat = await factory.start(port, { manager });
        const user = new Browser();
        await user.get(tomcat, "set?name=x&value=1");
        expect((await user.get(tomcat, `set?name=y&value=${"y".repeat(3_000)}`)).status).toBe(500);
        await expect
          .poll(() => tomcat.log(), { timeout: 10_000 })
          .toContain("above the limit `sessionBytesMax` of 2000; store less");
        // A request that begins before the failed one has ended shares its attributes, and its error.
        await expect.poll(async () => (await user.get(tomcat, "info")).text).toContain("{x=1}");
        for (const way of WAYS_TO_ANSWER) {
          const path = `${way}&name=y&value=${"y".repeat(3_000)}&ms=1`;
          const page = await new Browser().get(tomcat, path).catch(() => undefined);
          expect.soft(page?.status, way).toBe(500);
          expect.soft(page?.text ?? "", way).not.toMatch(/^(completed|time is over|first|0123)/);
        }
        for (const way of WAYS_TO_ANSWER.filter((each) => /^(flush|async)/.test(each))) {
          const visitor = new Browser();
          await visitor.get(tomcat, "set?name=x&value=1");
          // `flush` sets its value before the flush, and a second time after it.
          const value = "y".repeat(way === "flush?" ? 1_100 : 3_000);
          const late = await visitor.open(tomcat, `${way}&flushed&name=y&value=${value}&ms=1`);
          const text = await late.text().catch((error: Error) => error.message);
          expect.soft([late.status, text], way).toEqual([200, "terminated"]);
        }
        expect((await new Browser().get(tomcat, "flush?name=y&value=1&ms=1")).text).toBe(
          "first second",
        );
        await tomcat.stop();
      }
      await sidecar.stop();
    });

    test("P1: kill -9 of a Tomcat loses nothing that it had answered", async () => {
      const { first, second } = cluster();
      const users = Array.from({ length: 4 }, () => new Browser());
      const answered = users.map(() => 0);
      await Promise.all(users.map((user) => user.get(first, "set?name=n&value=0")));
      const writing = users.map(async (user, at) => {
        for (let n = 1; n <= 10_000; n += 1) {
          const page = await user.get(first, `set?name=n&value=${n}`).catch(() => undefined);
          if (page?.text !== "ok") return;
          answered[at] = n;
        }
      });
      await vi.waitFor(() => expect(Math.min(...answered)).toBeGreaterThan(10));
      await first.kill();
      await Promise.all(writing);
      for (const [at, user] of users.entries()) {
        const there = Number((await user.get(second, "get?name=n")).text);
        // What was under way when it died may have been saved without an answer.
        expect([answered[at], (answered[at] as number) + 1]).toContain(there);
      }
    });
  });
}
