import type { EventBody } from "@session-mesh/core";
import { expect, test } from "vitest";
import { Symptoms } from "./symptoms.js";

test("a refused caller is a problem only if it keeps calling", () => {
  let nowMs = 0;
  const symptoms = new Symptoms(() => nowMs);
  const refusal = { address: "10.0.0.5:40000", code: "proof", detail: "", byPeer: false } as const;
  symptoms.hear({ type: "peer-refused", ...refusal });
  nowMs = 3_000;
  expect(symptoms.refusals([])).toEqual([]);
  symptoms.hear({ type: "peer-refused", ...refusal });
  expect(symptoms.refusals([])).toMatchObject([{ address: "10.0.0.5" }]);
});

test.each([
  { degraded: false, seconds: 30, alarms: 0 },
  { degraded: true, seconds: 9, alarms: 0 },
  { degraded: true, seconds: 10, alarms: 1 },
])("only degraded writes that go on are a problem: %j", ({ degraded, seconds, alarms }) => {
  let nowMs = 0;
  const symptoms = new Symptoms(() => nowMs);
  for (; nowMs <= seconds * 1_000; nowMs += 1_000) {
    symptoms.hear({ type: "acks-settled", degraded } as EventBody);
  }
  expect(symptoms.current()).toHaveLength(alarms);
  nowMs += 15_000;
  expect(symptoms.current()).toEqual([]);
});
