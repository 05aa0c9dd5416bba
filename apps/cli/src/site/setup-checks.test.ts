import { describe, expect, test } from "vitest";
import {
  applicationProblems,
  checkOf,
  clockProblems,
  mainApps,
  type Problem,
  versionBetween,
  waysToAsk,
  whyNotBeside,
} from "./setup-checks.js";
import type { Port } from "./steps/apache-trial.js";
import type { HostFacts, SharedApp } from "./steps/inspect.js";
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
  isUsed: true,
  names: ["shop"],
  apps: ["/shop"],
  openFor: ["", "shop"],
  isOpenByAddress: true,
  statuses: [404],
  ifHidden: `hidden on ${number}`,
  ...more,
});

interface Host {
  readonly apps?: SharedApp[];
  readonly ports?: Port[];
  readonly isConnected?: boolean;
  readonly failed?: string[];
  readonly running?: string[];
}

const siteOf = (...hosts: Host[]) =>
  new Map(
    hosts.map(({ apps = [], ports, ...more }, at) => [
      `web${at + 1}`,
      { tomcat: { apps, ...more }, ports } as unknown as HostFacts,
    ]),
  );

const idsOf = (problems: Problem[]): string[] =>
  problems.map(([host, text]) => `${host} ${/SM_SITE_(\w+)/.exec(text)?.[1]}`);

describe("applications", () => {
  const root = app("/", { isStock: true, war: undefined, code: undefined });

  test("the main one is the only one with code that Apache passes on", () => {
    const ports = [port(80, {})];
    expect(mainApps(siteOf({ apps: [root, app("/shop")] }))).toEqual(["/shop"]);
    expect(mainApps(siteOf({ apps: [app("/api"), app("/shop")], ports }))).toEqual(["/shop"]);
    expect(mainApps(siteOf({ apps: [app("/api"), app("/mail")], ports }))).toHaveLength(2);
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
  const hosts = ["web1", "web2"];

  test("the check has no Host header unless one host needs it", () => {
    const open = { ports: [port(80, {})] };
    expect(checkOf(siteOf(open, open), { hosts }).check.name).toBeUndefined();
    const named = { ports: [port(80, { openFor: ["shop"] })] };
    expect(checkOf(siteOf(open, named), { hosts }).check.name).toBe("shop");
  });

  test("only a port that has users must have the route", () => {
    const problemsWith = (isUsed: boolean) =>
      checkOf(siteOf({ ports: [port(80, { isUsed, openFor: [] }), port(443, {})] }), { hosts });
    expect(problemsWith(false).problems).toEqual([]);
    expect(problemsWith(true).problems).toEqual([["web1", "hidden on 80"]]);
  });

  test("the hosts are asked by the port of their users first, and only by a way that all have", () => {
    const ports = [port(8_000, { isUsed: false, openFor: [] }), port(443, {})];
    expect(waysToAsk(siteOf({ ports }))).toEqual([{ site: "https://shop" }, { port: 8_000 }]);
    expect(waysToAsk(siteOf({ ports }, { ports: ports.slice(0, 1) }))).toEqual([{ port: 8_000 }]);
  });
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
