import { expect, test } from "vitest";
import { awaitRecovery, type AppObservation } from "./recovery.js";
import type { AppStatus } from "./probe.js";

const START_MS = 30_000;

const seen = (state: AppStatus["state"], status?: number, page?: number): AppObservation => ({
  appStatus: { state, status, reason: state },
  isMapped: page !== undefined,
  path: "/shop/",
  answer: page === undefined ? undefined : { status: page },
});

const OBSERVATIONS = {
  serves: seen("serving", 200, 200),
  "has no front page": seen("serving", 200, 404),
  "answers 500": seen("serving", 200, 500),
  "lacks its sidecar": seen("serving", 503, 200),
  "has failed": seen("failed", 503),
  "is silent": seen("silent"),
  "serves without the route": seen("unknown", 404, 200),
  "shows nothing": seen("unknown", 404),
  "serves at /*": { ...seen("serving", 200, 200), isMapped: false },
  "serves at /* without the route": { ...seen("unknown", 404, 200), isMapped: false },
  "answers 404": { ...seen("unknown", 404, 404), isMapped: false },
  redirects: seen("serving", 200, 302),
  "redirects the route too": { ...seen("unknown", 302, 302), isMapped: false },
  "has ended": undefined,
};
type Kind = keyof typeof OBSERVATIONS;

const SERVES = /^\/shop serves\.$/;

test.each<[verb: string, before: Kind, after: Kind, lastLine: RegExp, seconds: number]>([
  ["install", "serves", "serves", SERVES, 30],
  ["install", "serves without the route", "serves", SERVES, 30],
  ["install", "shows nothing", "has no front page", SERVES, 30],
  ["install", "has no front page", "has no front page", SERVES, 30],
  ["install", "answers 500", "answers 500", /^Cannot tell/, 30],
  ["install", "serves", "has failed", /failed.*the log.*TOMCAT_DOWN/, 30],
  ["install", "serves without the route", "has failed", /TOMCAT_DOWN/, 30],
  ["install", "serves", "answers 500", /answers 500.*TOMCAT_DOWN/, 120],
  ["install", "serves", "lacks its sidecar", /TOMCAT_DOWN/, 120],
  ["install", "serves", "is silent", /TOMCAT_DOWN/, 120],
  ["install", "serves", "serves without the route", /TOMCAT_DOWN/, 120],
  ["install", "serves", "has ended", /has ended.*TOMCAT_DOWN/, 45],
  ["install", "has failed", "has failed", /^Cannot tell/, 0],
  ["install", "is silent", "serves", /^Cannot tell/, 0],
  ["install", "shows nothing", "has failed", /^Cannot tell/, 30],
  ["uninstall", "serves", "serves without the route", SERVES, 30],
  ["uninstall", "serves at /*", "serves at /* without the route", /^Cannot tell/, 30],
  ["uninstall", "redirects", "redirects the route too", /^Cannot tell/, 30],
  ["uninstall", "serves", "redirects the route too", /TOMCAT_DOWN/, 120],
  ["uninstall", "serves at /*", "answers 404", /TOMCAT_DOWN/, 120],
  ["uninstall", "has no front page", "shows nothing", /TOMCAT_DOWN/, 120],
])("%s, where it %s before and %s after, says %s", async (verb, before, after, line, seconds) => {
  const lines: string[] = [];
  let nowMs = 0;
  const mapOf = (kind: Kind) => OBSERVATIONS[kind] && new Map([["/shop", OBSERVATIONS[kind]]]);
  const tomcat = {
    poll: async () => mapOf(nowMs < START_MS ? "is silent" : after),
    keepsRoute: verb === "install",
    log: "the log",
    errors: () => [],
    say: (text: string) => void lines.push(text),
    nowMs: () => nowMs,
    sleep: async (ms: number) => void (nowMs += ms),
  };
  await awaitRecovery(tomcat, mapOf(before)!, 120).catch((error: Error) =>
    lines.push(error.message),
  );
  expect(lines.at(-1)).toMatch(line);
  expect(Math.floor(nowMs / 1_000)).toBe(seconds);
});
