/** Compares the index of sessions by user with a plain list. */
import type { SessionId } from "./index.js";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { UserIndex, type UserName } from "./revocations.js";

const session = fc.constantFrom("s1", "s2", "s3", "s4") as fc.Arbitrary<SessionId>;
const user = fc.constantFrom("ada", "bob") as fc.Arbitrary<UserName>;
const ADA = "ada" as UserName;
const HOLDER = "holder" as SessionId;

describe("sessions", () => {
  test("each user has exactly their own sessions after any logins, logouts and ends", () => {
    const login = fc.record({ user, sinceMs: fc.nat(9) });
    const step = fc.tuple(session, fc.option(login, { nil: undefined }), fc.boolean());
    fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const index = new UserIndex();
        const model = new Map<SessionId, { user: UserName; sinceMs: number }>();
        for (const [id, login, isForgotten] of steps) {
          if (isForgotten) index.forget(id);
          else index.place(id, login);
          if (isForgotten || login === undefined) model.delete(id);
          else model.set(id, login);
        }
        for (const name of ["ada", "bob"] as UserName[]) {
          const expected = [...model].filter(([, login]) => login.user === name);
          expect(new Map(index.sessionsOf(name))).toEqual(new Map(expected));
        }
      }),
    );
  });
});

describe("cutoffs", () => {
  test("M11: merge to their maximum, in any order and with repetitions", () => {
    fc.assert(
      fc.property(fc.array(fc.nat(9), { minLength: 1 }), (times) => {
        const index = new UserIndex();
        for (const atMs of times) index.raise({ user: ADA, atMs });
        expect(index.cutoffOf(ADA)).toBe(Math.max(...times));
        expect(index.raise({ user: ADA, atMs: Math.max(...times) })).toBe(false);
      }),
    );
  });

  test("end a login made at the cutoff, but not a later one or another user's", () => {
    const index = new UserIndex();
    index.raise({ user: ADA, atMs: 5 });
    const isOver = [4, 5, 6].map((sinceMs) => index.isCutOff({ user: ADA, sinceMs }));
    expect(isOver).toEqual([true, true, false]);
    expect(index.isCutOff({ user: "bob" as UserName, sinceMs: 1 })).toBe(false);
  });

  test("are forgotten with their own record, not with the record of an earlier cutoff", () => {
    const index = new UserIndex();
    const earlier = "earlier" as SessionId;
    for (const [id, atMs] of [
      [earlier, 5],
      [HOLDER, 7],
    ] as const) {
      index.hold(id, { user: ADA, atMs });
      index.raise({ user: ADA, atMs });
    }
    index.forget(earlier);
    expect(index.cutoffOf(ADA)).toBe(7);
    expect(index.isHolder(earlier)).toBe(false);
    index.forget(HOLDER);
    expect(index.cutoffOf(ADA)).toBeUndefined();
    expect(index.cutoffCount).toBe(0);
  });
});
