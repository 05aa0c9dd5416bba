/** Compares the page's sentences with the replicas. */
import { expect } from "vitest";
import type { Idea } from "../../first-visit.js";
import type { Fields, Moment } from "../../sources/moment.js";
import { fateText } from "../panels/session/fate.js";
import { facing } from "../panels/session/side-by-side.js";
import { verdictOn } from "../panels/session/verdict.js";
import { chapterOf } from "../parts/chapter.js";
import { guidance } from "./guidance.js";
import { outcomeForUser } from "./outcome.js";
import type { Visit } from "./visit.suite.js";

export const NODES = ["n1", "n2", "n3", "n4"];

type Table = Record<string, Fields>;
type Claim = (table: Table, words: string[], up: string[], world: World) => unknown;

/** What the visitor has done to the nodes and the network, without the page's model of it. */
interface World {
  readonly running: string[];
  readonly isCut: (a: string, b: string) => boolean;
  /** The running nodes that a node reaches, by way of running nodes only. */
  readonly reachedFrom: (node: string) => string[];
  readonly hasLoggedOut: boolean;
}

const namesIn = (text = ""): string[] => text.match(/n\d+/g) ?? [];
const having = (table: Table, isMet: (fields: Fields) => unknown): string[] =>
  Object.keys(table).filter((node) => isMet(table[node]!));
const versionsOn = (table: Table, nodes: string[]): number =>
  new Set(nodes.map((node) => JSON.stringify(table[node]))).size;
const hasLamp = (fields?: Fields): boolean => String(fields?.["orders"]) === "lamp";
const itemsOf = (fields?: Fields): number =>
  (fields?.["cart"] as unknown[] | undefined)?.length ?? 0;
const isEverywhere = (table: Table, up: string[], isMet: (fields: Fields) => unknown): boolean =>
  up.length > 0 && having(table, isMet).length === up.length;

/** What the table must show while the page says these words. */
const CLAIMS: readonly [RegExp, Claim][] = [
  [/copies are equal|same everywhere/, (t, _, up) => versionsOn(t, up) === 1],
  [/same on the nodes/, (t, _, __, { running }) => versionsOn(t, running) === 1],
  [/The (\d+) copies are equal/, (t, [count]) => Object.keys(t).length === Number(count)],
  [/All nodes are down/, (_, __, up) => up.length === 0],
  [/No running node has the session|The logout holds/, (t) => Object.keys(t).length === 0],
  [/Only (n\d+) has the session/, (t, [node]) => Object.keys(t).join() === node],
  [/session is not on (.*?), and no/, (t, [on]) => namesIn(on).every((node) => !t[node])],
  [
    /each side keeps working|Change the session on/,
    (t, _, up) => up.length > 1 && Object.keys(t).length > 0,
  ],
  [
    /each side keeps working|on the other side too|Change the session on both/,
    (_, __, ___, { running, reachedFrom }) => reachedFrom(running[0]!).length < running.length,
  ],
  [
    /(n\d+) and (n\d+) are cut off from each other/,
    (_, [a, b], __, { running, reachedFrom }) =>
      running.includes(a!) && running.includes(b!) && !reachedFrom(a!).includes(b!),
  ],
  [/link between (n\d+) and (n\d+) is cut/, (_, [a, b], __, { isCut }) => isCut(a!, b!)],
  [
    /between (n\d+) and (n\d+) is cut, but/,
    (_, [a, b], __, { reachedFrom }) => reachedFrom(a!).includes(b!),
  ],
  [
    /No running node reaches (.*?)\./,
    (_, [names], __, { running, isCut }) =>
      namesIn(names).every((a) => running.every((b) => isCut(a, b))),
  ],
  [/No node answers requests/, (_, __, ___, { running }) => running.length === 0],
  [
    /((?:n\d+(?:, | and )?)+) (?:is|are) down/,
    (_, [names], up) => namesIn(names).every((n) => !up.includes(n)),
  ],
  [
    /((?:n\d+(?:, | and )?)+) (?:is|are) paused/,
    (_, [names], up, { running }) =>
      namesIn(names).every((n) => up.includes(n) && !running.includes(n)),
  ],
  [/Only (n\d+) is up/, (_, [node], up) => up.join() === node],
  [/The deploy of (.*?) waits/, (_, [names], up) => namesIn(names).every((n) => up.includes(n))],
  [/has logged out/, (_, __, ___, { hasLoggedOut }) => hasLoggedOut],
  [
    /[cC]ut (n\d+) off from the others/,
    (t, [node], _, { running }) => running.includes(node!) && Object.keys(t).length > 0,
  ],
  [/That is the last copy/, (t) => Object.keys(t).length === 1],
  [/(n\d+) has crashed/, (_, [node], up) => !up.includes(node!)],
  [/logged in: (n\d+) has the session/, (t, [node]) => t[node!]?.["user"]],
  [/(n\d+) [a-z ]+, and has every session/, (t, [node], up) => t[node!] && versionsOn(t, up) === 1],
  [
    /carries on at (n\d+), with (?:all (\d)|both)/,
    (t, [node, n = "2"]) => itemsOf(t[node!]) === Number(n),
  ],
  [/new n1 started empty, and has received/, (t) => t["n1"]],
  [/has been replaced/, (t) => isEverywhere(t, NODES, (fields) => itemsOf(fields) === 5)],
  [/It is on (.*?)(?:, but|\.)/, (t, [on]) => having(t, hasLamp).join() === namesIn(on).join()],
  [/not yet on (.*)/, (t, [on]) => namesIn(on).every((node) => !hasLamp(t[node]))],
  [/goes to n3\. .*sees her order/, (t) => hasLamp(t["n3"])],
  [/have sent it her session/, (t) => hasLamp(t["n1"])],
  [/light theme stays/, (t, _, up) => isEverywhere(t, up, ({ theme }) => theme === "light")],
  [/the complete object/, (t, _, up) => isEverywhere(t, up, (f) => Object(f["delivery"]).street)],
];

function worldOf({ done, up }: Visit): World {
  const cuts = new Set<string>();
  const paused = new Set<string>();
  const keyOf = (a: string, b: string): string => [a, b].toSorted().join();
  for (const { action } of done) {
    if (action.do === "cut") cuts.add(keyOf(action.a, action.b));
    if (action.do === "mend") cuts.delete(keyOf(action.a, action.b));
    if (action.do === "heal") cuts.clear();
    // Only the story with two nodes does this.
    if (action.do === "part") cuts.add(keyOf("n1", "n2"));
    if (action.do === "pause") paused.add(action.node);
    if (action.do === "resume" || action.do === "kill") paused.delete(action.node);
  }
  const running = up.filter((node) => !paused.has(node));
  const isCut = (a: string, b: string): boolean => cuts.has(keyOf(a, b));
  const reachedFrom = (node: string): string[] => {
    const reached = new Set(running.includes(node) ? [node] : []);
    for (const a of reached) for (const b of running) if (!isCut(a, b)) reached.add(b);
    return [...reached];
  };
  const hasLoggedOut = done.some(({ action }) => action.do === "log-out");
  return { running, isCut, reachedFrom, hasLoggedOut };
}

/** Checks a headline, and what the session's panel says beside it. */
export function expectTrue(headline: string, visit: Visit, moment: Moment): void {
  const said = [headline, verdictOn(moment), fateText(moment)].join(" / ");
  const { table, up } = visit;
  const world = worldOf(visit);
  for (const [pattern, holds] of CLAIMS) {
    const match = pattern.exec(said);
    if (!match || holds(table, match.slice(1), up, world)) continue;
    const facts = JSON.stringify({ table, done: visit.done });
    expect.fail(`At ${moment.viewModel.nowMs} ms, ${pattern} is false in "${said}": ${facts}`);
  }
  expect(said).not.toMatch(/undefined|NaN/);
  const toChange = namesIn(/(\w+ and \w+) are cut off/.exec(said)?.[1]);
  if (toChange.length > 0) expect(facing(moment.viewModel), said).toEqual(toChange);
}

export function headlineOf(visit: Pick<Visit, "done">, moment: Moment, idea: Idea): string {
  const done = visit.done.filter(({ atMs }) => atMs <= moment.viewModel.nowMs);
  const chapter = chapterOf(moment.viewModel, moment.session);
  const requests = done.filter(({ action }) => "session" in action);
  return (
    outcomeForUser(moment, done, idea) ??
    guidance(moment, { chapter, nodes: facing(moment.viewModel), requests, idea })
  );
}
