/** What users see of a node at its limits (P14), through our middleware and through `MeshStore`. */
import express from "express";
import session from "express-session";
import type { Limits } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { Browser, SECRET, startApps } from "../../../kit/index.js";

type Data = Record<string, unknown> & { regenerate(done: () => void): void };

describe.each(["meshSession", "MeshStore"])("%s at a limit", (kind) => {
  async function start(limits: Partial<Limits>) {
    const { a, cluster } = await startApps({
      nodes: 1,
      mesh: { limits },
      app: (mesh) => {
        const [secret, cookie] = [SECRET, { maxAge: 10_000 }];
        const app = express().set("env", "test");
        const store = { store: new MeshStore(mesh), resave: false, saveUninitialized: false };
        app.use(
          kind === "MeshStore"
            ? session({ secret, cookie, ...store })
            : meshSession(mesh, { secret, cookie, onFailure: () => {} }),
        );
        const dataOf = (req: object): Data => (req as { session: Data }).session;
        app.get("/cart", (req, res) => {
          if (req.query.size) dataOf(req).cart = "x".repeat(Number(req.query.size));
          res.json({ size: String(dataOf(req).cart ?? "").length, user: dataOf(req).user });
        });
        // Like many applications, it does not look at the error.
        return app.get("/login", (req, res) =>
          dataOf(req).regenerate(() => {
            dataOf(req).user = "ada";
            res.redirect("/cart");
          }),
        );
      },
    });
    const [cart, login] = [`${a.origin}/cart`, `${a.origin}/login`];
    return { cart, login, cluster, user: new Browser() };
  }

  test("refuses a new visitor with 503 and Retry-After, until a session expires", async () => {
    const { cart, cluster, user } = await start({ sessionsMax: 1 });
    await user.get(`${cart}?size=1`);
    const refused = await new Browser().get(`${cart}?size=1`);
    expect(refused).toMatchObject({ status: 503, setCookies: [] });
    expect(refused.headers.get("retry-after")).toBe("30");
    await cluster.clock.advance(11_000);
    expect((await new Browser().get(`${cart}?size=1`)).status).toBe(200);
  });

  test("lets a user with a session write and log in", async () => {
    const { cart, login, user } = await start({ sessionsBytesMax: 20_000 });
    await user.get(`${cart}?size=10`);
    while ((await new Browser().get(`${cart}?size=500`)).status === 200);
    expect((await user.get(`${cart}?size=100`)).status).toBe(200);
    expect((await user.get(login)).status).toBe(302);
    expect(await user.json(cart)).toEqual({ size: 0, user: "ada" });
  });

  test("far above the limit, leaves the session of a refused login, which can shrink", async () => {
    const { cart, login, user } = await start({ sessionsBytesMax: 2_000 });
    await user.get(`${cart}?size=5000`);
    expect(await user.get(login)).toMatchObject({ status: 503, setCookies: [] });
    expect(await user.json(cart)).toEqual({ size: 5_000 });
    expect((await user.get(`${cart}?size=5001`)).status).toBe(503);
    expect((await user.get(`${cart}?size=4000`)).status).toBe(200);
    expect(await user.json(cart)).toEqual({ size: 4_000 });
  });
});
