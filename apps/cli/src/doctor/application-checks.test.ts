import type { ApplicationRow } from "session-mesh/internal";
import { expect, test } from "vitest";
import { applicationChecks } from "./application-checks.js";

const keys = { digests: ["0123abcd"], isRequired: true };
const shop = (...states: ApplicationRow["state"][]): ApplicationRow[] =>
  states.map((state, index) => ({ name: "/shop", node: "ab".charAt(index), state, keys }));

const FACTS = { name: "/shop", catalinaBase: "/one", noticeMs: 7_000 };
const WELL = {
  node: "a",
  rows: shop("serving", "serving"),
  facts: [{ ...FACTS, checkIntervalMs: 2_004 }],
  tomcats: ["/one"],
};
const SLOW = { ...FACTS, checkIntervalMs: 10_010 };
const LOCAL = WELL.rows.map((row) => ({ ...row, localAttributes: [{ name: "user", count: 1 }] }));
const MIXED = WELL.rows.map((row) => ({ ...row, release: row.node }));
const starting = (forMs: number) => shop("starting", "serving").map((row) => ({ ...row, forMs }));

test.each([
  ["a site that is well", {}, /^$/],
  ["a second Tomcat", { tomcats: ["/one", "/two"] }, /^warning .*\/two is not connected.*$/],
  ["a silent Tomcat", { rows: shop("unknown", "serving"), facts: [] }, /^warning .*not connected/],
  [
    "a peer that has not reported its keys",
    { rows: [...shop("serving"), { name: "/shop", node: "b", state: "serving" as const }] },
    /^untested Tomcat's keys were not compared on b\..*$/,
  ],
  ["a failed application", { rows: shop("failed", "serving") }, /^warning \/shop has failed on a/],
  [
    "a failed servlet",
    {
      rows: WELL.rows.map((row) => ({
        ...row,
        ...(row.node === "b" && { failedServlets: ["mvc"] }),
      })),
    },
    /^warning \/shop on b could not start these servlets.*"mvc".*$/,
  ],
  ["a peer without it", { rows: shop("serving", "unknown") }, /^warning .*no other machine/],
  ["a peer that starts it", { rows: shop("serving", "starting") }, /^warning .*no other machine/],
  ["a failed start", { rows: shop("failed", "serving"), facts: [] }, /^warning .*not connected/],
  ["a notice below three checks", { facts: [{ ...SLOW, noticeMs: 30_000 }] }, /^warning .*waits/],
  ["a slow start", { rows: starting(100_000) }, /^$/],
  ["an endless start", { rows: starting(130_000) }, /^warning .*starting on a .*in \/one\/logs\.$/],
  ["a single machine", { rows: shop("serving") }, /^warning .*no other machine/],
  ["a local attribute", { rows: LOCAL }, /^warning \/shop keeps "user".*$/],
  [
    "releases that differ",
    { rows: MIXED },
    /^warning The releases of "\/shop" differ: a on a; b on b\. Deploy .*`sessionMeshInstance`.*$/,
  ],
  [
    "releases that differ in the middle of a deploy",
    { rows: MIXED.map((row) => ({ ...row, isDeploying: row.node === "b" })) },
    /^warning The releases of "\/shop" differ: a on a; b on b\. Deploy [^.]*\.$/,
  ],
  ["no checks", { facts: [FACTS] }, /^warning .*no health check/],
  ["one check", { facts: [{ ...FACTS, checkedAgoMs: 9_000 }] }, /^warning .*came 9 s ago/],
  ["slow checks", { facts: [SLOW] }, /^warning .*every 10 s.*noticeMs="32000"/],
  [
    "slow checks beside fast ones",
    { facts: [{ ...SLOW, fastestCheckMs: 2_000 }] },
    /^warning .*every 10 s.*every 2 s\. Unless the slower one is a monitor, set noticeMs/,
  ],
  [
    "slow checks in a hasty unit",
    { facts: [{ ...SLOW, isNoticeShort: true }] },
    /more time to stop/,
  ],
  ["slow checks with their notice", { facts: [{ ...SLOW, noticeMs: 32_000 }] }, /^$/],
])("doctor judges %s", (_, change, expected) => {
  const remarks = applicationChecks({ ...WELL, ...change }).filter(({ result }) => result !== "ok");
  expect(remarks.map(({ result, text }) => `${result} ${text}`).join("\n")).toMatch(expected);
});
