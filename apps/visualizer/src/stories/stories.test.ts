import { expect, test } from "vitest";
import type { Fact } from "../model/fact.js";
import { Simulation } from "../simulation/simulation.js";
import type { CopyLook } from "../sources/source.js";
import { KINDS } from "./partitions.js";
import { CLOCKS, DEATH, DEPLOY } from "./servers.js";
import { STORIES } from "./stories.js";
import { planOf, type Story } from "./story.js";

/** A comfortable reading speed. */
const READ_CHARACTERS_PER_S = 32;

/** Each node's copy of a story's session at these moments, and all facts. */
function played(story: Story, ...momentsMs: readonly number[]): [unknown[][], readonly Fact[]] {
  const simulation = new Simulation(planOf(story));
  const seen = [...momentsMs, story.endsAtMs].map((atMs) => {
    simulation.runUntil(atMs);
    const copies = story.session === undefined ? [] : simulation.look(story.session);
    return copies.map(({ status, value }: CopyLook) => value ?? status);
  });
  return [seen, simulation.takeBatch().facts];
}

test("each story is told in under a minute, and leaves time to read it", () => {
  expect(STORIES.map(({ id }) => id)).toHaveLength(4);
  for (const { title, steps, endsAtMs } of STORIES) {
    expect(endsAtMs, title).toBeLessThan(60_000);
    const said = steps.filter(({ says, shows }) => says ?? shows);
    for (const [i, { atMs, says = "" }] of said.entries()) {
      const standsMs = (said[i + 1]?.atMs ?? endsAtMs) - atMs;
      const readMs = (says.length / READ_CHARACTERS_PER_S) * 1_000;
      expect(standsMs, `${title}: ${says}`).toBeGreaterThanOrEqual(readMs);
    }
    expect(steps.map(({ atMs }) => atMs)).toEqual(
      steps.map(({ atMs }) => atMs).sort((a, b) => a - b),
    );
  }
});

test("every node shows the later of two values of different kinds (M12)", () => {
  const [[apart, end], facts] = played(KINDS, 19_000);
  const text = { user: "edsger", delivery: "pick up" };
  const place = { user: "edsger", delivery: { city: "Nuenen", street: "Plantaanstraat 5" } };
  expect(apart).toEqual([text, place]);
  expect(end).toEqual([place, place]);
  const laws = facts.flatMap((fact) =>
    fact.type === "event" && fact.event.type === "merged" ? [fact.event.law] : [],
  );
  expect(new Set(laws)).toEqual(new Set(["M12"]));
});

test("an order outlives the server that took it (P1)", () => {
  const [[answered, dead, moved, end], facts] = played(DEATH, 14_199, 14_200, 23_600);
  const [before, ordered] = [[], ["lamp"]].map((orders) => ({ user: "radia", orders }));
  expect(answered).toEqual([ordered, ordered, before, before]);
  expect(dead).toEqual(["unreachable", ordered, before, before]);
  expect(moved?.[2]).toEqual({ ...ordered, page: "/orders" });
  expect(end).toEqual(Array(4).fill({ ...ordered, page: "/orders" }));
  const last = facts.findLast(
    (fact) => fact.type === "event" && fact.event.type === "acks-settled" && fact.node === "n1",
  );
  expect(last).toMatchObject({ node: "n1", event: { got: 1, degraded: false } });
  expect(last?.atMs).toBeLessThan(14_200);
});

test("a write supersedes the value it has read, even from a clock that runs ahead (M2)", () => {
  const [[dark, end]] = played(CLOCKS, 12_000);
  const [chosen, changed] = ["dark", "light"].map((theme) => ({ user: "leslie", theme }));
  expect(dark).toEqual([chosen, chosen, chosen]);
  expect(end).toEqual([changed, changed, changed]);
});

test("a rolling deploy replaces every server, and every drain is confirmed (P7)", () => {
  const simulation = new Simulation(planOf(DEPLOY));
  simulation.runUntil(DEPLOY.endsAtMs);
  const { facts } = simulation.takeBatch();
  const started = facts.flatMap((fact) => (fact.type === "node-started" ? [fact.node] : []));
  expect(started).toEqual(["n1", "n2", "n3", "n4", "n1", "n2", "n3", "n4"]);
  const drained = facts.flatMap((fact) =>
    fact.type === "event" && fact.event.type === "drain-finished" ? [fact.event] : [],
  );
  expect(drained).toHaveLength(4);
  for (const drain of drained) expect(drain).toMatchObject({ confirmed: true, soleHeldCount: 0 });
  const cart = ["tea", "figs", "rice", "honey", "plums"];
  expect(simulation.look("ada")[0]?.value).toEqual({ user: "ada", cart });
  const committed = facts.flatMap((fact) =>
    fact.type === "event" && fact.event.type === "session-created" ? [fact.event.session] : [],
  );
  const sessions = new Set(committed);
  expect(sessions.size).toBeGreaterThanOrEqual(24);
  for (const session of sessions) {
    const copies = simulation.look(session).map(({ node: _node, ...copy }) => copy);
    expect(copies).toEqual(copies.map(() => copies[0]));
  }
});
