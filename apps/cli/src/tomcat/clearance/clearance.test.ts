import { expect, test } from "vitest";
import { clearanceOf, keepsUsers, type Server, type Situation } from "./clearance.js";

const KINDS: Record<string, Omit<Server, "name">> = {
  well: { state: "serving", checks: "regular" },
  plain: { state: "serving" },
  unchecked: { state: "serving", checks: "stopped" },
  alone: { state: "serving", checks: "regular", balancer: "alone" },
  backed: { state: "serving", checks: "regular", balancer: "backed" },
  unused: { state: "serving", checks: "regular", balancer: "unused" },
  isolated: { state: "serving", checks: "regular", isIsolated: true },
  lacking: { state: "serving", checks: "regular", lacksServlet: true },
  deploying: { state: "serving", checks: "regular", isDeploying: true },
  unready: { state: "unready" },
  unreachable: { state: "unreachable" },
  down: { state: "down" },
};

/** These differ only beside each other. */
const CHECKED: typeof KINDS = {
  told: { state: "serving", checks: "regular", checker: "haproxy" },
  nameless: { state: "serving", checks: "regular", checker: "nameless" },
  monitored: { state: "serving", checks: "regular", checker: "other" },
  busy: { state: "serving", hasManyUsers: true, idleMs: 0 },
  "busy-told": { state: "serving", hasManyUsers: true, idleMs: 0, checker: "haproxy" },
  quiet: { state: "serving", idleMs: 299_000 },
  idle: { state: "serving", idleMs: 300_000 },
  slow: { state: "serving", checks: "regular", isNoticeShort: true },
};

/** The servers are a, b and c, and the command will take all of them out in that order. */
function situationOf(site: string): Situation {
  const [here, ...others] = site
    .split(" ")
    .map((kind, at) => ({ name: "abc"[at]!, ...(KINDS[kind] ?? CHECKED[kind]!) }));
  return { here: here!, others, later: others.map(({ name }) => name) };
}

const actionOf = (situation: Situation, waitedMs: number, isForced = false): string =>
  clearanceOf(situation, { waitedMs, deployMs: 120_000, isForced }).action;

test.each([
  ["well", "go go go", ""],
  ["well well", "go go go", ""],
  ["down well", "go go go", ""],
  ["down alone", "go go go", ""],
  ["plain unchecked", "go go go", ""],
  ["unchecked unchecked", "go go go", ""],
  ["well unchecked plain", "go go go", ""],
  ["well lacking well", "go go go", ""],
  ["monitored monitored", "go go go", ""],
  ["told well", "go go go", ""],
  ["told monitored told", "go go go", ""],
  ["told monitored", "wait stop warn", "maintenance a"],
  ["monitored nameless", "wait stop warn", "maintenance b"],
  ["told nameless", "wait stop warn", "maintenance a"],
  ["well down", "stop stop stop", "last a"],
  ["well unready unreachable", "stop stop stop", "last a"],
  ["well deploying", "wait stop stop", "deploying a"],
  ["well deploying unchecked", "wait stop stop", "deploying a"],
  ["well unchecked", "wait stop warn", "maintenance a"],
  ["unchecked well", "wait stop warn", "maintenance b"],
  ["alone well", "wait stop warn", "drained a"],
  ["well alone", "wait stop warn", "drained b"],
  ["backed backed", "go go go", ""],
  ["backed well", "go go go", ""],
  ["backed alone", "wait stop warn", "drained a,drained b"],
  ["backed unused", "wait stop warn", "drained a"],
  ["well unused", "wait stop warn", "drained a"],
  ["well well isolated", "wait stop warn", "partition a"],
  ["well lacking", "stop stop warn", "servlet a"],
  ["well lacking unchecked", "stop stop warn", "servlet a"],
  ["busy idle", "stop stop warn", "idle a"],
  ["idle busy", "stop stop warn", "idle b"],
  ["busy idle down", "stop stop warn", "idle a"],
  ["busy idle quiet", "go go go", ""],
  ["busy quiet", "go go go", ""],
  ["busy plain", "go go go", ""],
  ["quiet idle", "go go go", ""],
  ["busy-told idle", "go go go", ""],
  ["well slow", "stop stop warn", "slow b"],
])("with %s, at first, after the wait, and if forced: %s", (site, actions, obstacles) => {
  const situation = situationOf(site);
  const seen = [actionOf(situation, 0), actionOf(situation, 1e6), actionOf(situation, 1e6, true)];
  const found = clearanceOf(situation, { waitedMs: 0 }).obstacles;
  expect(seen.join(" ")).toBe(actions);
  expect(found.map(({ kind, server }) => `${kind} ${server}`).join()).toBe(obstacles);
});

test.each([
  ["busy idle", true],
  ["slow well", true],
  ["idle busy", false],
  ["busy quiet", false],
])("with %s, a deploy goes on, and keeps the users: %s", (site, keeps) => {
  const situation = { ...situationOf(site), canWorkInPlace: true };
  expect([actionOf(situation, 0), keepsUsers(situation)]).toEqual(["go", keeps]);
});

test("a machine outside the list excuses stopped checks, but not the balancer's own word", () => {
  const beside = (site: string): string =>
    actionOf({ ...situationOf(site), hasUnlisted: true }, 1e6);
  expect(["well unchecked", "alone unchecked", "well down"].map(beside)).toEqual([
    "go",
    "stop",
    "stop",
  ]);
});

const names = Object.keys(KINDS);
const SITES = names.flatMap((a) =>
  names.flatMap((b) => ["", ...names].map((c) => `${a} ${b} ${c}`.trim())),
);

test("of all sites of two and three servers, none may lose the last one that takes users", () => {
  const wrong = SITES.filter((site) => {
    const [here = "", ...others] = site.split(" ");
    const isUsed = ["well", "alone", "backed", "isolated", "lacking"].includes(here);
    const isAlone = here === "alone" || (here === "backed" && others.includes("alone"));
    const hasSubstitute =
      !isAlone && others.some((kind) => ["well", "plain", "alone", "backed"].includes(kind));
    return (
      isUsed && !hasSubstitute && [0, 1e6].some((ms) => actionOf(situationOf(site), ms) === "go")
    );
  });
  expect(wrong).toEqual([]);
});

test("of those sites, each with a healthy substitute and no warning sign goes on at once", () => {
  const healthy = SITES.filter((site) => / well/.test(site) && !/alone|isolated/.test(site));
  const refused = healthy.filter(
    (site) => actionOf({ ...situationOf(site), later: [] }, 0) !== "go",
  );
  expect([healthy.length > 100, refused]).toEqual([true, []]);
});

test("of those sites, none waits for ever", () => {
  expect(SITES.filter((site) => actionOf(situationOf(site), 120_000) === "wait")).toEqual([]);
});
