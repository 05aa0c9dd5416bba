/** The further examples of docs/FETCH.md, each in its framework, or called as that calls it. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { createStaticHandler, redirect, RouterContextProvider } from "react-router";
import type { Mesh } from "session-mesh";
import type { CookieJar, RequestSession, WithSession } from "session-mesh/fetch";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ROOT } from "../tidy/sources.js";

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(ROOT, "test/fetch/guide-"));
  const guide = readFileSync(join(ROOT, "docs/FETCH.md"), "utf8");
  for (const [, path = "", code = ""] of guide.matchAll(/```js\n\/\/ (\S+)\n([\s\S]*?)```/g)) {
    write(path, code);
  }
  // Next itself hands out the cookies of the request that it serves.
  write("node_modules/next/package.json", '{ "exports": { "./headers": "./headers.mjs" } }');
  write(
    "node_modules/next/headers.mjs",
    "export const cookies = async () => globalThis.nextCookies;",
  );
});

afterAll(async () => {
  const { mesh } = globalThis as { mesh?: Promise<Mesh> };
  await (await mesh)?.close({ drain: false });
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

test("the guide's Next route handler keeps a session", async () => {
  const { POST } = await load<{ POST: (request: Request) => Promise<Response> }>(
    "app/cart/route.js",
  );
  const first = await POST(requestAfter(undefined, { method: "POST", body: "apple" }));
  expect(await first.json()).toEqual(["apple"]);
  const second = await POST(requestAfter(first, { method: "POST", body: "pear" }));
  expect(await second.json()).toEqual(["apple", "pear"]);
});

test("the guide's Next server action keeps a session", async () => {
  const { login } = await load<{ login: (form: FormData) => Promise<void> }>("app/actions.js");
  const { withSession } = await load<{ withSession: WithSession }>("session.js");
  const values = new Map<string, string>();
  const jar: CookieJar = {
    get: (name) => values.get(name),
    set: (name, value) => void values.set(name, value),
  };
  Object.assign(globalThis, { nextCookies: jar });
  const form = new FormData();
  form.set("user", "ada");
  await login(form);
  expect(await withSession(jar, (session) => ({ ...session }))).toEqual({ user: "ada" });
});

test("the guide's SvelteKit hook keeps a session", async () => {
  type Event = { request: Request; locals: { session?: RequestSession } };
  type Handle = (input: { event: Event; resolve: (event: Event) => Response }) => Promise<Response>;
  const { handle } = await load<{ handle: Handle }>("src/hooks.server.js");
  const resolve = ({ locals: { session } }: Event): Response => {
    session?.counter("views").increment();
    return Response.json({ ...session });
  };
  const first = await handle({ event: { request: requestAfter(), locals: {} }, resolve });
  const second = await handle({ event: { request: requestAfter(first), locals: {} }, resolve });
  expect(await second.json()).toEqual({ views: 2 });
});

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
});
