/** What a write may add to a session, and how early a far larger value is refused. */
import { describe, expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import type { Live } from "../model/table.suite.js";
import { diff } from "./diff.js";
import { SessionDocument } from "./document.js";
import { atomic, type DiffLimits } from "./values.js";

const UNLIMITED = { bytesMax: 1e9 };
const numbers = (length: number): number[] => Array.from({ length }, (_, n) => n);

/** A session with this value, as merging may have made it, and a function that changes it. */
function sessionWith(first: object, limits: DiffLimits) {
  const document = SessionDocument.create();
  const write = (change: (live: Live) => unknown, within = limits): void => {
    const { value, base } = document.read();
    change(value);
    const stamp = { hlc: (document.hlcMax + 1) as Hlc, writer: 5 as WriterId };
    document.commit(diff(base, value, within), stamp, 1);
  };
  write((live) => Object.assign(live, first), UNLIMITED);
  return write;
}

describe("the limit on entries", () => {
  const LIMITS = { bytesMax: 1e6, entriesMax: 10 };

  test("accepts the last entry, refuses the next, and names the attribute that grew most", () => {
    const write = sessionWith({ user: { id: 1 }, list: numbers(6) }, LIMITS);
    write((live) => live.list.push(6));
    expect(() => write((live) => Object.assign(live, { a: 1, b: { c: 1 } }))).toThrow(
      /session\.b: The session would have 13 attributes and list elements, and the limit is 10/,
    );
    write((live) => delete live.user && (live.b = { c: 1 }));
  });

  test("lets a session that is already wider be changed and shrunk, but not widened", () => {
    const write = sessionWith({ list: numbers(50), n: 1 }, LIMITS);
    write((live) => (live.n = "a longer value"));
    write((live) => (live.list = numbers(50).map(String)));
    write((live) => live.list.pop());
    expect(() => write((live) => live.list.push(1))).toThrow("SM_SESSION_TOO_WIDE");
  });

  test("counts an atomic value once, also when it is changed or assigned without the mark", () => {
    const write = sessionWith({}, LIMITS);
    write((live) => Object.assign(live, { rows: atomic(numbers(50)), in: [atomic(numbers(50))] }));
    write((live) => live.rows.push(1) && live.in[0].push(1));
    write((live) => (live.rows = numbers(60)));
    expect(() => write((live) => (live.copy = [...live.rows]))).toThrow("SM_SESSION_TOO_WIDE");
  });

  test("counts entries beneath a long name several times, since each stores that name", () => {
    const write = sessionWith({}, LIMITS);
    expect(() => write((live) => (live["x".repeat(300)] = numbers(3)))).toThrow("would have 12");
  });
});

describe("a value far above the size limit", () => {
  const LIMITS = { bytesMax: 1_000 };
  const shared = numbers(60).reduce((part: object) => ({ a: part, b: part }), {});

  test.each([
    ["a sparse list", Object.assign([], { 4_000_000_000: 1 })],
    ["a sparse atomic list", atomic(Object.assign([], { 4_000_000_000: 1 }))],
    ["an object that holds its parts many times", shared],
    ["one text many times", Array(100_000).fill("x".repeat(1e6))],
    ["the same bytes many times", Array(100_000).fill(new Uint8Array(1e6))],
  ])("is refused before it is copied: %s", (_name, value) => {
    expect(() => sessionWith({}, LIMITS)((live) => (live.cart = value))).toThrow(
      /session\.cart: The session would grow to at least \d+ bytes, and the limit is 1000/,
    );
  });

  test("can still be changed and shrunk if merging has put it there", () => {
    const write = sessionWith({ list: Array(10).fill("x".repeat(100_000)) }, LIMITS);
    write((live) => (live.list[0] = "y".repeat(100_000)));
    write((live) => live.list.pop());
    expect(() => write((live) => live.list.push("z"))).toThrow("SM_SESSION_TOO_LARGE");
  });
});
