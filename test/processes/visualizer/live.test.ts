/**
 * The visualizer's live source on real app servers, each a process of its own: it begins with one of
 * them, finds the others, and sees what happens to them.
 */
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import manifest from "session-mesh/package.json" with { type: "json" };
import type { Listening } from "../../../apps/demo/src/ipc.js";
import type { Fact } from "../../../apps/visualizer/src/model/fact.js";
import { live } from "../../../apps/visualizer/src/sources/live.js";
import { liveAddress } from "../../../apps/visualizer/src/sources/live-address.js";
import { Browser, nextMessage, startChild, stopChild, until, whenOver } from "../../kit/index.js";
import { retryIfBusy } from "../../kit/runner/retry.js";

const APP_SERVER = fileURLToPath(new URL("../../../apps/demo/dist/app-server.js", import.meta.url));
const TOKEN = "the-token-of-every-admin-in-this-test";

const ENV = { ADMIN_TOKEN: TOKEN, COOKIE_SECRET: "a secret of this test" };
const SETTINGS = { port: 0, meshPort: 0, adminPort: 0, seeds: [], origins: [], isRevealing: false };

interface AppServer extends Listening {
  readonly process: ChildProcess;
  readonly node: string;
  readonly origin: string;
}

async function startAppServer(
  node: string,
  seeds: string[],
  isRevealing = false,
): Promise<AppServer> {
  const child = startChild(APP_SERVER, { ...SETTINGS, node, seeds, isRevealing }, { env: ENV });
  whenOver(() => stopChild(child));
  const places = await nextMessage<Listening>(child);
  return { ...places, process: child, node, origin: `http://127.0.0.1:${places.port}` };
}

async function startThree(isRevealing = false): Promise<AppServer[]> {
  const servers: AppServer[] = [];
  for (const node of ["a", "b", "c"]) {
    const seeds = servers.map(({ meshAddress }) => meshAddress);
    servers.push(await startAppServer(node, seeds, isRevealing));
  }
  return servers;
}

/** What the page would hear that begins with one node. */
function watch({ adminUrl }: AppServer): { facts: Fact[]; source: ReturnType<typeof live> } {
  const address = liveAddress({ href: `${adminUrl}/visualizer/#token=${TOKEN}` });
  const source = live(address!, (draw) => setTimeout(draw, 5));
  const facts: Fact[] = [];
  source.start((batch) => facts.push(...batch.facts));
  whenOver(() => source.stop());
  return { facts, source };
}

const startedIn = (facts: readonly Fact[]): string[] =>
  facts.flatMap((fact) => (fact.type === "node-started" ? [fact.node] : [])).toSorted();

/** Logs in, and puts something into a cart: two sessions begin and one ends. */
async function shop(origin: string): Promise<string> {
  const browser = new Browser();
  await browser.post(`${origin}/login`, new URLSearchParams({ user: "plaintext-user" }));
  await browser.post(`${origin}/cart`, new URLSearchParams({ item: "plaintext-item" }));
  return decodeURIComponent(browser.cookies.get("shop.sid") ?? "");
}

test(
  "the live view discovers all nodes from one, and notices any killed node within 2 s",
  retryIfBusy("it bounds the time until the view changes"),
  async () => {
    const [a, b, c] = await startThree();
    const { facts } = watch(a!);
    await until("all three are followed", () => startedIn(facts).join() === "a,b,c");
    const versions = facts.flatMap((fact) => (fact.type === "node-started" ? [fact.version] : []));
    expect(versions).toEqual([manifest.version, manifest.version, manifest.version]);
    for (const killed of [b!, a!]) {
      const killedAtMs = performance.now();
      killed.process.kill("SIGKILL");
      const isSeen = (fact: Fact): boolean =>
        fact.type === "node-unread" && fact.node === killed.node;
      await until(`${killed.node} is seen to be gone`, () => facts.some(isSeen));
      expect(performance.now() - killedAtMs).toBeLessThan(2_000);
    }
    // A later node is discovered through the remaining one.
    await startAppServer("d", [c!.meshAddress]);
    await until("the new one is followed", () => startedIn(facts).join() === "a,b,c,d");
  },
);

test("P12: the live view shows fingerprints converging, but no ids or values", async () => {
  const [a, b] = await startThree();
  const { facts, source } = watch(b!);
  await until("all three are followed", () => startedIn(facts).length === 3);
  const id = await shop(a!.origin);
  const digestsOf = (): Map<string, string> => {
    const latest = new Map<string, string>();
    for (const fact of facts) {
      if (fact.type !== "event" || !("digest" in fact.event)) continue;
      latest.set(`${fact.node} ${fact.event.session}`, JSON.stringify(fact.event.digest));
    }
    return latest;
  };
  const isOne = (): boolean => {
    const found = [...digestsOf()];
    return found.length === 3 && new Set(found.map(([, digest]) => digest)).size === 1;
  };
  await until("the session is one on all", isOne);
  expect(facts).toContainEqual(expect.objectContaining({ type: "frame-sent", from: "a", to: "c" }));
  const heard = JSON.stringify(facts);
  expect(heard).not.toContain("plaintext");
  expect(id.length).toBeGreaterThan(16);
  for (const part of id.split(/[.:]/)) if (part.length > 8) expect(heard).not.toContain(part);
  const [, session] = [...digestsOf().keys()][0]!.split(" ");
  const looks = await source.look(session!);
  expect(looks.map(({ status }) => status)).toEqual(["hidden", "hidden", "hidden"]);

  // A new observer sees the existing sessions.
  const later = watch(a!);
  const isHeld = ({ facts: heardLater }: { facts: Fact[] }): boolean =>
    heardLater.filter((f) => f.type === "event" && f.event.type === "session-touched").length >= 3;
  await until("the same is known at once", () => isHeld(later));
});

test("the live view shows a session's values on every node when `reveal` is set", async () => {
  const [a] = await startThree(true);
  const { facts, source } = watch(a!);
  await until("all three are followed", () => startedIn(facts).length === 3);
  await shop(a!.origin);
  const committed = (): string | undefined => {
    for (const fact of facts) {
      if (fact.type === "event" && fact.event.type === "session-integrated")
        return fact.event.session;
    }
    return undefined;
  };
  await until("a write arrived", () => committed() !== undefined);
  const value = { user: "plaintext-user", cart: ["plaintext-item"] };
  await until("all show it", async () => {
    const copies = await source.look(committed()!);
    const isShown = copies.filter(({ value: shown }) => JSON.stringify(shown)?.includes("item"));
    if (isShown.length < 3) return false;
    expect(copies).toContainEqual(expect.objectContaining({ node: "b", status: "found", value }));
    return true;
  });
});

test("an app server exits if its supervisor is gone before it has started", async () => {
  const child = startChild(APP_SERVER, { ...SETTINGS, node: "a" }, { env: ENV });
  whenOver(() => child.kill("SIGKILL"));
  child.disconnect();
  expect(await until("it exits", () => child.exitCode)).toBe(1);
});
