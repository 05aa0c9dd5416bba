/** The code for h3 under "React Router and h3" runs. React Router's is that of its example. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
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
  await (await load<{ mesh: Mesh }>("server.js")).mesh.close({ drain: false });
  rmSync(folder, { recursive: true });
});

function write(path: string, text: string): void {
  mkdirSync(join(folder, dirname(path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

async function load<Module>(path: string): Promise<Module> {
  return (await import(pathToFileURL(join(folder, path)).href)) as Module;
}

function requestAfter(response?: Response): Request {
  const cookie = response?.headers.getSetCookie().map((line) => line.split(";")[0]) ?? [];
  return new Request("http://app.example/", { headers: { cookie: cookie.join("; ") } });
}

test("the guide's h3 server keeps a session", async () => {
  type Server = { fetch: (request: Request) => Promise<Response> };
  const { fetch } = await load<Server>("server.js");
  const { withSession } = await load<{ withSession: WithSession }>("server.js");
  const login = await withSession(requestAfter(), (session) => {
    session.counter("views").increment();
    return new Response("in");
  });
  expect(await (await fetch(requestAfter(login))).json()).toEqual({ views: 1 });
  expect(await (await fetch(requestAfter())).json()).toEqual({});
});

test("the guide's server.js gets the same node when a dev server evaluates it again", async () => {
  write("saved.js", readFileSync(join(folder, "server.js"), "utf8"));
  const [first, second] = [
    await load<{ mesh: Mesh }>("server.js"),
    await load<{ mesh: Mesh }>("saved.js"),
  ];
  expect(second.mesh).toBe(first.mesh);
});

test("the guide's h3 server has a readiness route", async () => {
  const { fetch } = await load<{ fetch: (request: Request) => Promise<Response> }>("server.js");
  const response = await fetch(new Request("http://app.example/readyz"));
  expect(await response.json()).toMatchObject({ ready: true });
});
