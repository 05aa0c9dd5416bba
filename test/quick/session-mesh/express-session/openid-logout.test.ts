/** The back-channel logout of express-openid-connect, over MeshStore on two nodes. */
import { generateKeyPairSync, sign } from "node:crypto";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import express from "express";
import { MeshStore } from "session-mesh/express-session";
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

test("the provider logs a user out on every node, after each login", async () => {
  const { issuer, token } = await startProvider();
  const cluster = await startCluster({ nodes: 2 });
  const serve = cluster.nodes.map((mesh) => {
    const session = { store: new MeshStore(mesh) };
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
