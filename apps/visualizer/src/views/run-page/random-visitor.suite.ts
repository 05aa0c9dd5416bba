/** A visitor who acts, seeks and shares at random, in clusters of several sizes. */
import { createPrng, type Prng } from "@session-mesh/core";
import { expect } from "vitest";
import { FIRST_SESSION, FIRST_VISIT, type Idea } from "../../first-visit.js";
import { heldSessions } from "../../model/view-model.js";
import { forked } from "../../simulation/plan.js";
import { fieldsOn, type Moment } from "../../sources/moment.js";
import type { Action } from "../../sources/source.js";
import { Values } from "../../sources/values.js";
import { STORIES } from "../../stories/stories.js";
import { planOf, type Story } from "../../stories/story.js";
import { fateText } from "../panels/session/fate.js";
import { facing } from "../panels/session/side-by-side.js";
import { verdictOn } from "../panels/session/verdict.js";
import { expectTrue, headlineOf } from "./claims.suite.js";
import { storyText } from "./state.js";
import { Visit } from "./visit.suite.js";

const STEP_MS = 50;

/** What the page offers for a node in this state. A repeated entry is more likely. */
function offersFor({ viewModel }: Moment, node: string, session: string, step: number): Action[][] {
  const others = [...viewModel.nodes.keys()].filter((name) => name !== node);
  const other = others[step % others.length]!;
  const network: Action[][] = [
    others.map((b) => ({ do: "cut", a: node, b })),
    [{ do: "cut", a: node, b: other }],
    [{ do: "mend", a: node, b: other }],
    [{ do: "heal" }],
  ];
  const on = (...names: ("start" | "resume" | "kill" | "pause" | "deploy")[]): Action[][] =>
    names.map((name) => [{ do: name, node }]);
  const state = viewModel.nodes.get(node)?.state;
  if (state === "down") return on("start");
  if (state === "paused") return [...network, ...on("resume", "resume", "resume", "kill")];
  if (state === "draining") return [...network, ...on("pause", "kill")];
  return [
    ...network,
    ...on("pause", "pause", "deploy", "deploy", "kill"),
    [{ do: "write", node, session, patch: { city: `city ${step}` } }],
    [{ do: "push", node, session, list: "cart", item: "tea" }],
    [{ do: "push", node, session, list: "cart", item: `item ${step}` }],
    ...(step > 20 ? [[{ do: "log-out", node, session } as const]] : []),
  ];
}

/** All that the panels say at a moment, as text. */
export function panelsOf(visit: Visit, moment: Moment, scene: Story | Idea) {
  const { viewModel } = moment;
  const done = visit.done.filter(({ atMs }) => atMs <= viewModel.nowMs);
  return {
    headline:
      typeof scene === "string" ? headlineOf(visit, moment, scene) : storyText(scene, moment, done),
    verdict: verdictOn(moment),
    fate: fateText(moment),
    columns: facing(viewModel).join(),
    nodes: [...viewModel.nodes.values()].map(({ name, state, isLoading, seenBy }) =>
      JSON.stringify([name, state, isLoading, [...seenBy], fieldsOn(moment, name)]),
    ),
    sideWrites: visit
      .sideWrites(moment)
      .map(({ writers, changes }) => `${writers}: ${changes.map(({ text }) => text).join(", ")}`),
    sessions: heldSessions(viewModel)
      .map(({ id, isDiverged }) => `${id} ${isDiverged}`)
      .toSorted()
      .join(),
  };
}

type Played = Map<number, ReturnType<typeof panelsOf>>;

/** Seeks to every moment that was played, in random order. */
function expectSameOnSeek(visit: Visit, played: Played, scene: Story | Idea, random: Prng): void {
  const order = [...played].map((entry) => ({ entry, rank: random.range(0, 1_000_000) }));
  for (const { entry } of order.sort((a, b) => a.rank - b.rank)) {
    const [atMs, panels] = entry;
    expect(panelsOf(visit, visit.seek(atMs), scene), `a seek to ${atMs} ms`).toEqual(panels);
  }
}

/** Plays a scene or a story with a visitor who acts at random. Returns the headlines. */
export function visitAtRandom(seed: number): Set<string> {
  const random = createPrng(seed);
  const story = seed % 4 === 0 ? random.pick(STORIES) : undefined;
  const scene = story ?? random.pick(["crash", "deploy", "cut"] as const);
  const session = story?.session ?? FIRST_SESSION;
  const nodes = seed % 10 === 9 ? 12 : random.pick([4, 4, 4, 6]);
  const values = new Values();
  const plan = story ? planOf(story) : { nodes, seed, actions: FIRST_VISIT };
  let visit = new Visit(plan, session, values);
  const headlines = new Set<string>();
  const played: Played = new Map();
  for (let step = 0, atMs = 3_000; step < 30; step++) {
    const untilMs = atMs + random.pick([100, 100, 500, 1_000, 3_000]);
    for (; atMs < untilMs; atMs += STEP_MS) {
      const moment = visit.at(atMs);
      const panels = panelsOf(visit, moment, scene);
      expectTrue(panels.headline, visit, moment);
      // The visitor removes nothing from a cart, and deletes no field.
      expect(panels.sideWrites.join()).not.toMatch(/−|deleted/);
      headlines.add(panels.headline);
      // An action's first effects have its time, but come with the next frame.
      if (visit.done.at(-1)?.atMs !== atMs) played.set(atMs, panels);
    }
    if (step === 20) {
      // A page that opens a link has seen no earlier values, and has to replay for them.
      atMs = random.pick([...played.keys()].slice(-100));
      const opened = new Visit(visit.shared, session);
      expect(panelsOf(opened, opened.at(atMs), scene), "a link").toEqual(played.get(atMs));
      const earlier = random.pick([...played].filter(([eachMs]) => eachMs <= atMs));
      expectSameOnSeek(opened, new Map([earlier]), scene, random);
      // The next action takes the run over from that moment.
      const dropped = new Map([...played].filter(([eachMs]) => eachMs >= atMs));
      expectSameOnSeek(visit, dropped, scene, random);
      for (const eachMs of dropped.keys()) played.delete(eachMs);
      visit = new Visit(forked(visit.shared, atMs, []), session, values);
    }
    const moment = visit.at(atMs);
    expect(visit.facts.filter(({ type }) => type === "violation")).toEqual([]);
    const node = random.pick([...moment.viewModel.nodes.keys()]);
    for (const action of random.pick(offersFor(moment, node, session, step))) visit.act(action);
  }
  expectSameOnSeek(visit, played, scene, random);
  return headlines;
}
