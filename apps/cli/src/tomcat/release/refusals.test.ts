import { expect, test } from "vitest";
import { type CheckReport, report } from "./check.js";
import type { AppStatus } from "./probe.js";
import { refuseImpossible, refuseRisky, type Risks } from "./refusals.js";

function refusalOf(decide: () => void): string {
  try {
    decide();
    return "none";
  } catch (error) {
    return /SM_RELEASE_(\w+)/.exec(String(error))?.[1] ?? String(error);
  }
}

const page = { path: "/shop/", isNamed: true, before: { status: 200 } };
const HTTPS = { status: 302, wantsHttps: true };

test.each<[Partial<Risks>, string]>([
  [{}, "none"],
  [{ checkResult: undefined }, "REFUSED"],
  [{ checkResult: { affected: 1 } }, "REFUSED"],
  [{ page: { ...page, before: HTTPS } }, "HTTPS"],
  [{ page: { ...page, before: HTTPS, isNamed: false } }, "none"],
  [{ page: { ...page, before: { status: 500 } } }, "none"],
  [{ page: { ...page, before: undefined } }, "none"],
])("the refusal for %o is %s, and none with --force", (given, refusal) => {
  const risks = { page, checkResult: { affected: 0 }, ...given };
  expect([false, true].map((force) => refusalOf(() => refuseRisky(risks, { force })))).toEqual([
    refusal,
    "none",
  ]);
});

test.each<[Partial<AppStatus & { isWatched: boolean; hasLaterVersion: boolean }>, string, string]>([
  [{ state: "failed" }, "none", "none"],
  [{ state: "missing" }, "none", "none"],
  [{ state: "unknown", status: 404 }, "none", "none"],
  [{ state: "unknown", status: 403 }, "NO_ROUTE", "NO_ROUTE"],
  [{ state: "silent" }, "NEEDS_RESTART", "none"],
  [{ state: "starting" }, "NEEDS_RESTART", "none"],
  [{ isWatched: false }, "NEEDS_RESTART", "none"],
  [{ findings: ["unwatched"] }, "NEEDS_RESTART", "none"],
  [{ findings: ["superseded"] }, "SUPERSEDED", "SUPERSEDED"],
  [{ hasLaterVersion: true }, "SUPERSEDED", "SUPERSEDED"],
  [{ hasLaterVersion: true, findings: [] }, "none", "none"],
])("despite --force, the refusal for %j is %s, and with --restart %s", (given, ...refusals) => {
  const app = { name: "/shop", isWatched: true, hasLaterVersion: false, ...given };
  const appStatus: AppStatus = { state: "serving", reason: "", ...given };
  const refusal = (restart: boolean) =>
    refusalOf(() => refuseImpossible(app, appStatus, { restart, force: true }));
  expect([refusal(false), refusal(true)]).toEqual(refusals);
});

test.each<[Partial<CheckReport>, RegExp]>([
  [{}, /^No session would lose data/],
  [{ sessions: 9 }, /^No session of the sample/],
  [{ affected: 1 }, /^1 of 2 sessions would lose/],
  [{ localAttributes: ["account"] }, /but users lose account/],
  [{ localAttributes: ["account"], tried: 0 }, /^account: stays in one Tomcat/],
  [{ localAttributes: null }, /No sidecar could tell/],
  [
    { alreadyUnreadable: [{ attribute: "cart", sessions: 2, reason: "", remedy: "" }] },
    /^The release loses none .* Not judged: cart\.$/,
  ],
])("the check's last line for %j is %s", (given, line) => {
  const checkResult = {
    sessions: 2,
    tried: 2,
    affected: 0,
    unreadable: [],
    alreadyUnreadable: [],
    localAttributes: [],
    ...given,
  };
  expect(report({ name: "/shop", current: "shop.war" }, checkResult).split("\n").at(-1)).toMatch(
    line,
  );
});
