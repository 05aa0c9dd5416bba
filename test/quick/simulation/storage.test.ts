/**
 * P10: with disks, a power cut to the whole cluster loses nothing that was acknowledged as durable,
 * and an old disk undoes nothing that running nodes know.
 */
import { sealRecord, type SessionId, type VersionVector } from "@session-mesh/core";
import { scenario, type Scenario, sessionIdOf } from "@session-mesh/sim";
import { describe, expect, test } from "vitest";

const NAMES = ["n1", "n2", "n3"];

/** The power of every machine is cut at once; later it is back. */
function powerCut(script: Scenario, names = NAMES): Scenario {
  for (const name of names) script.crash(name, { silent: true });
  script.run("1s");
  for (const name of names) script.restart(name);
  return script.run("3s");
}

describe("P10: all nodes lose power at once", () => {
  test("acknowledged writes are available on every node immediately after restart", () => {
    const script = scenario({ nodes: 3, disks: {} });
    for (let i = 0; i < 20; i++) {
      script.write("n1", `s${i}`, { user: "ada", n: i });
      expect(script.acks("n1", 2)).toMatchObject({ acks: 2, degraded: false });
    }
    for (const name of NAMES) script.crash(name, { silent: true });
    script.run("1s");
    for (const name of NAMES) {
      script.restart(name);
      for (let i = 0; i < 20; i++) script.expect(name, `s${i}`, { user: "ada", n: i });
    }
  });

  test("a write that one peer acknowledged survives on the two that have it", () => {
    const script = scenario({ nodes: 3, disks: {} }).write("n1", "s", { cart: "book" });
    expect(script.acks("n1", 1)).toMatchObject({ degraded: false });
    powerCut(script).settle().expectEverywhere("s", { cart: "book" });
  });

  test("a standalone node keeps the writes that only it acknowledged", () => {
    const script = scenario({ nodes: 1, disks: {} }).write("n1", "s", { cart: "book" });
    expect(script.acks("n1", 1)).toMatchObject({ acks: 0, degraded: true });
    powerCut(script, ["n1"]).expectEverywhere("s", { cart: "book" });
  });

  test("all sessions are lost when nodes have no disk", () => {
    const script = scenario({ nodes: 3 }).write("n1", "s", { cart: "book" });
    script.acks("n1", 2);
    powerCut(script).expectEverywhere("s", "absent");
  });
});

describe("a disk that is slow, full or broken", () => {
  test("P1: a write is served with a timely degraded acknowledgement when disks are full", () => {
    const script = scenario({ nodes: 3, disks: {} });
    for (const name of NAMES) script.cluster.diskOf(name)!.problem = "no space left on device";
    script.write("n1", "s", { cart: "book" });
    expect(script.acks("n1", 1)).toMatchObject({ acks: 0, degraded: true });
    script.run("1s").expectEverywhere("s", { cart: "book" });
    expect(script.events.some(({ event }) => event.type === "persist-failed")).toBe(true);
    expect(script.status("n1").storage).toMatchObject({ isFailing: true, waiting: 1 });
    for (const name of NAMES) script.cluster.diskOf(name)!.problem = undefined;
    script.run("2s").touch("n1", "s");
    expect(script.status("n1").storage).toMatchObject({ isFailing: false, waiting: 0 });
    powerCut(script).expectEverywhere("s", { cart: "book" });
  });
});

test("P8: a node with a failing disk keeps receiving changes beyond the push window", () => {
  const limits = { pushWindowBytesMax: 1_000, pushBatchBytesMax: 500, auditIntervalMs: 600_000 };
  const script = scenario({ nodes: 2, disks: {}, limits });
  script.cluster.diskOf("n2")!.problem = "no space left on device";
  script.write("n1", "first", { n: 0 }).run("2s");
  for (let i = 0; i < 100; i++) script.write("n1", `s${i}`, { n: i }).run("5ms");
  script.run("3s").expect("n2", "s99", { n: 99 });
  expect(script.acks("n1", 1)).toMatchObject({ acks: 0, degraded: true });
  script.cluster.diskOf("n2")!.problem = undefined;
  script.run("2s").write("n1", "s99", { n: 100 });
  expect(script.acks("n1", 1)).toMatchObject({ acks: 1, degraded: false });
  powerCut(script, ["n2"]).expect("n2", "s99", { n: 100 });
});

describe("damaged and outdated disks", () => {
  test("records that are torn are left out and counted, and come back from the others", () => {
    const script = scenario({ nodes: 3, disks: { hasNoJournal: true } });
    for (let i = 0; i < 50; i++) script.write("n2", `s${i}`, { n: i });
    script.run("2s").crash("n1");
    expect(script.cluster.diskOf("n1")!.tear(0.5)).toBeGreaterThan(5);
    script.run("1s").restart("n1").run("1s");
    const restored = script.events.find(({ event }) => event.type === "restored");
    const torn = script.cluster.diskOf("n1")!.counts.torn;
    // The record of the members may be among the torn ones.
    const sessions = expect.toBeOneOf([50 - torn, 51 - torn]);
    expect(restored?.event).toMatchObject({ sessions, damaged: torn });
    script.settle();
    for (let i = 0; i < 50; i++) script.expect("n1", `s${i}`, { n: i });
  });

  test("a damaged journal is reported, and its sessions come back from the others", () => {
    const script = scenario({ nodes: 3, disks: {} });
    for (let i = 0; i < 100; i++) script.write("n2", `s${i % 50}`, { n: i }).run("20ms");
    script.run("2s").crash("n1");
    expect(script.cluster.diskOf("n1")!.tear(0.2)).toBeGreaterThan(1);
    script.run("1s").restart("n1").run("1s");
    const restored = script.events.find(({ event }) => event.type === "restored")!.event;
    expect(restored).toSatisfy(({ sessions, damaged }) => sessions > 30 && damaged > 1);
    script.settle();
    for (let i = 50; i < 100; i++) script.expect("n1", `s${i % 50}`, { n: i });
  });

  test("P4: a session whose tombstone was dropped stays dead because it has expired", () => {
    const limits = { absoluteMs: 20_000, idleMs: 20_000, clockMarginMs: 1_000 };
    const script = scenario({ nodes: 3, disks: {}, limits }).write("n1", "s", { user: "ada" });
    const old = script.run("1s").cluster.diskOf("n1")!.image();
    script.destroy("n2", "s").run("1s").crash("n1").run("60s");
    expect(script.status("n2").sessions.tombstones).toBe(0);
    script.cluster.diskOf("n1")!.replace(old);
    script.restart("n1").expect("n1", "s", "expired").run("20s");
    script.expectEverywhere("s", "absent");
    script.crash("n1").cluster.diskOf("n1")!.checkpoint([1, 2]);
    // That of the members.
    expect(script.cluster.diskOf("n1")!.recordCount).toBe(1);
  });

  test("P8: an old disk from before a partition is brought up to date, and takes nothing back", () => {
    const script = scenario({ nodes: 3, disks: {} });
    script.write("n1", "s", { a: 1, b: 1 }).run("1s");
    const old = script.cluster.diskOf("n1")!.image();
    script.write("n1", "s", { a: 2 }).run("1s").crash("n1");
    script.partition(["n1"], ["n2", "n3"]).cluster.diskOf("n1")!.replace(old);
    script.restart("n1").run("1s").expect("n1", "s", { a: 1, b: 1 });
    script.write("n1", "s", { c: 3 }).write("n2", "s", { b: 2 }).run("5s");
    script.heal().settle().expectEverywhere("s", { a: 2, b: 2, c: 3 });
  });

  test("M8, M11: each increment counts once after a restart from an old disk", () => {
    const script = scenario({ nodes: 2, disks: {} });
    script.increment("n1", "s", "views", 5).run("1s");
    const old = script.cluster.diskOf("n1")!.image();
    script.increment("n1", "s", "views", 2).increment("n2", "s", "views", 3).run("1s").crash("n1");
    script.cluster.diskOf("n1")!.replace(old);
    script.restart("n1").increment("n1", "s", "views", 1).settle();
    script.expectEverywhere("s", { views: 11 });
  });

  test("a disk that was put into another machine serves there, and no writer is used twice", () => {
    const script = scenario({ nodes: 2, disks: {} }).write("n1", "s", { user: "ada" }).run("1s");
    const image = script.cluster.diskOf("n1")!.image();
    script.crash("n1").crash("n2").cluster.diskOf("n2")!.replace(image);
    script.run("1s").restart("n2").expect("n2", "s", { user: "ada" });
    script.write("n2", "s", { at: "n2" }).restart("n1").write("n1", "s", { also: "n1" }).settle();
    script.expectEverywhere("s", { user: "ada", at: "n2", also: "n1" });
    const writers = script.events.flatMap(({ event }) =>
      event.type === "started" ? [event.writer] : [],
    );
    expect(new Set(writers).size).toBe(writers.length);
  });
});

test("P5: readers get a version cookie for writes restored from disk", () => {
  const script = scenario({ nodes: 2, disks: {} }).partition(["n1"], ["n2"]);
  script.write("n1", "s", { user: "ada" }).run("1s").crash("n1").run("1s").restart("n1").heal();
  const isLinked = (): boolean => script.status("n1").members.some((member) => member.isLinked);
  while (!isLinked()) script.run("1ms");
  const read = script.read("n1", "s");
  const revisions = read.status === "found" ? read.revisions : [];
  const unshared = (): VersionVector => {
    const { replica } = script.cluster.runOn("n1")!;
    return replica.unshared(sessionIdOf("s"), revisions).revisions;
  };
  expect(revisions.length).toBe(2);
  expect(unshared()).toEqual(revisions);
  script.run("90s");
  expect(unshared()).toEqual([]);
});

test("records from a newer version are preserved and reported", () => {
  const script = scenario({ nodes: 1, disks: {} }).write("n1", "s", { user: "ada" }).run("1s");
  const disk = script.cluster.diskOf("n1")!;
  script.crash("n1");
  disk.checkpoint([1, 2]);
  const [[session, record]] = [...disk.image()].filter(([name]) => name === sessionIdOf("s")) as [
    [SessionId, Uint8Array],
  ];
  const newer = sealRecord(record.subarray(9), { version: 2, key: [1, 2] });
  disk.replace(new Map([[session, newer]]));
  script.restart("n1").run("10s").expect("n1", "s", "absent");
  expect(script.events.find(({ event }) => event.type === "restored")?.event).toMatchObject({
    newer: 1,
    damaged: 0,
    sessions: 0,
  });
  expect(disk.recordCount).toBe(1);
});
