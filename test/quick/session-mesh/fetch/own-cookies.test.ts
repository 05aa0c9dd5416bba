/** A cookie reaches only the user that it is for, whatever objects an app uses again. */
import { createServer } from "node:http";
import { getRequestListener } from "@hono/node-server";
import { Hono } from "hono";
import { meshSession as fetchSession } from "session-mesh/fetch";
import { meshSession as honoSession } from "session-mesh/hono";
import { expect, test } from "vitest";
import { Browser, dataOf, listen, SECRET, startApps, startNode } from "../../../kit/index.js";

const login = (session: object): object => Object.assign(session, { user: "ada" });

test("a Response that the app uses again gets no cookie", async () => {
  const withSession = fetchSession(await startNode(), { secret: SECRET });
  const shared = new Response(null, { status: 204, statusText: "Done", headers: { "x-a": "b" } });
  const response = await withSession(
    new Request("http://app.example/"),
    (session) => (login(session), shared),
  );
  expect([response.status, response.statusText, response.headers.get("x-a")]).toEqual([
    204,
    "Done",
    "b",
  ]);
  expect(response.headers.getSetCookie()).toHaveLength(1);
  expect([...shared.headers]).toEqual([["x-a", "b"]]);
});

test.each(["middleware", "withSession"])(
  "Headers that a Hono app uses again get no cookie: %s",
  async (way) => {
    const mesh = await startNode();
    const headers = new Headers({ "content-type": "application/json" });
    const app = new Hono();
    const withSession = fetchSession(mesh, { secret: SECRET });
    if (way === "middleware") app.use(honoSession(mesh, { secret: SECRET }));
    const answer = (session: object): Response => (login(session), new Response("{}", { headers }));
    app.get("/in", (c) =>
      way === "middleware" ? answer(c.var.session) : withSession(c.req.raw, answer),
    );
    app.get("/other", () => new Response("{}", { headers }));
    const origin = await listen(createServer(getRequestListener(app.fetch)));
    expect((await new Browser().get(`${origin}/in`)).setCookies).toHaveLength(1);
    expect((await new Browser().get(`${origin}/other`)).setCookies).toEqual([]);
  },
);

test.each(["setHeader", "writeHead"])(
  "a list of cookies that an Express app gives to %s stays as it is",
  async (way) => {
    const shared = ["consent=1"];
    const { a } = await startApps({
      nodes: 1,
      routes: (app) =>
        app.get("/", (req, res) => {
          dataOf(req).user = "ada";
          if (way === "setHeader") res.setHeader("Set-Cookie", shared).end();
          else res.writeHead(200, ["Set-Cookie", shared, "Set-Cookie", "theme=dark"]).end();
        }),
    });
    const { setCookies } = await new Browser().get(a.origin);
    expect([setCookies[0], setCookies.at(-1)]).toEqual([
      "consent=1",
      expect.stringMatching(/^sm\.sid=/),
    ]);
    expect(shared).toEqual(["consent=1"]);
  },
);

test("finish refuses headers that carry another user's cookie", async () => {
  const { open } = fetchSession(await startNode(), { secret: SECRET });
  const headers = new Headers();
  const first = await open(new Request("http://app.example/"));
  login(first.session);
  await first.finish(headers);
  const second = await open(new Request("http://app.example/"));
  await expect(second.finish(headers)).rejects.toThrow("SM_HEADERS_REUSED");
});

test.each([
  ["/shop", "/shop", true],
  ["/shop", "/shop?a=1", true],
  ["/shop", "/shop/cart", true],
  ["/shop", "/shopping-guide", false],
  ["/shop/", "/shop", false],
  ["/shop/", "/shop/cart", true],
])("with the cookie path %s, a GET of %s starts a session: %s", async (path, asked, isStarted) => {
  const session = { cookie: { path } };
  const { a } = await startApps({
    nodes: 1,
    session,
    routes: (app) => app.use((req, res) => void res.json("session" in req && login(dataOf(req)))),
  });
  expect((await new Browser().get(a.origin + asked)).setCookies.length > 0).toBe(isStarted);
  const withSession = fetchSession(a.mesh, { secret: SECRET, ...session });
  const response = await withSession(new Request(a.origin + asked), (own) =>
    Response.json(login(own)),
  );
  expect(response.headers.has("set-cookie")).toBe(isStarted);
});

test.each([{ method: "POST" }, { headers: { "x-forwarded-prefix": "/shop" } }])(
  "withSession starts a session outside the cookie's path for %o",
  async (init) => {
    const withSession = fetchSession(await startNode(), {
      secret: SECRET,
      cookie: { path: "/shop" },
    });
    const request = new Request("http://app.example/login", init);
    const response = await withSession(request, (session) => Response.json(login(session)));
    expect(response.headers.getSetCookie()).toHaveLength(1);
  },
);

test.each([
  [{ name: "__Host-sid", cookie: { domain: "shop.example" } }, "no `domain`"],
  [{ name: "__host-sid", cookie: { path: "/app" } }, "no `path`"],
  [{ name: "__Secure-sid", cookie: { secure: false } }, "needs `secure`"],
  [{ name: "__Host-Http-sid", cookie: { httpOnly: false } }, "needs `httpOnly`"],
  [{ cookie: { partitioned: true, secure: false } }, "`partitioned` needs"],
  [{ name: "__Host-sid" }, undefined],
])("the options %o get the warning %s", async (options, warning) => {
  const lines: string[] = [];
  fetchSession(await startNode({ log: (line) => lines.push(line) }), {
    secret: SECRET,
    ...options,
  });
  expect(lines).toEqual(warning ? [expect.stringContaining(warning)] : []);
});

test("an attribute's name is plain text in the error that is logged", async () => {
  let message = "";
  const withSession = fetchSession(await startNode(), {
    secret: SECRET,
    onFailure: ({ error }) => void (message = error.message),
  });
  await withSession(new Request("http://app.example/"), (session) => {
    Object.assign(session, { "a\n\u009b2J\u202e\u2028": new Map() });
    return new Response();
  });
  expect(message).toContain(String.raw`session.["a\n\u009b2J\u202e\u2028"]`);
});

test("idLength 32 makes short ids", async () => {
  const withSession = fetchSession(await startNode(), { secret: SECRET, idLength: 32 });
  const response = await withSession(
    new Request("http://app.example/"),
    ({ id }) => new Response(id),
  );
  expect(await response.text()).toMatch(/^[\w-]{32}$/);
});
