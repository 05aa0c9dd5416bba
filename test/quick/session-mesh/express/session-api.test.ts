/** express-session's `req.session` API on Express 5, Express 4 and node:http, each on two nodes. */
import { createRequire } from "node:module";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import express5 from "express";
import type { Mesh } from "session-mesh";
import { meshSession, type MeshSessionOptions, sessionOf } from "session-mesh/express";
import { describe, expect, test } from "vitest";
import { Browser, dataOf, startApps } from "../../../kit/index.js";

const express4 = createRequire(import.meta.url)("express4") as typeof express5;

type Request = IncomingMessage & { sessionID?: string; session?: unknown };
type Handler = (req: Request, answer: (body?: unknown) => void) => unknown;

/** One handler a path, on whatever framework. */
const handlers: Record<string, Handler> = {
  "/read": (req, answer) => answer({ ...sessionOf(req) }),
  "/id": (req, answer) => answer([sessionOf(req).id, req.sessionID]),
  "/login": (req, answer) => ((dataOf(req).user = "ada"), answer()),
  "/add": (req, answer) => {
    const session = dataOf(req);
    session.cart ??= { items: [] };
    session.cart.items.push("book");
    answer(session.cart.items.length);
  },
  "/delete": (req, answer) => (delete dataOf(req).user, answer()),
  "/save": async (req, answer) => {
    dataOf(req).views = 1;
    answer((await sessionOf(req).save()).status);
  },
  "/save-callback": (req, answer) => {
    const session = dataOf(req);
    session.views = 2;
    const returned = session.save((error) => answer({ error, chained: returned === session }));
  },
  "/reload": async (req, answer) => {
    dataOf(req).user = "mallory";
    await sessionOf(req).reload();
    answer({ ...sessionOf(req) });
  },
  "/reload-callback": (req, answer) => {
    dataOf(req).user = "mallory";
    sessionOf(req).reload((error) => answer({ error, ...sessionOf(req) }));
  },
  "/regenerate": async (req, answer) => {
    const before = sessionOf(req).id;
    await sessionOf(req).regenerate();
    const wasEmpty = Object.keys(sessionOf(req)).length === 0;
    dataOf(req).user = "bob";
    answer({ isNew: before !== sessionOf(req).id, wasEmpty, sessionID: req.sessionID });
  },
  "/regenerate-callback": (req, answer) =>
    sessionOf(req).regenerate((error) => {
      dataOf(req).user = "eve";
      sessionOf(req).save(() => answer({ error }));
    }),
  "/destroy": async (req, answer) => {
    await sessionOf(req).destroy();
    answer({ session: req.session === undefined });
  },
  "/destroy-callback": (req, answer) =>
    sessionOf(req).destroy((error) => answer({ error, session: req.session === undefined })),
  "/count": (req, answer) => answer(sessionOf(req).counter("views").increment()),
  "/count-twice": (req, answer) => {
    const views = sessionOf(req).counter("views");
    views.increment();
    views.increment(3);
    views.decrement();
    answer([views.value, dataOf(req).views]);
  },
  "/null": (req, answer) => {
    dataOf(req).user = "nobody";
    req.session = null;
    answer();
  },
};

function frameworkApp(create: typeof express5) {
  return (mesh: Mesh, options: MeshSessionOptions): RequestListener => {
    const app = create();
    app.use(meshSession(mesh, options));
    for (const [path, handler] of Object.entries(handlers)) {
      app.get(path, (req, res) => handler(req, (body) => res.json(body ?? null)));
    }
    return app;
  };
}

function bareApp(mesh: Mesh, options: MeshSessionOptions): RequestListener {
  const withSession = meshSession(mesh, options);
  return (req: IncomingMessage, res: ServerResponse) => {
    withSession(req, res, () => {
      handlers[req.url ?? ""]?.(req, (body) => res.end(JSON.stringify(body ?? null)));
    });
  };
}

describe.each([
  ["Express 5", frameworkApp(express5)],
  ["Express 4", frameworkApp(express4)],
  ["node:http", bareApp],
])("%s", (_, app) => {
  async function start() {
    const { a, b } = await startApps({ app, session: { acks: "all" } });
    const browser = new Browser();
    return {
      browser,
      onA: (path: string) => browser.json(a.origin + path),
      onB: (path: string) => browser.json(b.origin + path),
    };
  }

  test("assignments and in-place changes on one node are readable on another", async () => {
    const { onA, onB } = await start();
    await onA("/login");
    expect(await onB("/add")).toBe(1);
    expect(await onA("/add")).toBe(2);
    expect(await onB("/read")).toEqual({ user: "ada", cart: { items: ["book", "book"] } });
    await onB("/delete");
    expect(await onA("/read")).toEqual({ cart: { items: ["book", "book"] } });
  });

  test("session.id equals req.sessionID and stays the same between requests", async () => {
    const { onA, onB } = await start();
    await onA("/login");
    const [id, sessionID] = (await onA("/id")) as string[];
    expect(id).toMatch(/^[\w-]{22,}$/);
    expect(sessionID).toBe(id);
    expect(await onB("/id")).toEqual([id, id]);
  });

  test("save returns a promise, or the session when it is given a callback", async () => {
    const { onA, onB } = await start();
    expect(await onA("/save")).toBe("committed");
    expect(await onB("/save")).toBe("unchanged");
    expect(await onA("/save-callback")).toEqual({ chained: true });
    expect(await onB("/read")).toEqual({ views: 2 });
  });

  test("reload drops what was not saved", async () => {
    const { onA, onB } = await start();
    await onA("/login");
    expect(await onB("/reload")).toEqual({ user: "ada" });
    expect(await onA("/reload-callback")).toEqual({ user: "ada" });
    expect(await onB("/read")).toEqual({ user: "ada" });
  });

  test("regenerate begins an empty session under a new id", async () => {
    const { onA, onB } = await start();
    await onA("/login");
    const [id] = (await onA("/id")) as string[];
    const { sessionID, ...rest } = (await onB("/regenerate")) as Record<string, unknown>;
    expect(rest).toEqual({ isNew: true, wasEmpty: true });
    expect(await onA("/id")).toEqual([sessionID, sessionID]);
    expect(sessionID).not.toBe(id);
    expect(await onA("/read")).toEqual({ user: "bob" });
    expect(await onA("/regenerate-callback")).toEqual({});
    expect(await onB("/read")).toEqual({ user: "eve" });
  });

  test.each(["/destroy", "/destroy-callback"])(
    "P3: %s ends the session on both nodes",
    async (path) => {
      const { onA, onB, browser } = await start();
      await onA("/login");
      const cookies = new Map(browser.cookies);
      expect(await onB(path)).toEqual({ session: true });
      expect(browser.cookies.size).toBe(0);
      for (const [name, value] of cookies) browser.cookies.set(name, value);
      expect(await onA("/read")).toEqual({});
      expect(await onB("/read")).toEqual({});
    },
  );

  test("a counter keeps counting across requests and reads as a number", async () => {
    const { onA, onB } = await start();
    expect(await onA("/count")).toBe(1);
    expect(await onB("/count-twice")).toEqual([4, 4]);
    expect(await onA("/read")).toEqual({ views: 4 });
  });

  test("req.session = null leaves the stored session alone", async () => {
    const { onA, onB } = await start();
    await onA("/login");
    await onB("/null");
    expect(await onA("/read")).toEqual({ user: "ada" });
  });
});
