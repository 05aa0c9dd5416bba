/** The hashed names of users, and of the sessions that hold their cutoffs. */
import { isSessionId } from "@session-mesh/core";
import { expect, test } from "vitest";
import { deriveNamingKeys } from "../transports/naming-keys.js";
import { rawIdHasher } from "./session-ids.js";
import { nodeCrypto } from "../transports/node-crypto.js";
import { isUserName } from "@session-mesh/core";
import { UserNames } from "./users.js";

const { idKey } = deriveNamingKeys("default", undefined, nodeCrypto);

test("a user's name is the same on every node, and differs under another key", () => {
  const [here, there] = [new UserNames(idKey), new UserNames(idKey)];
  const strange = new UserNames(deriveNamingKeys("another cluster", undefined, nodeCrypto).idKey);
  const name = here.nameOf("ada");
  expect(isUserName(name)).toBe(true);
  expect(there.nameOf("ada")).toBe(name);
  expect(strange.nameOf("ada")).not.toBe(name);
});

test("P12: a cookie cannot name a user or the record of a user's cutoffs", () => {
  const names = new UserNames(idKey);
  const name = names.nameOf("ada");
  const holder = names.cutoffIdOf(name, 20_000);
  expect(isSessionId(holder)).toBe(true);
  const guesses = ["ada", "user\0ada", `cutoff\0${name} 20000 `, `${name} 20000 `, name, holder];
  const reached = guesses.map(rawIdHasher(idKey));
  expect(reached).not.toContain(name);
  expect(reached).not.toContain(holder);
});

test("the id of a cutoff record depends on the user, the day and the salt", () => {
  const names = new UserNames(idKey);
  const [ada, bob] = [names.nameOf("ada"), names.nameOf("bob")];
  const ids = [
    names.cutoffIdOf(ada, 1),
    names.cutoffIdOf(ada, 2),
    names.cutoffIdOf(ada, 1, "salt"),
    names.cutoffIdOf(bob, 1),
  ];
  expect(new Set(ids).size).toBe(ids.length);
});

test("different user ids with the same UTF-8 encoding get different names", () => {
  const names = new UserNames(idKey);
  expect(names.nameOf("\ud800")).not.toBe(names.nameOf("\ud801"));
});

test("a user's name is unchanged after eviction from the cache", () => {
  const names = new UserNames(idKey);
  const name = names.nameOf("ada");
  for (let n = 0; n < 10_001; n += 1) names.nameOf(`user ${n}`);
  expect(names.nameOf("ada")).toBe(name);
  expect(names.knownCount).toBe(10_000);
  names.nameOf("x".repeat(1_000));
  expect(names.knownCount).toBe(10_000);
});
