/** A clock that is wrong by days ends no login that came after the user's cutoff. */
import { expect, test } from "vitest";
import { DEFAULT_LIMITS } from "./config.js";
import type { SessionId } from "./ids.js";
import { fieldsOfLogin, Revocations, type RevokedSessions, type UserName } from "./revocations.js";

const ADA = "adaAdaAdaAdaAdaAdaAdaA" as UserName;
const SESSION = "sessionSessionSessionA" as SessionId;
const DAY_MS = 86_400_000;

test.each([
  { when: "falls behind after the login", cutoffDay: 5, loginDay: 10, day: 8 },
  { when: "was ahead at the login", cutoffDay: 5, loginDay: 12, day: 10 },
  { when: "was ahead at the cutoff", cutoffDay: 12, loginDay: 10, day: 10 },
])("P13: a later login lives if the clock $when", ({ cutoffDay, loginDay, day }) => {
  let wallMs = loginDay * DAY_MS;
  const parts = { limits: DEFAULT_LIMITS, wallMs: () => wallMs, cutoffIdOf: () => SESSION };
  const revocations = new Revocations(parts);
  revocations.index.raise({ user: ADA, atMs: cutoffDay * DAY_MS });
  const fields = fieldsOfLogin(revocations.loginNow(ADA));
  const destroyed: SessionId[] = [];
  const replica = {
    get: () => ({ status: "held", fields }),
    destroy: (session: SessionId) => destroyed.push(session),
  } as unknown as RevokedSessions;
  wallMs = day * DAY_MS;
  revocations.changed(replica, SESSION);
  expect(revocations.index.sessionsOf(ADA)).toHaveLength(1);
  expect(destroyed).toEqual([]);
});

test("P13: a login's cutoffs are looked for under each name, up to the day of a fast clock", () => {
  const revocations = new Revocations({
    limits: DEFAULT_LIMITS,
    wallMs: () => 10 * DAY_MS - 1,
    cutoffIdOf: (user, day) => `${user.slice(0, 3)}${day}` as SessionId,
  });
  const login = { user: ADA, aliases: ["sid" as UserName], sinceMs: 8 * DAY_MS };
  const holders = [...revocations.holdersOf(login, 30 * DAY_MS)];
  expect(holders.join(" ")).toBe("ada8 sid8 ada9 sid9 ada10 sid10");
});
