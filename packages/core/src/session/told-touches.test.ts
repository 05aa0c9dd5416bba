/** Which touches go along with a commit. */
import { expect, test } from "vitest";
import { HLC_ZERO } from "../hlc.js";
import type { WriterId } from "../ids.js";
import { createEnvelope } from "./envelope.js";
import { Session } from "./session.js";
import { sessionId } from "./model/table.suite.js";
import { withUntoldTouch } from "./table.js";

test("P4: a touch that another node marked goes along with the first commit here, and with no other", () => {
  const stamp = { hlc: HLC_ZERO, writer: 1 as WriterId };
  const lives = { nowMs: 100, idleMs: 1_000, absoluteMs: 10_000 };
  const held = new Session(sessionId(1), createEnvelope({ ...lives, stamp }));
  expect(withUntoldTouch(held, { idleMs: 1_000 })).toEqual({ idleMs: 1_000, touchedAtMs: 100 });
  expect(withUntoldTouch(held, {})).toEqual({});
  held.envelope = { ...held.envelope, touchedAtMs: 150 };
  expect(withUntoldTouch(held, {})).toEqual({ touchedAtMs: 150 });
});
