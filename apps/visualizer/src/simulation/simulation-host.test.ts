import { runSeed } from "@session-mesh/sim";
import { expect, test } from "vitest";
import type { Fact } from "../model/fact.js";
import { SimulationHost } from "./simulation-host.js";
import { JOINED_MS } from "./plan.js";
import type { Answer } from "./messages.js";

const OPEN = { ask: "open", plan: { nodes: 3, seed: 1, actions: [] }, atMs: JOINED_MS } as const;

function opened(costMs: () => number): { host: SimulationHost; answers: Answer[] } {
  const answers: Answer[] = [];
  const host = new SimulationHost((answer) => answers.push(answer), costMs);
  host.receive(OPEN);
  return { host, answers };
}

const timesOf = (answers: readonly Answer[]): number[] =>
  answers.flatMap((answer) => (answer.answer === "frame" ? [answer.batch.nowMs] : []));

test("each frame has one answer, and time passes by whole milliseconds", () => {
  const { host, answers } = opened(() => 0);
  for (let i = 0; i < 5; i++) host.receive({ ask: "frame", passMs: 16.7 });
  expect(timesOf(answers)).toEqual([2_000, 2_016, 2_033, 2_050, 2_066, 2_083]);
});

test("a frame over its time budget is cut short, and the skipped time is not caught up", () => {
  let costMs = 0;
  const { host, answers } = opened(() => (costMs += 5));
  host.receive({ ask: "frame", passMs: 1_000 });
  host.receive({ ask: "frame", passMs: 0 });
  expect(timesOf(answers)).toEqual([2_000, 2_012, 2_012]);
});

test("the host reports the user's actions when they change, and inspects a session on its nodes", () => {
  const { host, answers } = opened(() => 0);
  const action = { do: "write", node: "n1", session: "ada", patch: { user: "ada" } } as const;
  host.receive({ ask: "act", action });
  host.receive({ ask: "frame", passMs: 200 });
  host.receive({ ask: "frame", passMs: 16 });
  host.receive({ ask: "look", number: 3, session: "ada" });
  const [, changed, same, looked] = answers;
  expect(changed).toMatchObject({ actions: [{ atMs: 2_000, action }] });
  expect(same).not.toHaveProperty("actions");
  const found = { status: "found", value: { user: "ada" } };
  expect(looked).toMatchObject({ number: 3, copies: [found, found, found] });
});

test("a session's past state can be inspected when the run was opened at a later moment", () => {
  const answers: Answer[] = [];
  const write = (user: string) =>
    ({ do: "write", node: "n1", session: "ada", patch: { user } }) as const;
  const actions = [
    { atMs: 3_000, action: write("ada") },
    { atMs: 5_000, action: write("bob") },
  ];
  const host = new SimulationHost(
    (answer) => answers.push(answer),
    () => 0,
  );
  host.receive({ ask: "open", plan: { nodes: 3, seed: 1, actions }, atMs: 9_000 });
  for (const atMs of [6_000, 4_000, 4_500, 2_500, 9_000]) {
    host.receive({ ask: "look", number: atMs, session: "ada", atMs });
  }
  const found = (user: string) => expect.objectContaining({ status: "found", value: { user } });
  const copies = answers.flatMap((answer) => (answer.answer === "look" ? [answer.copies[2]] : []));
  const absent = expect.objectContaining({ status: "absent" });
  expect(copies).toEqual([found("bob"), found("ada"), found("ada"), absent, found("bob")]);
});

test("a seed gives the same run in the visualizer as in the test suite", () => {
  const answers: Answer[] = [];
  new SimulationHost(
    (answer) => answers.push(answer),
    () => 0,
  ).receive({
    ask: "suite",
    seed: 5,
    override: { nodes: 2 },
  });
  const facts: Fact[] = [];
  runSeed(5, { override: { nodes: 2 }, record: (fact) => facts.push(fact) });
  expect(facts.length).toBeGreaterThan(100);
  expect(answers).toEqual([{ answer: "suite", facts }]);
});

test("on a slow machine, a run opens and is replayed in steps that report their progress", () => {
  const answers: Answer[] = [];
  let costMs = 0;
  const host = new SimulationHost(
    (answer) => answers.push(answer),
    () => (costMs += 2_000),
  );
  const action = { do: "write", node: "n1", session: "ada", patch: { user: "ada" } } as const;
  const plan = { nodes: 2, seed: 1, actions: [{ atMs: 100, action }] };
  host.receive({ ask: "open", plan, atMs: 400 });
  for (let i = 0; i < 3; i++) host.receive({ ask: "frame", passMs: 0 });
  for (let number = 0; number < 2; number++)
    host.receive({ ask: "look", number, session: "ada", atMs: 200 });
  const shares = answers.map((each) =>
    each.answer === "frame" ? each.batch.openedShare : each.answer === "look" && each.replayedShare,
  );
  expect(shares).toEqual([0.25, 0.5, 0.75, undefined, 0.5, 1]);
  expect(answers.at(-1)).toMatchObject({ copies: { length: 2 } });
});
