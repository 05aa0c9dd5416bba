/** A journal gives back its whole entries, and tells an interrupted write from damage. */
import { expect, test } from "vitest";
import { sessionId } from "../model/node.suite.js";
import { encodeEntry, readJournal } from "./journal-format.js";

const KEY = [7, 9] as const;
const SIZES = [100, 700, 1_300];

/** Three entries with one record each, and where each begins. */
function journal(): { file: Uint8Array; starts: number[]; end: number } {
  const file = new Uint8Array(4_096);
  const starts: number[] = [];
  let end = 0;
  for (const [n, size] of SIZES.entries()) {
    const record = new Uint8Array(size).fill(0xa5);
    const entry = encodeEntry([{ name: sessionId(n), record }], end, KEY);
    file.set(entry, end);
    starts.push(end);
    end += entry.length;
  }
  return { file, starts, end };
}

function read(file: Uint8Array, key: readonly [number, number] = KEY) {
  const { writes, ...rest } = readJournal(file, key);
  return { ...rest, names: writes.map(({ name }) => Number(name.slice(1))) };
}

test("a whole journal has all its writes, in order", () => {
  const { file, end } = journal();
  expect(read(file)).toEqual({ names: [0, 1, 2], length: end, isTorn: false, damagedCount: 0 });
});

test("a last entry that lacks any of its sectors is torn, and not damaged", () => {
  const { starts, end } = journal();
  const first = Math.floor(starts[2]! / 512);
  const count = Math.ceil(end / 512) - first;
  for (let lacking = 1; lacking < 2 ** count - 1; lacking++) {
    const { file } = journal();
    for (let i = 0; i < count; i++) {
      const from = Math.max(starts[2]!, (first + i) * 512);
      if (lacking & (1 << i)) file.fill(0, from, (first + i + 1) * 512);
    }
    expect(read(file)).toEqual({ names: [0, 1], length: starts[2], isTorn: true, damagedCount: 0 });
  }
});

test("a last entry that breaks off at any byte is torn", () => {
  const { starts, end } = journal();
  for (let at = starts[2]! + 9; at < end; at++) {
    const { file } = journal();
    expect(read(file.fill(0, at))).toMatchObject({ names: [0, 1], isTorn: true, damagedCount: 0 });
  }
});

test("a flipped bit anywhere is damage, and costs only its own entry", () => {
  const { starts, end } = journal();
  for (let at = 0; at < end; at++) {
    const { file } = journal();
    file[at]! ^= 1 << (at % 8);
    const hit = starts.findLastIndex((start) => start <= at);
    const names = [0, 1, 2].toSpliced(hit, 1);
    expect(read(file), `at ${at}`).toMatchObject({ names, isTorn: false, damagedCount: 1 });
  }
});

test("zeros before a later entry are damage, because that entry's write had to wait", () => {
  const { file } = journal();
  expect(read(file.fill(0, 512, 600))).toMatchObject({ names: [0, 2], damagedCount: 1 });
});

test("a file that is cut short, empty or of another cluster is damaged", () => {
  const { file, starts, end } = journal();
  for (const length of [0, 5, starts[1]!, starts[2]! + 4, end - 1, end]) {
    expect(read(file.slice(0, length))).toMatchObject({ isTorn: false, damagedCount: 1 });
  }
  expect(read(file, [1, 2])).toMatchObject({ names: [], damagedCount: 1 });
});

test("zeros in the first entry, or in one that other bytes follow, are damage", () => {
  const { file, starts } = journal();
  expect(read(journal().file.fill(0, 50))).toMatchObject({ isTorn: false, damagedCount: 1 });
  file.fill(0, starts[2]! - 20, starts[2]! + 20);
  expect(read(file)).toMatchObject({ names: [0], isTorn: false, damagedCount: 1 });
});

test("an entry that lacks a sector is damage if a later write had begun", () => {
  const { file, end } = journal();
  file.fill(0, 1_024, 1_536).fill(1, end, end + 20);
  expect(read(file)).toMatchObject({ names: [0, 1], isTorn: false, damagedCount: 1 });
});

test("an entry whose write has no name is damage", () => {
  const { file, end } = journal();
  file.set(encodeEntry([{ name: 7 as never, record: undefined }], end, KEY), end);
  expect(read(file)).toMatchObject({ names: [0, 1, 2], damagedCount: 1 });
});
