/** The history of events from real replicas. */
import { scenario } from "@session-mesh/sim";
import { beforeAll, describe, expect, test } from "vitest";
import type { Fact } from "./fact.js";
import { History } from "./history.js";
import { Painter } from "./painter.js";
import type { ViewModel } from "./view-model.js";

/** Two partitions, each with a write on both sides, each healed. */
function twoBadDays(): { facts: Fact[]; partedAtMs: number[]; nowMs: number } {
  const facts: Fact[] = [];
  const partedAtMs: number[] = [];
  const mesh = scenario({ nodes: 4, seed: 3, record: (fact) => facts.push(fact) });
  mesh.write("n1", "s1", { cart: "tea" }).settle();
  for (const item of ["milk", "bread"]) {
    mesh.run("1s").partition(["n1", "n2"], ["n3", "n4"]);
    partedAtMs.push(mesh.nowMs);
    mesh.write("n1", "s1", { cart: item }).write("n4", "s1", { other: item }).run("2s");
    mesh.heal().settle().run("1s");
  }
  return { facts, partedAtMs, nowMs: mesh.nowMs };
}

/** A copy of a view model as plain data, without the marks and series of the whole run. */
function plain({ nodes, links, sessions, ...rest }: ViewModel): unknown {
  return structuredClone({
    nodes: [...nodes.values()].map((node) => ({ ...node, seenBy: [...node.seenBy].sort() })),
    links: links.map(({ a, b, isOpen, isCut, frames, messages }) => ({
      a,
      b,
      isOpen,
      isCut,
      frames,
      messages,
    })),
    sessions: [...sessions.values()].map(({ id, copies, isDiverged, writes, merges }) => ({
      id,
      isDiverged,
      writes,
      merges,
      copies: [...copies].sort(),
    })),
    nowMs: rest.nowMs,
    divergedCount: rest.divergedCount,
    violation: rest.violation,
  });
}

let days: ReturnType<typeof twoBadDays>;
beforeAll(() => {
  days = twoBadDays();
});

function historyOf({ facts, nowMs }: ReturnType<typeof twoBadDays>, factsMax?: number): History {
  const history = new History(factsMax === undefined ? {} : { factsMax });
  for (let at = 0; at < facts.length; at += 97) {
    const batch = facts.slice(at, at + 97);
    history.receive({ nowMs: batch.at(-1)?.atMs ?? 0, facts: batch });
  }
  history.receive({ nowMs, facts: [] });
  return history;
}

describe("the visualizer's history", () => {
  test("shows a past moment as it was, however the user navigates to it", () => {
    const history = historyOf(days);
    const moments = [0.9, 0.2, 0.55, 0.56, 0.4, 0.99].map((part) => part * days.nowMs);
    for (const atMs of moments) {
      const painter = new Painter();
      painter.apply(days.facts.filter((fact) => fact.atMs <= atMs));
      history.seek(atMs);
      expect(history.isFollowing).toBe(false);
      expect(plain(history.viewModel())).toEqual(plain(painter.paint(atMs)));
    }
    history.follow();
    expect(history.viewModel().divergedCount).toBe(0);
  });

  test("jumps from one divergence to the next, and back", () => {
    const history = historyOf(days);
    history.seek(0);
    for (const partedAtMs of days.partedAtMs) {
      expect(history.jump("divergence")).toBe(true);
      expect(history.nowMs).toBe(partedAtMs);
      expect(history.viewModel().divergedCount).toBe(1);
    }
    expect(history.jump("divergence")).toBe(false);
    expect(history.jump("divergence", -1)).toBe(true);
    expect(history.nowMs).toBe(days.partedAtMs[0]);
  });

  test("steps to the next relevant event, and back to the same view model", () => {
    const history = historyOf(days);
    history.seek(days.partedAtMs[1] ?? 0);
    history.step(1);
    const [before] = history.trail(1);
    const viewModel = plain(history.viewModel());
    history.step(1);
    expect(history.trail(2)[0]).toBe(before);
    expect(history.trail(1)[0]).not.toBe(before);
    history.step(-1);
    expect(history.trail(1)[0]).toBe(before);
    expect(plain(history.viewModel())).toEqual(viewModel);
  });

  test("plays from the past into the present, and follows it from there", () => {
    const history = historyOf(days);
    history.seek(days.nowMs - 100);
    history.play(60);
    expect(history.nowMs).toBeCloseTo(days.nowMs - 40);
    history.play(60);
    expect(history.isFollowing).toBe(true);
  });

  test("stands still while the present goes on", () => {
    const history = historyOf(days);
    history.hold();
    history.receive({ nowMs: days.nowMs + 5_000, facts: [] });
    expect(history.viewModel().nowMs).toBe(days.nowMs);
    expect(history.span[1]).toBe(days.nowMs + 5_000);
  });

  test.each([
    ["it is full", { factsMax: 10_000 }],
    ["it is old, but for the latest", { factsMin: 5_000, ageMsMax: 1_000 }],
  ])("drops only the oldest entries when %s", (_when, bounds) => {
    const history = new History(bounds);
    const rounds = Math.ceil(25_000 / days.facts.length);
    for (let round = 0; round < rounds; round++) {
      const facts = days.facts.map((fact) => ({ ...fact, atMs: fact.atMs + round * days.nowMs }));
      history.receive({ nowMs: (round + 1) * days.nowMs, facts });
    }
    const [fromMs, toMs] = history.span;
    expect(fromMs).toBeGreaterThan(days.nowMs);
    history.seek(0);
    expect(history.nowMs).toBe(fromMs);
    expect(history.viewModel().sessions.size).toBe(1);
    expect(toMs).toBe(days.nowMs * rounds);
  });
});
