/** Each sentence that states a result is compared with the replicas, for as long as it is shown. */
import { expect, test } from "vitest";
import { FIRST_VISIT, type Idea } from "../../first-visit.js";
import { requestOf, SETTLED_MS } from "../../model/request.js";
import type { DatedAction } from "../../simulation/plan.js";
import { addressOf, planIn } from "../../simulation/run-address.js";
import type { Fields } from "../../sources/moment.js";
import type { Action } from "../../sources/source.js";
import { STORIES } from "../../stories/stories.js";
import { planOf, type Story } from "../../stories/story.js";
import { fateText } from "../panels/session/fate.js";
import { expectTrue, headlineOf, NODES } from "./claims.suite.js";
import { doCopiesAgree } from "./guidance.js";
import { outcomeForUser } from "./outcome.js";
import { panelsOf, visitAtRandom } from "./random-visitor.suite.js";
import { storyText } from "./state.js";
import { Visit } from "./visit.suite.js";

const READ_CHARACTERS_PER_S = 32;

const at = (atMs: number, ...actions: Action[]): DatedAction[] =>
  actions.map((action) => ({ atMs, action }));
const kill = (node: string): Action => ({ do: "kill", node });
const cutOff = (a: string): Action[] =>
  NODES.flatMap((b) => (a === b ? [] : ({ do: "cut", a, b } as const)));
const set = (node: string, patch: Fields): Action => ({ do: "write", node, session: "ada", patch });
const add = (node: string, item: string): Action => ({
  do: "push",
  node,
  session: "ada",
  list: "cart",
  item,
});

/** Plays a story as its shared link does, and returns how long each sentence stood. */
function watch(story: Story, interference: readonly DatedAction[] = []): Map<string, number> {
  const actions = [...planOf(story).actions, ...interference].sort((a, b) => a.atMs - b.atMs);
  const link = addressOf({ ...planOf(story), actions }, { atMs: 0, build: "" });
  const visit = new Visit(planIn(new URL(link, "https://example.org")).plan, story.session!);
  const stood = new Map<string, number>();
  for (let atMs = 2_000; atMs < story.endsAtMs; atMs += 50) {
    const moment = visit.at(atMs);
    const said = storyText(story, moment, visit.done);
    expectTrue(said, visit, moment);
    stood.set(said, (stood.get(said) ?? 0) + 50);
  }
  return stood;
}

const RESULTS: Record<string, RegExp[]> = {
  deploy: [
    /at n2, with both items/,
    /has received every/,
    /at n3, with all 5/,
    /holds all 25 sessions/,
  ],
  death: [/sees her order/, /sent it her/, /on n1, n2, n3 and n4\./],
  clocks: [/light theme stays/],
  kinds: [/the complete object/],
};

test.each(STORIES)("the story $id shows each result long enough to read it", (story) => {
  const stood = [...watch(story)];
  for (const result of RESULTS[story.id]!) {
    const [said = "", forMs = 0] = stood.findLast(([text]) => result.test(text)) ?? [];
    expect(said).toMatch(result);
    expect(forMs, said).toBeGreaterThanOrEqual((said.length / READ_CHARACTERS_PER_S) * 1_000);
  }
  expect(stood.join()).not.toContain("You have changed");
});

test.each(STORIES)("the story $id tells only what is true after a visitor interferes", (story) => {
  const all = NODES.slice(0, story.nodes).map(kill);
  const last = (actions: DatedAction[]): string => [...watch(story, actions).keys()].at(-1)!;
  expect(last(at(story.endsAtMs - 4_000, ...all))).toMatch(
    /^You have changed the story\. All nodes are down/,
  );
  expect(last(at(14_300, kill("n2")))).toMatch(/^You have changed/);
  expect(last(at(8_000, { do: "log-out", node: "n2", session: story.session! }))).toMatch(
    /^You have changed/,
  );
});

/** Plays the first visit, checks every sentence on the way, and returns them in order. */
function play(idea: Idea, untilMs: number, ...actions: DatedAction[][]): string[] {
  const visit = new Visit(
    { nodes: 4, seed: 1, actions: [...FIRST_VISIT, ...actions.flat()] },
    "ada",
  );
  const all: string[] = [];
  for (let atMs = 3_000; atMs <= untilMs; atMs += 20) {
    const moment = visit.at(atMs);
    const said = headlineOf(visit, moment, idea);
    expectTrue(said, visit, moment);
    if (said !== all.at(-1)) all.push(said);
  }
  return all;
}

test("a deployed server has all sessions only when its copy shows them", () => {
  const deploy = at(4_000, { do: "deploy", node: "n2" }, set("n3", { page: "/cart" }));
  const said = play("deploy", 20_000, deploy);
  expect(said[1]).toMatch(/^n2 stops for the deploy\. .* has the session, with coffee/);
  expect(said.at(-2)).toMatch(/^n2 runs the new version\. Ada is still/);
  expect(said.at(-1)).toMatch(/^n2 runs the new version, and has every session that the others/);
});

const CUT = at(4_000, ...cutOff("n1"));
const HEAL = at(17_000, { do: "heal" });
const ROME_THEN_OSLO = [
  ...at(15_000, set("n1", { city: "Rome" })),
  ...at(16_000, set("n2", { city: "Oslo" })),
];

test.each<[string, DatedAction[][], string]>([
  [
    "two additions",
    [at(5_000, add("n1", "tea"), add("n2", "figs")), HEAL],
    "again: every change was merged.",
  ],
  ["one field", [ROME_THEN_OSLO, HEAL], "one change gave way. For city, the later write won."],
  [
    "a fast clock",
    [at(14_000, { do: "clock", node: "n1", aheadMs: 30_000 }), ROME_THEN_OSLO, HEAL],
    "one change gave way. For city, the earlier write won, because its clock was higher.",
  ],
  [
    "two fields",
    [
      at(5_000, set("n2", { user: "Bob" })),
      at(6_000, set("n1", { user: "Eve" })),
      ROME_THEN_OSLO,
      HEAL,
    ],
    "two changes gave way. For user and city, the later write won.",
  ],
  [
    "one side that writes a field twice",
    [at(5_000, set("n2", { city: "Rome" })), at(6_000, set("n3", { city: "Oslo" })), HEAL],
    "every change was merged.",
  ],
  [
    "a second cut before the first is repaired",
    [
      ROME_THEN_OSLO,
      HEAL,
      at(17_001, ...cutOff("n1")),
      at(18_000, add("n1", "tea")),
      at(19_000, { do: "heal" }),
    ],
    "one change gave way. For city, the later write won.",
  ],
  ["the death of the node that is cut off", [at(5_000, kill("n1"))], "n1 is down. What happens if"],
  [
    "the death of the only node with a change",
    [at(5_000, add("n1", "tea")), at(6_000, kill("n1"))],
    "n1 is down. The remaining copies are equal, but one change is missing",
  ],
  [
    "a restart of the only node with a change",
    [
      at(5_000, add("n1", "tea")),
      at(6_000, kill("n1")),
      at(7_000, { do: "start", node: "n1" }),
      HEAL,
    ],
    "one change is missing",
  ],
  [
    "a logout",
    [at(5_000, { do: "log-out", node: "n1", session: "ada" }), HEAL],
    "The logout holds on every node.",
  ],
  [
    "the death of the only node with a logout",
    [at(5_000, { do: "log-out", node: "n1", session: "ada" }), at(6_000, kill("n1")), HEAL],
    "the logout is missing",
  ],
  [
    "a write after the heal",
    [ROME_THEN_OSLO, HEAL, at(22_000, set("n1", { city: "Lima" }))],
    "are equal again.",
  ],
])("after a partition with %s, the headline tells the outcome", (_, actions, outcome) => {
  expect(play("cut", 23_000, CUT, ...actions).at(-1)).toContain(outcome);
});

test("the headline names two nodes that are really cut off from each other", () => {
  expect(play("crash", 5_000, at(4_000, ...cutOff("n3"))).at(-1)).toMatch(/^n1 and n3 are cut off/);
  expect(play("cut", 5_000, CUT.slice(0, 1)).at(-1)).toMatch(
    /n1 and n2 is cut, but .* still connect/,
  );
});

const visitWith = (...actions: DatedAction[][]): Visit =>
  new Visit({ nodes: 4, seed: 1, actions: [...FIRST_VISIT, ...actions.flat()] }, "ada");

test("a side without a copy is not said to work, or offered for a change", () => {
  const restart = [...at(6_000, kill("n1")), ...at(7_000, { do: "start", node: "n1" })];
  expect(play("cut", 20_000, CUT, restart).at(-1)).toMatch(/^The session is not on n1,/);
  const logout = at(3_500, { do: "log-out", node: "n1", session: "ada" });
  expect(play("cut", 5_000, logout, CUT).at(-1)).toMatch(/No running node has the session/);
});

test("the headline says that a paused node connects no others", () => {
  const pause = at(4_500, { do: "pause", node: "n4" });
  expect(play("cut", 5_000, CUT.slice(0, 2), pause).at(-1)).toMatch(
    /^n4 is paused\. n1 and n2 are cut off/,
  );
});

test("a paused node that is cut off keeps its copy, and is not offered for a change", () => {
  expect(play("cut", 5_000, at(3_500, { do: "pause", node: "n1" }), CUT).at(-1)).toBe(
    "n1 is paused. No running node reaches n1. The 4 copies are equal.",
  );
});

test("a user who logged in after all sessions were lost is not said to be still logged in", () => {
  const visit = visitWith(
    at(4_000, ...NODES.map(kill)),
    at(5_000, { do: "start", node: "n1" }, { do: "start", node: "n2" }),
    at(12_000, set("n1", { user: "Bob" })),
  );
  const moment = visit.at(14_000);
  expect(visit.table["n2"]).toEqual({ user: "Bob" });
  expect(outcomeForUser(moment, visit.done, "crash")).toBeUndefined();
});

test("the copies do not agree while they differ, or after all nodes have crashed", () => {
  const visit = visitWith(CUT, ROME_THEN_OSLO, HEAL, at(24_000, ...NODES.map(kill)));
  const moments = [16_900, 23_000, 25_000];
  expect(moments.map((atMs) => doCopiesAgree(visit.at(atMs)))).toEqual([false, true, false]);
});

test("on the slowest network, a request that was answered no longer waits", () => {
  const slow = at(4_000, { do: "network", latencyMs: 500, lossRate: 0 });
  const visit = visitWith(
    slow,
    at(5_000, { do: "deploy", node: "n3" }),
    at(40_000, set("n3", { page: "/cart" })),
  );
  const { session } = visit.at(45_000);
  const request = requestOf(session!, (count, isWanted) =>
    visit.facts.filter(isWanted).slice(-count),
  );
  expect(request?.answer?.waitedMs).toBeGreaterThan(SETTLED_MS);
});

test.each([1, 2, 3])("no sentence is false for a visitor who acts at random (%i)", (seed) => {
  expect(visitAtRandom(seed).size).toBeGreaterThan(5);
});

test("deploys in quick succession run one after another, and lose no session", () => {
  const deploys = NODES.map((node, index) => at(4_000 + index * 100, { do: "deploy", node }));
  const said = play("deploy", 20_000, ...deploys);
  expect(said.join("\n")).toContain("The deploy of n2, n3 and n4 waits until n1 is ready.");
  expect(said.at(-1)).toMatch(/^n4 runs the new version, and has every session/);
});

test("the headline names the server whose deploy is under way, whichever was asked for last", () => {
  const order = ["n1", "n2", "n3", "n2"];
  const deploys = order.map((node, index) => at(4_000 + index * 100, { do: "deploy", node }));
  const said = play("deploy", 20_000, ...deploys);
  expect(said.join("\n")).toContain("n3 stops for the deploy.");
  expect(said.at(-1)).toMatch(/^n3 runs the new version, and has every session/);
});

test("a node for which the headline asks has a column, even if its side's first is paused", () => {
  const visit = visitWith(CUT, at(5_000, { do: "pause", node: "n2" }));
  const { headline, columns } = panelsOf(visit, visit.at(6_000), "cut");
  expect([headline, columns]).toEqual([expect.stringContaining("n1 and n3 are cut off"), "n1,n3"]);
});

test("a seek into a healed partition shows the writes of that moment", () => {
  const visit = visitWith(CUT, at(6_000, add("n1", "tea")), at(7_000, add("n2", "bread")), HEAL);
  const both = ["n1: cart + tea", "n2: cart + bread"];
  expect(panelsOf(visit, visit.at(22_000), "cut").sideWrites).toEqual(both);
  const linesAt = (atMs: number) => panelsOf(visit, visit.seek(atMs), "cut").sideWrites;
  expect([4_100, 6_500, 16_000, 3_900].map(linesAt)).toEqual([[], [both[0]], both, []]);
});

test("a deploy waits only while no ready server is in reach, or until its node is killed", () => {
  const deploy = at(5_000, { do: "deploy", node: "n1" });
  expect(play("deploy", 9_000, CUT, deploy).at(-1)).toMatch(/waits until another server is ready/);
  const startsOf = (...actions: DatedAction[][]) =>
    visitWith(...actions)
      .at(25_000)
      .viewModel.nodes.get("n1")?.writers.length;
  expect(startsOf(CUT, deploy, HEAL)).toBe(2);
  expect(
    startsOf(
      at(4_000, kill("n2"), { do: "pause", node: "n3" }),
      deploy,
      at(6_000, { do: "resume", node: "n3" }),
    ),
  ).toBe(2);
  expect(startsOf(at(4_000, { do: "deploy", node: "n2" }, kill("n2")), deploy)).toBe(2);
  expect(startsOf(CUT, deploy, at(6_000, kill("n1"), { do: "start", node: "n1" }), HEAL)).toBe(2);
});

test("the headline keeps saying what has become of a session that ended or was lost", () => {
  const logout = at(4_000, { do: "log-out", node: "n1", session: "ada" });
  expect(play("crash", 20_000, logout).at(-1)).toMatch(/its user has logged out/);
  const loss = at(4_000, ...NODES.map(kill), { do: "start", node: "n1" });
  expect(play("crash", 20_000, loss).at(-1)).toMatch(/every node that had it has stopped/);
  const visit = visitWith(loss, at(12_000, set("n1", { user: "Bob" })));
  expect(fateText(visit.at(14_000))).toMatch(/a later request has created it anew/);
});

test("a node has no link to itself after a logout", () => {
  const { viewModel } = visitWith(at(4_000, { do: "log-out", node: "n1", session: "ada" })).at(
    5_000,
  );
  expect(viewModel.links.filter(({ a, b }) => a === b)).toEqual([]);
});

test("a value that no session can hold is refused, and the run goes on", () => {
  const visit = visitWith(
    at(4_000, set("n1", { city: "x".repeat(2 ** 20) })),
    at(5_000, add("n1", "tea")),
  );
  visit.at(6_000);
  expect(visit.refusal).toMatch(/refused: a session holds at most/);
  expect(visit.table["n2"]).toMatchObject({ city: "Paris", cart: ["coffee", "tea"] });
});
