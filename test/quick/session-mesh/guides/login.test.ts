/** The guides' samples for logins, with overlapping requests on two servers. */
import express from "express";
import { describe, expect, test } from "vitest";
import { Browser, Gate, PATIENT, SECRET, startCluster, until } from "../../../kit/index.js";
import { overStore } from "../../../kit/nodes/express-session.js";
import { attributes, type Code, overlap, run, samplesOf, serveTwice } from "./samples.js";

const [SAMPLE = "", CHECKOUT = ""] = samplesOf("EXPRESS", "3. Use the session");
const ROLES: Record<string, string[]> = { own: ["admin"], other: ["guest"], first: ["guest"] };
const accounts = {
  checkPassword: async (name: string, password: string) => password === "right" && name,
  rolesIn: async (org: string) => [...(ROLES[org] ?? [])],
};

const withoutGroup = (code: string): string => code.replace(/, together: \[\[.*\]\]/, "");
const withoutRegenerate = (code: string): string => code.replaceAll(/.*regenerate.*/g, "");
const withoutRule = (code: string): string => code.replace(/\[\[.*\]\]/, '"nothing"');
const withNeither = withoutGroup(withoutRegenerate(SAMPLE));

/** Ada is logged in, and has a book in her cart from before the login. */
async function startShop(sample = SAMPLE) {
  const cluster = await startCluster({ mesh: { ...PATIENT, acks: "all" } });
  const gate = new Gate();
  const hold: express.RequestHandler = async (req, _, next) => {
    if ("slow" in req.query) await gate.wait();
    next();
  };
  const code = sample.replace("app.post(", "app.use(hold).post(");
  const ordered: string[][] = [];
  const orders = { place: async (_: string, items: string[]) => ordered.push([...items]) };
  const [a, b] = await serveTwice(cluster, (app, mesh) =>
    run(code, {
      app,
      mesh,
      express,
      accounts,
      orders,
      hold,
      process: { env: { COOKIE_SECRET: SECRET } },
    }),
  );
  const ada = new Browser();
  const post = (path: string, form: Record<string, string> = {}) =>
    ada.post(a.origin + path, new URLSearchParams(form));
  await post("/cart/book");
  await post("/login", { name: "ada", password: "right" });

  /** Posts to `path` while a slow request runs on the other server. Returns the final session. */
  const during = async (slow: string | Code, path: string) => {
    const running =
      typeof slow === "string"
        ? ada.post(`${b.origin}${slow}?slow`)
        : b(ada, (req) => gate.wait().then(() => slow(req)));
    await until("the slow request has read the session", () => gate.count === 1);
    await post(path);
    await cluster.clock.advance(100);
    gate.open();
    await running;
    await cluster.settle();
    const session = await a(ada, attributes);
    expect(await b(ada, attributes)).toEqual(session);
    return session;
  };
  return { post, during, ordered, visit: (visit: Code) => a(ada, visit) };
}

const loadRoles: Code = async ({ session }) =>
  (session.roles ??= await accounts.rolesIn(session.org));
const dropRoles: Code = ({ session }) => delete session.roles;

describe.each([
  ["as printed", SAMPLE, true],
  ["with only regenerate", withoutGroup(SAMPLE), true],
  ["with only the group", withoutRegenerate(SAMPLE), true],
  ["with neither, by the rule for outdated requests", withNeither, true],
  ["without that rule too, as a control", withoutRule(withoutRegenerate(SAMPLE)), false],
])("the login sample %s", (_, sample, isSafe) => {
  const verb = isSafe ? "never mixes" : "mixes";

  test(`${verb} the roles of two switches of organization`, async () => {
    const { post, during } = await startShop(sample);
    await post("/orgs/first");
    const { org, roles } = await during("/orgs/other", "/orgs/own");
    expect(roles.join() === ROLES[org]?.join()).toBe(isSafe);
  });

  test(`${verb} lazily loaded roles with a new organization`, async () => {
    const { post, during, visit } = await startShop(sample);
    await post("/orgs/own");
    await visit(dropRoles);
    const { org, roles } = await during(loadRoles, "/orgs/other");
    expect(roles.join() === ROLES[org]?.join()).toBe(isSafe);
  });
});

test("the login sample keeps the cart at a login and a switch, and merges additions", async () => {
  const { post, during } = await startShop();
  await post("/orgs/own");
  const { cart } = await during("/cart/pen", "/cart/ink");
  expect(cart.toSorted()).toEqual(["book", "ink", "pen"]);
});

test.each([
  ["/checkout", "/cart/ink"],
  ["/cart/ink", "/checkout"],
  ["/checkout", "/cart/book"],
])(
  "the checkout sample keeps the other tab's product if a slow %s meets %s",
  async (slow, quick) => {
    const { during, ordered } = await startShop(SAMPLE + CHECKOUT);
    const { cart } = await during(slow, quick);
    expect([ordered, cart]).toEqual([[["book"]], [quick.endsWith("book") ? "book" : "ink"]]);
  },
);

test("a checkout that assigns an empty cart loses the other tab's product, as a control", async () => {
  const { during } = await startShop(
    SAMPLE + CHECKOUT.replace("cart.splice(0)", "req.session.cart = []"),
  );
  expect((await during("/checkout", "/cart/ink")).cart).toEqual([]);
});

test("a slow request that loads roles does not undo the sample's logout", async () => {
  const { post, during } = await startShop();
  expect(await during(loadRoles, "/logout")).toEqual({});
  expect((await post("/orgs/own")).status).toBe(403);
});

test("a slow switch of organization outlives a logout, unless it reloads the session", async () => {
  const reloading = SAMPLE.replace("sendStatus(403);", "$& await req.session.reload();");
  const [printed, guarded] = [await startShop(), await startShop(reloading)];
  expect(await printed.during("/orgs/own", "/logout")).toMatchObject({ user: "ada" });
  expect((await guarded.post("/orgs/first")).status).toBe(302);
  expect(await guarded.during("/orgs/own", "/logout")).toEqual({});
});

test("the login sample gives no rights to a wrong password, a non-member or the next user", async () => {
  const { post, visit } = await startShop();
  await post("/orgs/own");
  expect((await post("/orgs/foreign")).status).toBe(403);
  expect((await post("/login", { name: "bob", password: "wrong" })).status).toBe(401);
  await post("/login", { name: "bob", password: "right" });
  expect(await visit(attributes)).toEqual({ user: "bob", cart: ["book"] });
});

test.each([
  ["Change the store", 1],
  ["With CommonJS", 1],
  ["Turn merging on", 2],
])(
  "the store under %j keeps roles with their organization, and %i of 2 items",
  async (heading, items) => {
    const line = samplesOf("EXPRESS-SESSION", heading)[0]?.match(/^const store = .*/m)?.[0];
    const [a, b] = await serveTwice(await startCluster({ mesh: PATIENT }), async (app, mesh) =>
      app.use(overStore(await run(`${line} return store;`, { mesh, starting: mesh }))),
    );
    const enter =
      (org: string): Code =>
      async ({ session }) => {
        Object.assign(session, { org, roles: await accounts.rolesIn(org) });
        (session.cart ??= []).push(org);
      };
    const ada = new Browser();
    await a(ada, enter("first"));
    await overlap(ada, [a, enter("own")], [b, enter("other")]);
    const { org, roles, cart } = await a(ada, attributes);
    expect([roles, cart.length - 1]).toEqual([ROLES[org], items]);
  },
);
