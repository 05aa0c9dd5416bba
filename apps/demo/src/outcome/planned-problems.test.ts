import { expect, test } from "vitest";
import { withoutAdvice } from "./planned-problems.js";

const PROBLEM = "[session-mesh] app-1: app-1 has not reached app-3 for 3.5 s.";
const LINE = `${PROBLEM} If it is gone for good, run \`session-mesh forget app-3\`. (SM_NODE_DOWN)`;
const PARTITION = { step: "Partition", sentence: "" } as const;

test("a warning about the planned partition names the demo instead of a remedy", () => {
  expect(withoutAdvice(LINE, PARTITION)).toBe(`${PROBLEM} The demo has caused this on purpose.`);
});

test("a problem that the storyline has not caused keeps its remedy", () => {
  const other = LINE.replace("SM_NODE_DOWN", "SM_CLOCK_OFF");
  expect(withoutAdvice(other, PARTITION)).toBe(other);
  expect(withoutAdvice(LINE, { step: "Warm-up", sentence: "" })).toBe(LINE);
  expect(withoutAdvice(LINE, { ...PARTITION, end: { verdicts: [], staysUp: true } })).toBe(LINE);
  expect(withoutAdvice(LINE, undefined)).toBe(LINE);
});
