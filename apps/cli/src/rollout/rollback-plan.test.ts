import { expect, test } from "vitest";
import type { History } from "../tomcat/release/history.js";
import { type HostHistory, lastDeployed, planEarlier, planRollback } from "./rollback-plan.js";

const release = (name: string) => ({ name, sha256: name, file: `/${name}` });

/**
 * Each host is CURRENT/PREVIOUS, or - without a WAR. It ends with ! if its last deploy was undone,
 * and with ?! if it also knows that this deploy had failed.
 */
function plan(site: string): string {
  const hosts = site.split(" ").map((word, index): HostHistory => {
    const [current = "", previous] = word.replace(/\??!/, "").split("/");
    const history = {
      name: "/shop",
      app: "/shop",
      current: release(current),
      previous: previous ? release(previous) : undefined,
      isUndone: word.endsWith("!"),
      isPreviousEarlier: word.endsWith("?!"),
      changedAtMs: 1,
    };
    return ["abc"[index]!, word === "-" ? undefined : history];
  });
  const earlier = planEarlier(hosts);
  if (earlier) return `only names ${earlier.to.name}`;
  try {
    const { from, to, hosts: changed } = planRollback("/shop", hosts);
    return `${from.name} to ${to.name} on ${changed.map(({ host }) => host).join(" ")}`;
  } catch (error) {
    return (error as Error).message;
  }
}

test.each([
  ["a whole deploy", "2/1 2/1", "2 to 1 on a b"],
  ["a deploy that stopped half-way", "3/2 2/1", "3 to 2 on a"],
  ["the site's first deploy, stopped half-way", "2/1 1", "2 to 1 on a"],
  ["a deploy that the second host undid", "3/2 2/1! 2/1", "3 to 2 on a"],
  ["a rollback that stopped half-way", "1/2! 2/1", "2 to 1 on b"],
  ["a second try of a release that was rolled back", "2/1 1/2!", "2 to 1 on a"],
  ["a canary on the last host", "2/1 2/1 3/2", "3 to 2 on c"],
])("after %s, a rollback changes only the hosts that have the new release", (_, site, expected) => {
  expect(plan(site)).toBe(expected);
});

test.each([
  ["a rollback", "1/2! 1/2!", /undone already.*older WAR\.$/],
  ["the rollback of half a deploy", "2/3! 2/1", /undone already.*b keeps 1 as \/1/],
  ["a deploy that the first host undid", "2/1! 2/1", /only names 1/],
  ["a fix that failed where only the first host had the release", "2/1?! 1/0", /only names 1/],
  ["a deploy that the only host undid", "2/1?!", /only names 1/],
  ["different earlier releases", "3/2 3/1", /no single.*a has 3, and had 2.*b has 3, and had 1/],
  ["two ways back", "1/2 2/1", /no single/],
  ["three releases", "3/1 2/1", /no single/],
  ["a host without its earlier WAR", "2/1 2", /no single.*b has 2, and no known/],
  ["a host without the application", "2/1 -", /no single.*b has no WAR/],
  ["a first deploy", "1 1", /no single/],
])("after %s, a rollback is refused", (_, site, expected) => {
  expect(plan(site)).toMatch(expected);
});

test("without --app, a rollback takes the application that was deployed last", () => {
  const at = (name: string, changedAtMs: number) => ({ name, changedAtMs }) as History;
  expect(lastDeployed([at("/shop", 5), at("/admin", 9), at("/admin", 2)])).toBe("/admin");
  expect(lastDeployed([at("/shop", 0)])).toBeUndefined();
});
