/** Whether users see what they have seen before. */
import { describe, expect, test } from "vitest";
import type { SessionId, WriterId } from "../ids.js";
import type { VersionVector } from "../messages.js";
import { TestNode } from "../model/node.suite.js";
import { UnreachedRevisions } from "./freshness.js";
import { answer, arrive, B, copyAt, S, trio } from "../model/trio.suite.js";

describe("P5: a wait for revisions", () => {
  const wait = (node: TestNode, rev: number) =>
    node.wait((ticket) => node.replica.awaitRevisions(ticket, S, { revisions: [B, rev] }));

  test("ends when they arrive by any message", () => {
    const node = trio();
    const outcome = wait(node, 2);
    arrive(node, 1);
    expect(outcome()).toBeUndefined();
    arrive(node, 2);
    expect(outcome()).toMatchObject({ status: "fresh", missing: [], lost: [] });
  });

  test("ends as stale when linked peers lack them and the others are down", () => {
    const node = trio();
    node.lose("b");
    node.pass(3_500);
    const outcome = wait(node, 2);
    answer(node, "c");
    expect(outcome()).toMatchObject({ status: "stale", missing: [B, 2], lost: [] });
  });

  test("lasts while a suspect may return, and asks it then", () => {
    const node = trio();
    node.lose("b");
    const outcome = wait(node, 2);
    answer(node, "c");
    answer(node.meet("b"), "b", copyAt(2));
    expect(outcome()).toMatchObject({ status: "fresh" });
  });

  test("asks again only the peers that have answered, until its deadline", () => {
    const node = trio();
    const outcome = wait(node, 2);
    answer(node, "c");
    node.pass(149);
    expect([node.take("b", "pull").length, node.take("c", "pull").length, outcome()]).toEqual([
      1,
      1,
      undefined,
    ]);
    node.pass(1);
    expect(outcome()).toMatchObject({ status: "stale" });
  });

  test("is not repeated for revisions that every member lacks", () => {
    const node = trio();
    const first = wait(node, 2);
    for (const peer of "bc") answer(node, peer);
    expect([first(), wait(node, 2)()]).toMatchObject([
      { lost: [B, 2] },
      { status: "fresh", lost: [B, 2] },
    ]);
  });

  test("shares a running pull only with waits that want no more", () => {
    const node = trio();
    const pulls = [2, 1, 3].map((rev) => {
      wait(node, rev);
      return node.take("b", "pull").length;
    });
    expect(pulls).toEqual([1, 0, 1]);
  });

  test("ends as stale at once beyond tokenWaitersMax", () => {
    const node = trio({ tokenWaitersMax: 1 });
    expect([wait(node, 2)(), wait(node, 2)()]).toMatchObject([
      undefined,
      { status: "stale", missing: [B, 2] },
    ]);
  });
});

describe("unreached revisions", () => {
  const SESSION = "s" as SessionId;
  const WRITER = 7 as WriterId;
  const upTo = (rev: number): VersionVector => [WRITER, rev];

  test("P5: a lost revision does not mark its writer's later revisions as lost", () => {
    const unreached = new UnreachedRevisions(10);
    unreached.add(SESSION, upTo(3), { isLost: true });
    unreached.add(SESSION, upTo(5), { isLost: false });
    expect(unreached.split(SESSION, upTo(5))).toEqual({ lost: [], wanted: upTo(5) });
    expect(unreached.split(SESSION, upTo(3))).toEqual({ lost: upTo(3), wanted: [] });
    expect(unreached.wasWaitedFor(SESSION, upTo(5))).toBe(true);
  });

  test("P5: a lost revision stays lost after later waits", () => {
    const unreached = new UnreachedRevisions(10);
    unreached.add(SESSION, upTo(5), { isLost: true });
    unreached.add(SESSION, upTo(4), { isLost: true });
    expect(unreached.split(SESSION, upTo(5))).toEqual({ lost: upTo(5), wanted: [] });
  });

  test("a revision that timed out is awaited again when a link comes up", () => {
    const unreached = new UnreachedRevisions(10);
    unreached.add(SESSION, upTo(5), { isLost: false });
    expect(unreached.wasWaitedFor(SESSION, upTo(5))).toBe(true);
    expect(unreached.wasWaitedFor(SESSION, upTo(6))).toBe(false);
    unreached.peerUp();
    expect(unreached.wasWaitedFor(SESSION, upTo(5))).toBe(false);
  });

  test("the oldest is forgotten first", () => {
    const unreached = new UnreachedRevisions(1);
    unreached.add(SESSION, upTo(5), { isLost: true });
    unreached.add("t" as SessionId, upTo(1), { isLost: true });
    expect(unreached.split(SESSION, upTo(5)).lost).toEqual([]);
    expect(unreached.split("t" as SessionId, upTo(1)).lost).toEqual(upTo(1));
  });
});
