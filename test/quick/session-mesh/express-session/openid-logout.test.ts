/** express-openid-connect over MeshStore on two nodes. */
import { generateKeyPairSync, sign } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import compression from "compression";
import express, { type RequestHandler } from "express";
import { MemoryStore } from "express-session";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { Browser, listen, SECRET, startCluster } from "../../../kit/index.js";

// Its types would add to those of every Express request in the tests.
const { auth } = createRequire(import.meta.url)("express-openid-connect");

/** An identity provider that signs any claims about Ada. */
async function startProvider() {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  const app = express();
  const issuer = await listen(createServer(app));
  app.get("/keys", (_, res) => void res.json({ keys: [publicKey.export({ format: "jwk" })] }));
  app.get("/.well-known/openid-configuration", (_, res) => {
    res.json({ issuer, authorization_endpoint: `${issuer}/authorize`, jwks_uri: `${issuer}/keys` });
  });
  const token = (claims: object): string => {
    const iat = Math.floor(Date.now() / 1_000);
    const payload = { iss: issuer, aud: "shop", sub: "ada", iat, exp: iat + 600, ...claims };
    const parts = [{ alg: "RS256" }, payload].map((part) =>
      Buffer.from(JSON.stringify(part)).toString("base64url"),
    );
    return [
      ...parts,
      sign("sha256", Buffer.from(parts.join(".")), privateKey).toString("base64url"),
    ].join(".");
  };
  return { issuer, token };
}

/** The options of a store without a migration, and in each step of one. */
const STEPS: Record<string, (store: MemoryStore) => MeshStoreOptions> = {
  "no migration": () => ({}),
  "step 1": (store) => ({ migration: { store, decides: "old" } }),
  "step 2": (store) => ({ migration: { store, decides: "mesh", adoptUntil: "2999-01-01" } }),
  "after adoptUntil": (store) => ({
    migration: { store, decides: "mesh", adoptUntil: "2001-01-01" },
  }),
};
const eachStep = test.each(Object.keys(STEPS));

eachStep("the provider logs a user out on every node, after each login: %s", async (step) => {
  const storeOptions = STEPS[step]!(new MemoryStore());
  const { issuer, token } = await startProvider();
  const cluster = await startCluster({ nodes: 2 });
  const serve = cluster.nodes.map((mesh) => {
    const session = { store: new MeshStore(mesh, storeOptions) };
    const options = {
      issuerBaseURL: issuer,
      baseURL: "http://shop.test",
      clientID: "shop",
      secret: SECRET,
    };
    const app = express().use(
      auth({ ...options, session, authRequired: false, backchannelLogout: true }),
    );
    return cluster.serve(
      app.get("/", (req, res) => void res.json(Reflect.get(req, "oidc").user?.sub ?? null)),
    );
  });
  const [a, b] = await Promise.all(serve);
  const post = (body: Record<string, string>) => ({
    method: "POST",
    body: new URLSearchParams(body),
  });
  const browser = new Browser();
  for (const jti of ["first", "second"]) {
    const asked = new URL((await browser.get(`${a}/login`)).headers.get("location") ?? "")
      .searchParams;
    await browser.get(
      `${a}/callback`,
      post({ state: asked.get("state") ?? "", id_token: token({ nonce: asked.get("nonce") }) }),
    );
    expect(await browser.json(`${b}/`)).toBe("ada");
    const events = { "http://schemas.openid.net/event/backchannel-logout": {} };
    const logout = await fetch(
      `${b}/backchannel-logout`,
      post({ logout_token: token({ events, jti }) }),
    );
    expect(logout.status).toBe(204);
    expect(await browser.json(`${a}/`)).toBeNull();
  }
});

/** Each page stores its query in the session, and shows the session. */
async function startShop(storeOptions: MeshStoreOptions = {}) {
  const { issuer } = await startProvider();
  const cluster = await startCluster({ nodes: 2 });
  const events = new EventEmitter();
  const options = { issuerBaseURL: issuer, baseURL: "http://shop.test", clientID: "shop" };
  const serve = cluster.nodes.map((mesh) => {
    const session = { store: new MeshStore(mesh, storeOptions) };
    const app = express().use(auth({ ...options, secret: SECRET, session, authRequired: false }));
    app.use(async (req, res) => {
      if (req.path === "/slow") await new Promise((go) => events.emit("read", go));
      if (req.path === "/out") Reflect.set(req, "appSession", undefined);
      res.json(Object.assign(Reflect.get(req, "appSession") ?? {}, req.query));
    });
    return cluster.serve(app);
  });
  const [a, b] = await Promise.all(serve);
  const browser = new Browser();
  /** The status of a request on one node, during which `path` is served on the other. */
  const overlap = async (path: string): Promise<number> => {
    const slow = browser.get(`${a}/slow`);
    const [go] = await once(events, "read");
    await browser.get(`${b}${path}`);
    go();
    return (await slow).status;
  };
  await browser.get(`${a}/?refresh_token=used`);
  return { a, b, browser, overlap };
}

test("a request that only reads does not restore a used token", async () => {
  const { a, browser, overlap } = await startShop();
  await overlap("/?refresh_token=new");
  expect(await browser.json(`${a}/`)).toEqual({ refresh_token: "new" });
});

eachStep("a visitor can store data under the id of a destroyed session: %s", async (step) => {
  const { a, b, browser } = await startShop(STEPS[step]!(new MemoryStore()));
  for (const name of ["language", "theme"]) {
    await browser.copy().get(`${b}/out`);
    await browser.copy().get(`${a}/?id_token=late`);
    await browser.get(`${a}/?${name}=1`);
    expect(await browser.json(`${b}/`)).toEqual({ [name]: "1" });
  }
});

test("P3: a request that runs at a logout succeeds, and its cookie begins an empty session", async () => {
  const { a, b, browser, overlap } = await startShop();
  for (const name of ["language", "theme"]) {
    expect(await overlap("/out")).toBe(200);
    expect((await browser.get(`${a}/?id_token=late`)).status).toBe(500);
    expect(await browser.json(`${a}/?${name}=1`)).toEqual({ [name]: "1" });
    expect(await browser.json(`${b}/`)).toEqual({ [name]: "1" });
  }
});

test("data that was not read under an id replaces its session", async () => {
  const store = new MeshStore((await startCluster({ nodes: 1 })).nodes[0]);
  const set = (sid: string, data: object) => store.set(sid, { header: {}, data } as never);
  const get = async (sid: string) => Reflect.get((await store.get(sid))!, "data");
  await Promise.all([set("one", { a: 1 }), set("two", { b: 1 })]);
  await set("two", await get("one"));
  await set("one", { c: 1 });
  expect([await get("one"), await get("two")]).toEqual([{ c: 1 }, { a: 1 }]);
});

test.each<[string, RequestHandler]>([
  ["a page", (_, res) => void res.send("welcome")],
  ["writeHead", (_, res) => void res.writeHead(302, { Location: "/home" }).end("welcome")],
  ["compression", (req, res) => compression()(req, res, () => res.send("welcome"))],
])("a failed save is answered with 500, and spares other responses: %s", async (_, answer) => {
  const { issuer } = await startProvider();
  const cluster = await startCluster({ nodes: 1 });
  const session = { store: new MeshStore(cluster.nodes[0]), name: "login" };
  const options = { issuerBaseURL: issuer, baseURL: "http://shop.test", clientID: "shop" };
  const app = express().use(auth({ ...options, secret: SECRET, session, authRequired: false }));
  const events = new EventEmitter();
  app.get("/stream", (_req, res) => {
    res.write("whole");
    events.once("end", () => res.end());
  });
  app.get("/", (req, res, next) => {
    Reflect.get(req as object, "login").rows = "x".repeat(1_100_000);
    return answer(req, res, next);
  });
  const origin = await cluster.serve(app);
  const stream = await fetch(`${origin}/stream`);
  const { status, text } = await new Browser().get(`${origin}/`);
  events.emit("end");
  expect([status, text.includes("welcome"), await stream.text()]).toEqual([500, false, "whole"]);
});
