/**
 * What users of an application on two machines see of its sessions, whatever it is written in and
 * whichever client keeps them: log in here, read and change there, log out, expiry, two overlapping
 * requests.
 *
 * Every application answers `/login?user=`, `/set?key=&value=[&gate=]` (which waits at the gate after
 * it has read the session and before it writes), `/unset?key=`, `/show` (the session as JSON) and `/logout`.
 */
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { AppProcess } from "../../../kit/processes/app-process.js";
import { startGate } from "../../../kit/nodes/gate.js";
import { Browser } from "../../../kit/index.js";
import { type Address, callOnce } from "../../../kit/sidecars/resp-connection.js";
import { type Machines, ONE_TARGET, type Target } from "./machines.js";
import { shop } from "./shoppers.js";

/** One application. */
export interface Stack {
  readonly name: string;
  /** Starts it on a machine, its sessions with the server at that address. */
  readonly start: (machine: Address) => Promise<AppProcess>;
  /** Seconds without a request after which its sessions are over. */
  readonly idleSeconds: number;
  /** The database its sessions are in. */
  readonly db?: number;
  /** For a memcached client: the session's key, from the value of its cookie. */
  readonly memcachedKey?: (cookie: string) => string;
  /** What is left of two overlapping requests on two machines that set different keys. */
  readonly overlap: Overlap;
  /** What a request does that had read the session before the user logged out, and writes it after. */
  readonly lateWrite: LateWrite;
}

/** `later`: the one that wrote later, whole. `both`: what both set, merged or behind a lock. */
export type Overlap = "later" | "both" | "both, one after the other";

/** Long enough for a request through two processes on a machine that is busy with other tests. */
const TEST_DEADLINE_MS = 60_000;

/** What sidecars shorten longer idle times to (docs/guides/RECIPES.md). */
const IDLE_CAP_SECONDS = 30 * 86_400;

/** The TTL of a key that does not exist. */
const GONE = -2;

/** `back`: the session is there again, as with any store of whole sessions. Otherwise it stays gone. */
export type LateWrite = "back" | "refused" | "the log-out waits for its lock";

/** Runs `stacks` against all of `targets`. */
export function stackSuite(
  stacks: readonly Stack[],
  targets: readonly Target[] = ONE_TARGET,
): void {
  for (const target of targets) {
    describe(target.name, () => {
      let machines: Machines | undefined;
      beforeAll(async () => {
        machines = await target.start();
      }, 60_000);
      afterAll(async () => machines?.stop());
      for (const stack of stacks) oneStack(stack, () => machines as Machines);
    });
  }
}

function oneStack(stack: Stack, machinesOf: () => Machines): void {
  describe(stack.name, { timeout: TEST_DEADLINE_MS }, () => {
    let apps: AppProcess[] = [];
    beforeAll(async () => {
      apps = await Promise.all(machinesOf().addresses.map((address) => stack.start(address)));
    });
    afterAll(async () => {
      await Promise.all(apps.map((app) => app.stop()));
    });
    const at = (index: number): string => apps[index]?.origin as string;
    const show = (browser: Browser, index: number): Promise<unknown> =>
      browser.json(`${at(index)}/show`);

    test("P5: a login on machine 1 is visible on machine 2, and a change on 2 is visible on 1", async () => {
      const browser = new Browser();
      expect((await browser.get(`${at(0)}/login?user=ada`)).text).toBe("welcome");
      expect(await show(browser, 1)).toEqual({ user: "ada" });
      expect((await browser.get(`${at(1)}/set?key=theme&value=dark`)).text).toBe("set");
      expect(await show(browser, 0)).toEqual({ user: "ada", theme: "dark" });
      expect((await browser.get(`${at(0)}/set?key=theme&value=light`)).text).toBe("set");
      expect(await show(browser, 1)).toEqual({ user: "ada", theme: "light" });
    });

    test("users who log in, pay and log out at the same time each see what they last saved", async () => {
      expect(await shop([at(0), at(1)])).toEqual([]);
      expect(machinesOf().log()).not.toContain("SM_MERGE_POOLED");
    });

    test("P3: a logout on machine 2 applies to both machines, even with the old cookie", async () => {
      const browser = new Browser();
      await browser.get(`${at(0)}/login?user=ada`);
      const cookies = new Map(browser.cookies);
      expect((await browser.get(`${at(1)}/logout`)).text).toBe("bye");
      for (const index of [0, 1]) {
        const thief = new Browser({ cookies });
        expect(await show(thief, index)).toEqual({});
        expect(await show(browser, index)).toEqual({});
      }
    });

    test("P4: a session ends on both machines when its idle time is over", async () => {
      const { addresses } = machinesOf();
      const before = stack.memcachedKey ? [] : await redisKeys(stack, addresses[0]);
      const browser = new Browser();
      await browser.get(`${at(0)}/login?user=ada`);
      const keys = stack.memcachedKey
        ? [...browser.cookies.values()].map(stack.memcachedKey)
        : (await redisKeys(stack, addresses[0])).filter((name) => !before.includes(name));
      expect(keys).toHaveLength(1);
      const key = keys[0] as string;
      for (const machine of addresses) {
        const seconds = await secondsLeft(stack, machine, key);
        expect(seconds).toBeGreaterThan(Math.min(stack.idleSeconds, IDLE_CAP_SECONDS) - 60);
        expect(seconds).toBeLessThanOrEqual(stack.idleSeconds);
      }
      if (stack.memcachedKey)
        expect(await askMemcached(addresses[1], `touch ${key} 1`)).toBe("TOUCHED");
      else expect(await askRedis(stack, addresses[1], ["PEXPIRE", key, "50"])).toBe(1);
      for (const machine of addresses) {
        await expect.poll(() => secondsLeft(stack, machine, key), { timeout: 5_000 }).toBe(GONE);
      }
      for (const index of [0, 1]) expect(await show(browser, index)).toEqual({});
    });

    test(`two overlapping requests on two machines leave ${stack.overlap}`, async () => {
      const browser = new Browser();
      await browser.get(`${at(0)}/login?user=ada`);
      const [first, second] = [await startGate(), await startGate()];
      const one = browser.get(`${at(0)}/set?key=one&value=1&gate=${first.url}`);
      await first.arrived(1);
      const two = browser.get(`${at(1)}/set?key=two&value=2&gate=${second.url}`);
      if (stack.overlap !== "both, one after the other") await second.arrived(1);
      first.open();
      expect((await one).text).toBe("set");
      await second.arrived(1);
      second.open();
      expect((await two).text).toBe("set");
      await Promise.all([first.close(), second.close()]);
      const left = stack.overlap === "later" ? { two: "2" } : { one: "1", two: "2" };
      for (const index of [0, 1])
        expect(await show(browser, index)).toEqual({ user: "ada", ...left });
    });

    test(`a request that overlaps the log-out and writes later: ${stack.lateWrite}`, async () => {
      const browser = new Browser();
      await browser.get(`${at(0)}/login?user=ada`);
      const cookies = new Map(browser.cookies);
      const gate = await startGate();
      const late = browser.get(`${at(0)}/set?key=late&value=1&gate=${gate.url}`);
      await gate.arrived(1);
      const loggedOut = browser.get(`${at(1)}/logout`);
      if (stack.lateWrite !== "the log-out waits for its lock") await loggedOut;
      gate.open();
      await late;
      expect((await loggedOut).text).toBe("bye");
      await gate.close();
      for (const [name, value] of cookies) browser.cookies.set(name, value);
      const left = stack.lateWrite === "back" ? { user: "ada", late: "1" } : {};
      for (const index of [0, 1]) expect(await show(browser, index)).toEqual(left);
    });
  });
}

async function secondsLeft(stack: Stack, machine: Address, key: string): Promise<number> {
  if (!stack.memcachedKey) return Number(await askRedis(stack, machine, ["TTL", key]));
  const reply = await askMemcached(machine, `mg ${key} t`);
  return reply === "EN" ? GONE : Number(reply.replace("HD t", ""));
}

async function redisKeys(stack: Stack, machine: Address): Promise<string[]> {
  return (await askRedis(stack, machine, ["KEYS", "*"])) as string[];
}

function askRedis({ db = 0 }: Stack, machine: Address, args: string[]): Promise<unknown> {
  return callOnce(machine, ["SELECT", String(db)], args);
}

/** Sends one text command on a connection of its own, and returns the reply. */
export async function askMemcached({ port }: Address, line: string): Promise<string> {
  return (await text(connect(port, "127.0.0.1").end(`${line}\r\n`))).trim();
}
