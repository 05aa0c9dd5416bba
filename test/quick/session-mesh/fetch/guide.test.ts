/** The guide's code for React Router and h3 runs. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { createStaticHandler, redirect, RouterContextProvider } from "react-router";
import type { Mesh } from "session-mesh";
import type { WithSession } from "session-mesh/fetch";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ROOT } from "../../../kit/sources.js";

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(ROOT, "test/quick/session-mesh/fetch/guide-"));
  const guide = readFileSync(join(ROOT, "docs/guides/NODE-FRAMEWORKS.md"), "utf8");
  for (const [, path = "", code = ""] of guide.matchAll(/```js\n\/\/ (\S+)\n([\s\S]*?)```/g)) {
    write(path, code);
  }
});

afterAll(async () => {
  await (await load<{ mesh: Mesh }>("session.js")).mesh.close({ drain: false });
  rmSync(folder, { recursive: true });
});

function write(path: string, text: string): void {
  mkdirSync(join(folder, dirname(path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

async function load<Module>(path: string): Promise<Module> {
  return (await import(pathToFileURL(join(folder, path)).href)) as Module;
}

function requestAfter(response?: Response, init: RequestInit = {}): Request {
  const cookie = response?.headers.getSetCookie().map((line) => line.split(";")[0]) ?? [];
  return new Request("http://app.example/", { ...init, headers: { cookie: cookie.join("; ") } });
}

test("the guide's React Router middleware keeps a session", async () => {
  type Loaded = { context: RouterContextProvider };
  const { sessionContext, sessionMiddleware } = await load<Record<string, never>>(
    "app/session-middleware.js",
  );
  const loader = ({ context }: Loaded): Response => {
    const session = context.get(sessionContext as never) as { user?: string };
    if (session.user !== undefined) return Response.json(session);
    session.user = "ada";
    throw redirect("/");
  };
  const routes = [{ id: "root", path: "/", middleware: [sessionMiddleware], loader }];
  const { queryRoute } = createStaticHandler(routes as never);
  const serve = (request: Request): Promise<Response> =>
    queryRoute(request, {
      requestContext: new RouterContextProvider(),
      // As the server of React Router does.
      generateMiddlewareResponse: (query) =>
        query(request).catch((thrown: Response) => thrown) as Promise<Response>,
    }) as Promise<Response>;
  const first = await serve(requestAfter());
  expect(first.status).toBe(302);
  expect(await (await serve(requestAfter(first))).json()).toEqual({ user: "ada" });
  expect((await serve(requestAfter())).status).toBe(302);
});

test("the guide's h3 server keeps a session", async () => {
  type Server = { fetch: (request: Request) => Promise<Response> };
  const { fetch } = await load<Server>("server.js");
  const { withSession } = await load<{ withSession: WithSession }>("session.js");
  const login = await withSession(requestAfter(), (session) => {
    session.counter("views").increment();
    return new Response("in");
  });
  expect(await (await fetch(requestAfter(login))).json()).toEqual({ views: 1 });
  expect(await (await fetch(requestAfter())).json()).toEqual({});
});

test("the guide's session.js gets the same node when a dev server evaluates it again", async () => {
  write("saved.js", readFileSync(join(folder, "session.js"), "utf8"));
  const [first, second] = [
    await load<{ mesh: Mesh }>("session.js"),
    await load<{ mesh: Mesh }>("saved.js"),
  ];
  expect(second.mesh).toBe(first.mesh);
});

test("the guide's React Router and h3 have a readiness route", async () => {
  const { loader } = await load<{ loader: () => Response }>("app/routes/readyz.js");
  const { fetch } = await load<{ fetch: (request: Request) => Promise<Response> }>("server.js");
  for (const response of [loader(), await fetch(new Request("http://app.example/readyz"))]) {
    expect(await response.json()).toMatchObject({ ready: true });
  }
});
