import { describe, expect, test } from "vitest";
import {
  applicationProblems,
  checkOf,
  clockProblems,
  frontProxyOf,
  mainApp,
  type Problem,
  versionBetween,
  wayToAsk,
  whyNotBeside,
} from "./setup-checks.js";
import type { Port } from "./steps/apache-probe.js";
import type { HostFacts, SharedApp } from "./steps/inspect.js";
import type { LocalProxy } from "./steps/local-proxy.js";
import type { Machine } from "./steps/machine-facts.js";

const app = (name: string, more: Partial<SharedApp> = {}) =>
  ({
    name,
    path: name,
    sharedName: name,
    isStock: false,
    war: "w",
    code: "c",
    ...more,
  }) as SharedApp;

const port = (number: number, more: Partial<Port>): Port => ({
  port: number,
  isTls: number === 443,
  openFor: ["", "shop"],
  obstacle: "",
  file: undefined,
  ...more,
});

interface Host {
  readonly apps?: SharedApp[];
  readonly isConnected?: boolean;
  readonly failed?: string[];
  readonly running?: string[];
}

const siteOf = (...hosts: Host[]) =>
  new Map(
    hosts.map(({ apps = [], ...more }, at) => [
      `web${at + 1}`,
      { tomcat: { apps, ...more } } as unknown as HostFacts,
    ]),
  );

const idsOf = (problems: Problem[]): string[] =>
  problems.map(([host, text]) => `${host} ${/SM_SITE_(\w+)/.exec(text)?.[1]}`);

describe("applications", () => {
  const root = app("/", { isStock: true, war: undefined, code: undefined });

  test("the main one is the only one with code, and among several there is none", () => {
    expect(mainApp(siteOf({ apps: [root, app("/shop")] }))).toBe("/shop");
    expect(mainApp(siteOf({ apps: [root] }))).toBe("/");
    expect(mainApp(siteOf({ apps: [app("/api"), app("/shop")] }))).toBeUndefined();
  });

  test("without a main one, each must have the same instance name", () => {
    const site = siteOf({ apps: [app("/api")] }, { apps: [app("/api", { sharedName: "b@/api" })] });
    expect(idsOf(applicationProblems(site, undefined))).toEqual(["web2 OTHER_INSTANCE"]);
  });

  test.each<[string, SharedApp[], string[]]>([
    ["the same WAR, and a further application", [root, app("/shop"), app("/mail")], []],
    ["the same code without its WAR", [app("/shop", { war: undefined })], []],
    ["another WAR", [app("/shop", { war: "x" })], ["web2 OTHER_WAR"]],
    ["other code without a WAR", [app("/shop", { war: undefined, code: "x" })], ["web2 OTHER_WAR"]],
    ["another root application", [app("/"), app("/shop")], ["web2 OTHER_WAR"]],
    ["no main application", [root], ["web2 NO_APP"]],
    ["another instance name", [app("/shop", { sharedName: "b@/shop" })], ["web2 OTHER_INSTANCE"]],
  ])("a second host with %s", (_, apps, problems) => {
    const site = siteOf({ apps: [root, app("/shop")] }, { apps });
    expect(idsOf(applicationProblems(site, "shop"))).toEqual(problems);
  });

  test("one that has failed in a connected Tomcat stops the setup, if it runs in a plain one", () => {
    const apps = [app("/shop"), app("/mail")];
    const problemsWith = (...running: string[]) =>
      applicationProblems(
        siteOf({ apps, isConnected: true, failed: ["/mail"] }, { apps, running }),
        "/shop",
      );
    expect(idsOf(problemsWith("/shop", "/mail##2"))).toEqual(["web1 APP_FAILED"]);
    expect(problemsWith("/shop")).toEqual([]);
  });

  test("connected hosts may have different releases", () => {
    const hosts = ["a", "b"].map((war) => ({ apps: [app("/shop", { war })], isConnected: true }));
    expect(applicationProblems(siteOf(...hosts), "/shop")).toEqual([]);
  });
});

describe("Apache's ports", () => {
  const routesOf = (...hosts: Port[][]) => hosts.map((ports) => ({ ports, lines: "" }));
  const judge = (...hosts: Port[][]) =>
    checkOf({ hosts: [] }, new Map(routesOf(...hosts).map((each, at) => [`web${at + 1}`, each])));

  test("the check has no Host header unless one host needs it", () => {
    expect(judge([port(80, {})], [port(80, {})]).check.name).toBeUndefined();
    const { check, hidden } = judge([port(80, {})], [port(80, { openFor: ["shop"] })]);
    expect([check.name, hidden]).toEqual(["shop", []]);
  });

  test("a port that hides the route under every name is reported", () => {
    const { hidden } = judge([port(80, { openFor: [] }), port(443, {})]);
    expect(hidden).toMatchObject([{ host: "web1", port: 80 }]);
  });

  test("the hosts are asked by HTTP if possible, and only by a way that all have", () => {
    const ports = [port(443, {}), port(8_000, {})];
    expect(wayToAsk(routesOf(ports))).toEqual({ port: 8_000 });
    expect(wayToAsk(routesOf(ports, ports.slice(0, 1)))).toEqual({ site: "https://shop" });
  });
});

test.each([
  [["apache2:here", "apache2:here"], "apache2"],
  [["nginx:here", ""], "nginx"],
  [["haproxy:balances apache2:here", "apache2:here"], "apache2"],
  [["apache2:unknown nginx:here"], "nginx"],
  [["apache2:unknown"], "apache2"],
  [["nginx:balances", "nginx:here"], undefined],
  [["nginx:balances apache2:unknown"], undefined],
  [["", ""], undefined],
])("with the proxies %j, the one in front of Tomcat is %s", (hosts, expected) => {
  const proxiesOf = (text: string) =>
    [...text.matchAll(/(\w+):(\w+)/g)].map(([, unit, leads]) => ({ unit, leads }) as LocalProxy);
  expect(frontProxyOf(hosts.map(proxiesOf))?.unit).toBe(expected);
});

test("clocks are compared with each other, and not with this machine's", () => {
  const problemsOf = (a: number, b: number) => clockProblems(new Map(Object.entries({ a, b })));
  expect(problemsOf(90_000, 91_000)).toEqual([]);
  expect(problemsOf(0, -30_000)).toEqual([
    ["a", expect.stringContaining("30 s ahead of that of b")],
  ]);
});

test.each<[Partial<Machine>, RegExp]>([
  [{ id: "b" }, /^undefined$/],
  [{ id: "b", node: "b", cluster: "one" }, /^undefined$/],
  [{ id: "a" }, /SAME_MACHINE/],
  [{ id: "b", node: "a", cluster: "one" }, /SAME_MACHINE/],
  [{ id: "b", node: "b", cluster: "two" }, /CLUSTERS/],
])("a machine %j beside a configured one", (machine, expected) => {
  const first = { id: "a", node: "a", cluster: "one" } as Machine;
  expect(String(whyNotBeside(machine as Machine, new Map([["web1", first]])))).toMatch(expected);
});

test.each([
  ["0.20.0", "0.21.3", undefined],
  ["0.21.0", "0.20.0", undefined],
  ["0.9.0", "0.10.0", undefined],
  ["0.19.0", "0.21.0", "0.20"],
  ["0.22.0", "0.20.0", "0.21"],
  ["0.20.0", "1.20.0", "0.21"],
])("from %s to %s, the version between is %s", (installed, wanted, between) => {
  expect(versionBetween(installed, wanted)).toBe(between);
});
