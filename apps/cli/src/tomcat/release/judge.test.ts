import type { Answers } from "session-mesh/internal";
import { expect, test } from "vitest";
import type { ClusterState } from "../clearance/servers.js";
import { Judge, sightingOf } from "./judge.js";

const TICK_MS = 100;
const NOTICE_MS = 7_000;
const START_MS = 15_000;
const RUNS = 50;

interface Click {
  readonly user: number;
  /** Since this Tomcat was taken out. Negative before. */
  readonly atMs: number;
  readonly isNew: boolean;
  readonly dice: number;
}

interface History {
  readonly fails: (click: Click) => boolean;
  readonly users?: number;
  readonly thinkMs?: number;
  /** How many other Tomcats have the new release, and how many the old one. */
  readonly updated?: number;
  readonly waiting?: number;
  /** The first users have met the release before this job. */
  readonly isRepeated?: boolean;
  readonly othersEndAtMs?: number;
  readonly interruptAtMs?: number;
  /** Whether the other sidecars miss this look. The first look has the number 0. */
  readonly isLate?: (look: number, nowMs: number) => boolean;
  /** Without health checks, it is 0. */
  readonly noticeMs?: number;
  /** No user has been on this Tomcat. */
  readonly isUnused?: boolean;
}

/** One Tomcat's answers, as the jar counts them. */
class Counter {
  readonly #all: boolean[] = [];
  readonly #failedAtMs = new Map<number, number>();

  add(user: number, hasFailed: boolean, nowMs: number): void {
    this.#all.push(hasFailed);
    if (hasFailed) this.#failedAtMs.delete(user);
    if (hasFailed) this.#failedAtMs.set(user, nowMs);
  }

  answers(nowMs: number): Answers {
    const tally = (some: boolean[]) => ({
      count: some.length,
      failed: some.filter(Boolean).length,
    });
    const last = [...this.#failedAtMs].slice(-3);
    const failedSessions = last.map(([tag, atMs]) => ({ tag, agoMs: nowMs - atMs }));
    return { ...tally(this.#all), recent: tally(this.#all.slice(-1_000)), failedSessions };
  }
}

/** Sticky users are on this Tomcat, and move three seconds after it is taken out. */
async function deploy(history: History, seed: number): Promise<{ end: string; ms: number }> {
  const { fails, users = 12, thinkMs = 1_000, updated = 1, waiting = 0, isRepeated } = history;
  let state = seed * 7_919 + 1;
  const random = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
  const [own, ...others] = Array.from({ length: 1 + updated + waiting }, () => new Counter());
  const interrupt = new AbortController();
  let nowMs = -60_000;
  const sleep = async (ms: number): Promise<void> => {
    for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs += TICK_MS) {
      if (nowMs >= (history.interruptAtMs ?? Infinity)) interrupt.abort();
      for (let user = 0; user < users; user++) {
        if (random() > TICK_MS / thinkMs) continue;
        const hasMoved = nowMs >= 3_000 || (isRepeated === true && user % 2 === 0);
        const isNew = hasMoved && user % others.length < updated;
        const tomcat = hasMoved ? others[user % others.length]! : own!;
        tomcat.add(user, fails({ user, atMs: nowMs, isNew, dice: random() }), nowMs);
      }
    }
  };
  let looks = 0;
  const look = async () => {
    const isIncomplete = history.isLate?.(looks++, nowMs) ?? false;
    const seen = others.slice(0, isIncomplete ? 0 : updated);
    return {
      own: (history.isUnused ? new Counter() : own!).answers(nowMs),
      peers: new Map(seen.map((each, at) => [`n${at}`, each.answers(nowMs)])),
      hasOtherServer: !isIncomplete && nowMs < (history.othersEndAtMs ?? Infinity),
      isIncomplete,
    };
  };
  const watcher = { look, sleep, say: () => {}, nowMs: () => nowMs, signal: interrupt.signal };
  const judge = new Judge("/shop", watcher);
  await sleep(60_000);
  try {
    await judge.beforeReplacement(() => history.noticeMs ?? NOTICE_MS);
  } catch (error) {
    return { end: /SM_RELEASE_(\w+)/.exec((error as Error).message)![1]!, ms: nowMs };
  }
  await sleep(START_MS);
  if (!(await judge.afterStart())) await judge.afterDeploy().catch(() => {});
  return { end: judge.hasRejected ? "late" : "passed", ms: nowMs - START_MS };
}

async function countOf(history: History, ends: readonly string[]): Promise<number> {
  const results = await Promise.all(Array.from({ length: RUNS }, (_, at) => deploy(history, at)));
  return results.filter(({ end }) => ends.includes(end)).length;
}

const broken = ({ isNew }: Click): boolean => isNew;
const between = (fromMs: number, toMs: number) => (click: Click) =>
  click.atMs >= fromMs && click.atMs < toMs;
const THREE_HOSTS = [{}, { waiting: 1 }, { updated: 2 }];

test.each<[string, History]>([
  ["the database is away for 5 s", { fails: between(2_000, 7_000) }],
  ["the database is away for 5 s during the start", { fails: between(18_000, 23_000) }],
  ["the start is cold", { fails: (it) => it.isNew && it.atMs < 11_000 }],
  ["one visitor fails", { fails: (it) => it.isNew && it.user === 0 }],
  ["two visitors fail", { fails: (it) => it.isNew && it.user < 2 }],
  ["both releases fail a fifth of the requests", { fails: (it) => it.dice < 0.2 }],
  ["a busy site fails now and then", { fails: (it) => it.dice < 0.004, users: 200 }],
  ["it repairs a part of a broken release", { fails: (it) => it.dice < (it.isNew ? 0.3 : 0.9) }],
  [
    "a sidecar is late for five seconds",
    { fails: () => false, isLate: (_, ms) => ms < 6_000 && ms > 0 },
  ],
  [
    "this Tomcat has had no user, and 3% always fail",
    { fails: (it) => it.dice < 0.03, users: 100, isUnused: true },
  ],
  ["nobody clicks", { fails: broken, users: 0 }],
])("a release always passes if %s, also on three hosts", async (_, history) => {
  for (const hosts of THREE_HOSTS)
    expect(await countOf({ ...history, ...hosts }, ["passed"])).toBe(RUNS);
});

test.each<[string, History]>([
  ["every click fails", { fails: broken }],
  ["a third of the clicks fail", { fails: (it) => it.isNew && it.dice < 0.33, users: 30 }],
  ["80% fail, and 1% did before", { fails: (it) => it.dice < (it.isNew ? 0.8 : 0.01) }],
  ["every other look is late", { fails: broken, isLate: (look) => look % 2 === 0 }],
  ["this Tomcat has had no user", { fails: broken, isUnused: true }],
  ["the stopped job runs again", { fails: broken, isRepeated: true }],
  ["the database is away for a minute", { fails: between(2_000, 62_000) }],
])("a release is always stopped before the WAR is replaced if %s", async (_, history) => {
  for (const hosts of THREE_HOSTS)
    expect(await countOf({ ...history, ...hosts }, ["REFUSED"])).toBe(RUNS);
});

test("a release that fails only after the first look is stopped after the start", async () => {
  expect(await countOf({ fails: (it) => it.isNew && it.atMs > 8_000 }, ["late"])).toBe(RUNS);
});

test("without health checks, a broken release is found when users have moved in the restart", async () => {
  expect(await countOf({ fails: broken, noticeMs: 0 }, ["late"])).toBe(RUNS);
  expect(await countOf({ fails: () => false, noticeMs: 0 }, ["passed"])).toBe(RUNS);
});

test("a broken release is mostly stopped on a site with two clicks a second", async () => {
  const history = { fails: broken, thinkMs: 6_000 };
  expect(await countOf(history, ["REFUSED", "late"])).toBeGreaterThanOrEqual(RUNS - 1);
});

test.each<[string, History, string, number]>([
  ["a good release", { fails: () => false }, "passed", NOTICE_MS],
  ["the first host", { fails: broken, updated: 0, waiting: 1 }, "passed", 0],
  ["a broken release", { fails: broken }, "REFUSED", NOTICE_MS + 20_000],
  ["Ctrl-C", { fails: broken, interruptAtMs: 9_000 }, "INTERRUPTED", 9_500],
  ["the loss of the other Tomcat", { fails: broken, othersEndAtMs: 9_200 }, "LAST_MACHINE", 12_000],
])("with %s, it keeps this Tomcat waiting no longer than needed", async (_, history, end, ms) => {
  expect(await deploy(history, 1)).toEqual({ end, ms });
});

test("only the Tomcats that serve this very WAR are judged, and never against itself", () => {
  const answers = new Counter().answers(0);
  const row = (node: string, rest: object) => ({
    node,
    name: "/shop",
    state: "serving",
    answers,
    ...rest,
  });
  const rows = [
    row("own", { checksum: "old" }),
    row("updated", { checksum: "new" }),
    row("namesake", { checksum: "old" }),
    row("shortened report", { answers: undefined }),
    row("starting", { checksum: "new", state: "starting" }),
    row("other application", { checksum: "new", name: "/wiki" }),
  ];
  const state = { rows, answering: [], unready: [] } as ClusterState;
  const sighting = sightingOf(state, { name: "/shop", node: "own" }, "new");
  expect([sighting.own, [...sighting.peers.keys()]]).toEqual([answers, ["updated"]]);
  expect(sightingOf(state, { name: "/shop", node: "own" }, "old").own).toBeUndefined();
});
