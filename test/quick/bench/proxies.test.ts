/** The Tomcat demo and the benchmarks use the proxy lines of the guide. */
import { READINESS_PATH } from "@session-mesh/rig";
import { backendLines, proxyLines } from "@session-mesh/rig/site";
import { expect, test } from "vitest";
import { blocksOf, sectionOf } from "../../kit/manual.js";

const step = sectionOf(
  "docs/guides/TOMCAT-BY-HAND.md",
  "6. Configure Apache and the load balancer",
);

test("HAProxy's backend is that of the Tomcat guide", () => {
  const servers = { one: "10.0.0.5:80", two: "10.0.0.6:80" };
  expect(backendLines("/shop", servers, { isSticky: true })).toBe(blocksOf(step, "haproxy")[0]);
});

test("Apache's proxy lines are those of the Tomcat guide", () => {
  expect(proxyLines(8080, "/shop", READINESS_PATH)).toBe(blocksOf(step, "apache")[0]);
});
