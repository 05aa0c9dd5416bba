/** P13: listing and ending a user's logins on one replica. */
import { expect, test } from "vitest";
import { DEFAULT_LIMITS } from "./config.js";
import { sessionId, TestNode } from "./model/node.suite.js";
import { cutoffIn, fieldsOfLogin, Revocations, type UserName } from "./revocations.js";

const ADA = "adaAdaAdaAdaAdaAdaAdaA" as UserName;
const [HOLDER, SALTED_HOLDER] = [sessionId(8), sessionId(9)];

/** The user has logged in to the sessions 1, 2 and 3, in that order. */
function start() {
  const { replica, wallMs } = new TestNode();
  const revocations = new Revocations({
    limits: DEFAULT_LIMITS,
    wallMs,
    cutoffIdOf: (_user, _day, salt) => (salt === undefined ? HOLDER : SALTED_HOLDER),
  });
  for (const n of [1, 2, 3]) {
    const fields = fieldsOfLogin({ user: ADA, sinceMs: n });
    replica.commit(sessionId(n), { operations: [], fields, birth: {} });
    revocations.changed(replica, sessionId(n));
  }
  return { replica, revocations };
}

test("a bounded list has the latest logins that have not ended", () => {
  const { replica, revocations } = start();
  replica.destroy(sessionId(3));
  expect(revocations.loginOf(replica, sessionId(3))).toBeUndefined();
  expect(revocations.loginsOf(replica, ADA, 1)).toMatchObject([{ session: sessionId(2) }]);
});

test("P13: a cutoff is stored although the session for it was destroyed", () => {
  const { replica, revocations } = start();
  replica.destroy(HOLDER);
  const { cutoffMs } = revocations.revoke(replica, ADA);
  const { fields } = replica.describe(SALTED_HOLDER)!;
  expect(cutoffIn(fields, Infinity)).toEqual({ user: ADA, atMs: cutoffMs });
});
