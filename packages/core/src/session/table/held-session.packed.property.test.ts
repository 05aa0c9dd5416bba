/** Merging a full copy gives the same document whether the session is packed or not. */
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import type { StateItem } from "../../messages.js";
import { sessionId } from "../../model/node.suite.js";
import { SessionDigester } from "./digests.js";
import { createEnvelope } from "../life/envelope.js";
import { Mesh, stepsArbitrary } from "../model/mesh.suite.js";
import { type ActionName, ACTIONS } from "../model/requests.suite.js";
import { NO_STAMP } from "../life/named-fields.js";
import type { SessionDocument } from "../document/document.js";
import { HeldSession } from "./held-session.js";

const envelope = createEnvelope({ nowMs: 0, idleMs: 1, absoluteMs: 1, stamp: NO_STAMP });
const digester = new SessionDigester([7, 9]);

function copyOf(document: SessionDocument): StateItem {
  const { hlcMax } = document;
  return { kind: "state", session: sessionId(0), envelope, hlcMax, update: document.encode() };
}

function packed(copy: StateItem): HeldSession {
  const session = new HeldSession(copy.session, envelope, digester);
  session.applyState(copy);
  return session;
}

test(
  "both agree, and a copy that is only later or earlier opens nothing",
  { tags: "unsampled" },
  () => {
    const counts = { known: 0, applied: 0, opened: 0 };
    const steps = stepsArbitrary(Object.keys(ACTIONS) as ActionName[], 60);
    const property = fc.property(
      steps,
      fc.nat(1),
      fc.infiniteStream(fc.nat()),
      (all, max, dice) => {
        const mesh = new Mesh(3, true);
        mesh.removalsMax = max;
        const copies: StateItem[] = [];
        const draw = (): StateItem => copies[dice.next().value % copies.length]!;
        for (const step of all) {
          mesh.step(step);
          if (step.do !== "commit" && step.do !== "exchange") continue;
          copies.push(copyOf(mesh.replicas[step.who % 3]!.document));
          const [own, theirs] = [draw(), draw()];
          const [cold, hot] = [packed(own), packed(own).open()];
          const open = vi.spyOn(cold, "open");
          const { verdict } = cold.applyState(theirs);
          counts[open.mock.calls.length > 0 ? "opened" : (verdict as "known" | "applied")] += 1;
          expect(verdict).toBe(hot.applyState(theirs).verdict);
          expect([cold.stateVector, cold.hlcMax]).toEqual([hot.stateVector, hot.hlcMax]);
          expect(cold.open().encode().join()).toBe(hot.encode().join());
        }
      },
    );
    fc.assert(property, { numRuns: 300 });
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(10);
  },
);
