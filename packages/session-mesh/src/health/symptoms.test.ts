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
