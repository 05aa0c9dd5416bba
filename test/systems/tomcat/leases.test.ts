/** Long leases on real Tomcats, while a sidecar or a Tomcat is frozen and thawed. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { IS_EXHAUSTIVE } from "../../kit/runner/repetition.js";
import { until } from "../../kit/index.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";
import { type Sidecar, startSidecars } from "../../kit/sidecars/sidecars.js";
import { Browser, type Page } from "./browser.js";
import { missingFor, type Tomcat, TomcatFactory } from "../../kit/sites/tomcats.js";

/** With the default of 100 ms, a busy machine would rarely use a lease, or confirm a write. */
const ACK_DEADLINE_MS = IS_EXHAUSTIVE ? undefined : 600;
const IDLE_MS = 120_000;
const READ = "get?name=x";

describe.skipIf(missingFor("10"))("a leased session", { timeout: 120_000 }, () => {
  let factory: TomcatFactory;
  let near: Sidecar;
  let far: Sidecar;
  let here: Tomcat;
  let there: Tomcat;

  beforeAll(async () => {
    factory = new TomcatFactory("10");
    const config = {
      ackDeadlineMs: ACK_DEADLINE_MS,
      limits: { pullDeadlineMs: 10_000, tokenDeadlineMs: 10_000 },
    };
    [near, far] = (await startSidecars(2, config)) as [Sidecar, Sidecar];
    const start = ({ address }: Sidecar) =>
      factory.start(address.port, { manager: { timeoutMs: 60_000 } });
    [here, there] = await Promise.all([start(near), start(far)]);
  }, 400_000);
  afterAll(() => Promise.all([factory.close(), near.stop(), far.stop()]));

  async function whileFrozen<T>(pid: number, action: () => Promise<T>): Promise<T> {
    process.kill(pid, "SIGSTOP");
    return action().finally(() => process.kill(pid, "SIGCONT"));
  }

  /** Reads once. Another user's write first shows Tomcat that its sidecar is alive. */
  async function readsWithoutSidecar(user: Browser): Promise<boolean> {
    await new Browser().get(here, "set?name=x&value=other");
    let page: Promise<unknown> | undefined;
    const isServed = await whileFrozen(near.pid, () => {
      page = user.get(here, READ);
      return Promise.race([page.then(() => true), pause(200, false)]);
    });
    await page;
    return isServed;
  }

  async function leasedUser(...pages: string[]): Promise<Browser> {
    const user = new Browser();
    for (const page of ["set?name=x&value=old", ...pages]) await user.get(here, page);
    await user.get(there, READ);
    await until("the session is leased", () => readsWithoutSidecar(user), 60_000);
    return user;
  }

  /** Uses a lease of several seconds when its renewal is due. Returns a check for that renewal. */
  async function useWhenOverdue(): Promise<() => Promise<boolean>> {
    const redis = await connectTo(near.address);
    const attempt = async () => {
      // Late in a step, the lease would end before the key's exact end has to move.
      await until("a step of the idle time begins", () => Date.now() % (IDLE_MS / 20) < 2_000);
      const user = await leasedUser(`idle?value=${IDLE_MS / 1_000}`);
      const key = String(await redis.call("KEYS", `*${user.id}`));
      const endMs = async () => Number(await redis.call("PEXPIRETIME", key));
      const firstEndMs = await endMs();
      await pause(Math.max(0, firstEndMs - IDLE_MS + 100 - Date.now()));
      const isUsed = (await endMs()) === firstEndMs && (await readsWithoutSidecar(user));
      return isUsed && (async () => (await endMs()) > firstEndMs);
    };
    return until("it is used under its lease", attempt, 100_000);
  }

  describe.each(["sidecar", "Tomcat"])("whose %s is frozen", (side) => {
    test.each(["logout", "set?name=x&value=new"])(
      "P3, P5: is not served after %s elsewhere",
      async (change) => {
        const user = await leasedUser();
        const pid = side === "sidecar" ? near.pid : (here.child.pid as number);
        const { page } = await whileFrozen(pid, async () => {
          // The copy keeps the version cookie, which would end the lease by itself.
          await user.copy().get(there, change);
          const asked = user.get(here, READ);
          await Promise.race([asked, pause(300)]);
          return { page: asked };
        });
        expect((await page).text).toBe(change === "logout" ? "no session" : "new");
      },
    );
  });

  test("P3: is not served after a logout, while a long queue waits for a frozen sidecar", async () => {
    const user = await leasedUser();
    const write = () => new Browser().get(here, "set?name=x&value=other");
    const crowd = Array.from({ length: 120 }, write);
    // Some of the crowd get their leases, and the rest stay in line.
    await Promise.any(crowd);
    const pages: Promise<Page>[] = [];
    const keepReading = async (): Promise<void> => {
      for (let count = 0; count < 20; count++) {
        pages.push(user.copy().get(here, READ));
        await pause(10);
      }
    };
    await whileFrozen(near.pid, async () => {
      await user.copy().get(there, "logout");
      crowd.push(...Array.from({ length: 40 }, write));
      await keepReading();
    });
    await keepReading();
    const texts = async (all: Promise<Page>[]) => (await Promise.all(all)).map(({ text }) => text);
    expect(new Set(await texts(pages))).toEqual(new Set(["no session"]));
    expect(new Set(await texts(crowd))).toEqual(new Set(["ok"]));
  });

  test("P4: is renewed by a use that did not ask the sidecar", async () => {
    await until("it is renewed", await useWhenOverdue());
  });

  test("P7: is renewed by a use just before its Tomcat stops", async () => {
    const isRenewed = await useWhenOverdue();
    await here.stop();
    expect(await isRenewed()).toBe(true);
  });
});
