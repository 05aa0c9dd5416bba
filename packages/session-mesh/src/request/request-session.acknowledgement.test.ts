/** What a response waits for, and what it says when that does not come. */
import { connect } from "node:net";
import express, { type Express } from "express";
import type { Event, Mesh } from "../index.js";
import { meshSession, type MeshSessionOptions, sessionOf } from "../adapters/express.js";
import type { SessionFailure } from "../adapters/express.js";
import { expect, test } from "vitest";
import {
  type App,
  Browser,
  dataOf,
  PATIENT,
  SECRET,
  startApps,
  until,
  whenOver,
} from "../../../../test/kit/index.js";

function routes(app: Express): void {
  app.get("/plain", (_, res) => void res.send("plain"));
  app.get("/write", (req, res) => ((dataOf(req).n = req.query.n ?? 1), void res.send("written")));
  app.get("/save", async (req, res) => {
    dataOf(req).n = "saved";
    const outcome = await sessionOf(req)
      .save()
      .catch((error: unknown) => error);
    res.json(outcome instanceof Error ? outcome.message : outcome);
  });
  app.get("/logout", (req, res) => (void sessionOf(req).destroy(), void res.redirect("/")));
  app.get("/bad", (req, res) => {
    dataOf(req).n = "overwritten";
    dataOf(req).cart = { items: [() => {}] };
    res.send("never sent");
  });
  app.get("/count", (req, res) => void res.json(dataOf(req).counter("views").increment()));
  app.get("/read", (req, res) => void res.json({ ...sessionOf(req) }));
  app.get("/shared", (_, res) => void res.set("Cache-Control", "public").send("for everyone"));
}

/** Sends a request and shows what has come back so far, to the byte. */
function rawGet(origin: string, path: string, cookie = "") {
  const { port } = new URL(origin);
  const socket = connect(Number(port), "127.0.0.1");
  whenOver(() => socket.destroy());
  let text = "";
  socket.setEncoding("latin1").on("data", (chunk) => (text += String(chunk)));
  socket.write(`GET ${path} HTTP/1.1\r\nHost: a\r\nCookie: ${cookie}\r\n\r\n`);
  return { text: () => text, socket };
}

/** Whole requests to the same process: what was on its way has arrived. */
async function settle(origin: string): Promise<void> {
  for (let count = 0; count < 10; count += 1) await new Browser().get(`${origin}/plain`);
}

test("P1: not one byte of a response leaves before its write is acknowledged", async () => {
  const { a, b, cluster } = await startApps({ routes, mesh: PATIENT });
  const count = ({ events }: App, type: Event["type"]): number =>
    events.filter((event) => event.type === type).length;
  const [committed, integrated] = [count(a, "session-committed"), count(b, "session-integrated")];
  cluster.stall(a.mesh);
  const client = rawGet(a.origin, "/write");
  await until("a has committed", () => count(a, "session-committed") > committed);
  await settle(a.origin);
  expect(client.text()).toBe("");
  expect(count(b, "session-integrated")).toBe(integrated);
  await cluster.heal();
  await until("the response is there", () => client.text().endsWith("written"));
  expect(count(b, "session-integrated")).toBe(integrated + 1);
});

test("P1: save() and the headers of a logout wait as well", async () => {
  const { a, b, cluster } = await startApps({ routes, mesh: PATIENT });
  const browser = new Browser();
  await browser.get(`${a.origin}/write`);
  cluster.stall(a.mesh);
  const cookie = `sm.sid=${browser.cookies.get("sm.sid")!}`;
  const saving = rawGet(a.origin, "/save", cookie);
  const leaving = rawGet(a.origin, "/logout", cookie);
  await until("a has destroyed", () => a.events.some(({ type }) => type === "session-destroyed"));
  await settle(a.origin);
  expect([saving.text(), leaving.text()]).toEqual(["", ""]);
  await cluster.heal();
  await until("both are there", () => /302/.test(leaving.text()) && /200 OK/.test(saving.text()));
  expect(leaving.text()).toContain("Max-Age=0");
  expect((await browser.get(`${b.origin}/read`)).text).toBe("{}");
});

test("P3: a repeated logout waits until the peers have the first", async () => {
  const { a, cluster } = await startApps({ routes, mesh: PATIENT });
  const browser = new Browser();
  await browser.get(`${a.origin}/write`);
  cluster.stall(a.mesh);
  const cookie = `sm.sid=${browser.cookies.get("sm.sid")!}`;
  rawGet(a.origin, "/logout", cookie);
  await until("a has destroyed", () => a.events.some(({ type }) => type === "session-destroyed"));
  const again = rawGet(a.origin, "/logout", cookie);
  await settle(a.origin);
  expect(again.text()).toBe("");
  await cluster.heal();
  await until("it is answered", () => /302/.test(again.text()));
});

test("a response that changed nothing, or asks for no acknowledgement, does not wait", async () => {
  const { a, cluster } = await startApps({ routes, mesh: PATIENT, session: { acks: 0 } });
  const browser = new Browser();
  cluster.stall(a.mesh);
  expect((await browser.get(`${a.origin}/write`)).text).toBe("written");
  expect((await browser.get(`${a.origin}/read`)).text).toBe('{"n":1}');
});

test('with acks: "all", every peer has the write when the response arrives', async () => {
  const { apps: nodes } = await startApps({ nodes: 3, routes, session: { acks: "all" } });
  for (const [index, node] of nodes.entries()) {
    const browser = new Browser();
    await browser.get(`${node.origin}/write?n=${index}`);
    for (const other of nodes) {
      expect((await browser.get(`${other.origin}/read`)).text).toBe(`{"n":"${index}"}`);
    }
    const saved = JSON.parse((await browser.get(`${node.origin}/save`)).text);
    expect(saved).toMatchObject({ status: "committed", acks: 2, degraded: false });
  }
});

test("a write with too few peers is answered and reported as degraded", async () => {
  const { a: alone } = await startApps({ nodes: 1, routes });
  const answer = await new Browser().get(`${alone.origin}/write`);
  expect([answer.status, answer.setCookies.length]).toEqual([200, 1]);
  const settled = alone.events.filter(({ type }) => type === "acks-settled");
  expect(settled).toMatchObject([{ wanted: 1, got: 0, degraded: true }]);
});

test('onDegraded: "fail" answers 503 with nothing of the response, and save() fails', async () => {
  const failures: SessionFailure[] = [];
  const onFailure = (failure: SessionFailure): void => void failures.push(failure);
  const { a: alone } = await startApps({
    nodes: 1,
    routes,
    session: { onDegraded: "fail", onFailure },
  });
  const browser = new Browser();
  const answer = await browser.get(`${alone.origin}/write`);
  expect([answer.status, answer.text]).toEqual([503, "Service Unavailable\n"]);
  expect(answer.setCookies).toEqual([]);
  expect(answer.headers.get("etag")).toBe(null);
  expect(failures).toMatchObject([{ code: "degraded", status: 503, isTooLate: false }]);
  expect((await browser.get(`${alone.origin}/save`)).status).toBe(503);
  expect((await browser.get(`${alone.origin}/read`)).status).toBe(200);
});

test('with onDegraded: "fail", save() rejects before the headers are sent', async () => {
  const seen: unknown[] = [];
  const { a: alone } = await startApps({
    nodes: 1,
    session: { onDegraded: "fail" },
    routes: (app) =>
      app.get("/", async (req, res) => {
        dataOf(req).n = 1;
        await sessionOf(req)
          .save()
          .catch((error: { code: string; message: string }) => seen.push(error.code));
        seen.push(res.headersSent);
        res.send("never sent");
      }),
  });
  expect((await new Browser().get(alone.origin)).status).toBe(503);
  expect(seen).toEqual(["degraded", false]);
});

test("an unstorable value gives a generic 500, is logged and changes nothing", async () => {
  const failures: SessionFailure[] = [];
  const onFailure = (failure: SessionFailure): void => void failures.push(failure);
  const { a } = await startApps({ routes, session: { onFailure } });
  const browser = new Browser();
  await browser.get(`${a.origin}/write`);
  const answer = await browser.get(`${a.origin}/bad`);
  expect([answer.status, answer.text]).toEqual([500, "Internal Server Error\n"]);
  expect(failures).toMatchObject([{ code: "unsupported-value", status: 500 }]);
  expect(failures[0]!.error.message).toContain("session.cart.items[0]");
  expect((await browser.get(`${a.origin}/read`)).text).toBe('{"n":1}');
});

test("a response that onFailure returns replaces the default error response", async () => {
  const { a } = await startApps({
    nodes: 1,
    routes,
    session: {
      onFailure: ({ status, code }) => ({
        status,
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ code }),
      }),
    },
  });
  const answer = await new Browser().get(`${a.origin}/bad`);
  expect(answer.status).toBe(500);
  expect(answer.headers.get("content-type")).toBe("application/json");
  expect(answer.text).toBe('{"code":"unsupported-value"}');
});

test("P14: at the limit a new session is refused with the remedy, and live ones stay", async () => {
  const failures: SessionFailure[] = [];
  const onFailure = (failure: SessionFailure): void => void failures.push(failure);
  const { a } = await startApps({
    nodes: 1,
    routes,
    session: { onFailure },
    mesh: { limits: { sessionsMax: 1 } },
  });
  const first = new Browser();
  await first.get(`${a.origin}/write`);
  const refused = await new Browser().get(`${a.origin}/write`);
  expect([refused.status, refused.setCookies]).toEqual([503, []]);
  expect(failures).toMatchObject([{ code: "full" }]);
  expect(failures[0]!.error.message).toMatch(/reached `sessionsMax`\. Raise `limits\.sessionsMax`/);
  expect((await new Browser().get(`${a.origin}/save`)).status).toBe(503);
  expect((await first.get(`${a.origin}/write?n=2`)).text).toBe("written");
});

test("a session replaced by another object is a 500 that names the remedy", async () => {
  const failures: SessionFailure[] = [];
  const app = (mesh: Mesh, options: MeshSessionOptions): Express => {
    const made = express();
    made.use(meshSession(mesh, { ...options, secret: SECRET }));
    return made.get("/", (req, res) => {
      (req as { session?: unknown }).session = { user: "ada" };
      res.send("never sent");
    });
  };
  const onFailure = (failure: SessionFailure): void => void failures.push(failure);
  const { a } = await startApps({ nodes: 1, app, session: { onFailure } });
  expect((await new Browser().get(a.origin)).status).toBe(500);
  expect(failures[0]!.error.message).toContain("Assign its properties instead");
});

test("an invalid cookie attribute throws where it is assigned, and nothing is stored", async () => {
  const { a } = await startApps({
    nodes: 1,
    routes: (app) =>
      app.get("/", (req, res) => {
        sessionOf(req).cookie.domain = "no; such=domain";
        dataOf(req).n = 1;
        res.send("never sent");
      }),
  });
  const { status, setCookies } = await new Browser().get(a.origin);
  expect([status, setCookies]).toEqual([500, []]);
  expect(a.mesh.status().sessions).toMatchObject({ hot: 0, cold: 0 });
});

test("an answer of onFailure that cannot be sent ends the connection", async () => {
  const { a } = await startApps({
    nodes: 1,
    routes,
    session: {
      onDegraded: "fail",
      onFailure: ({ status }) => ({ status, headers: { "bad name": "" }, body: "" }),
    },
  });
  await expect(new Browser().get(`${a.origin}/write`)).rejects.toThrow();
});

test("the middleware passes an error to `next` when the mesh is closed", async () => {
  const { a } = await startApps({
    nodes: 1,
    app: (mesh, options) => {
      const withSession = meshSession(mesh, options);
      return (req, res) =>
        withSession(req, res, (error) => void res.end((error as { code: string }).code));
    },
  });
  await a.mesh.close();
  expect((await new Browser().get(a.origin)).text).toBe("closed");
});

test("a response that shared caches may store carries no version cookie", async () => {
  const { a, cluster } = await startApps({ routes, mesh: PATIENT, session: { acks: 0 } });
  cluster.stall(a.mesh);
  const browser = new Browser();
  await browser.get(`${a.origin}/write`);
  const [session] = browser.cookies;
  browser.cookies.clear();
  browser.cookies.set(...session!);
  const shared = await browser.get(`${a.origin}/shared`);
  expect([shared.setCookies, shared.headers.get("cache-control")]).toEqual([[], "public"]);
  const own = await browser.get(`${a.origin}/read`);
  expect(own.setCookies).toEqual([expect.stringMatching(/^sm\.sid-/)]);
  expect(own.headers.get("cache-control")).toBe("private");
});
