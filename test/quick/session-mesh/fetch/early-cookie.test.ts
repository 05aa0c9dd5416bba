/** A request that comes with a jar. examples.builds.test.ts has the same under SvelteKit itself. */
import { ResponseCookies } from "@edge-runtime/cookies";
import { meshSession, type RequestSession } from "session-mesh/fetch";
import { expect, test } from "vitest";
import { SECRET, startNode } from "../../../kit/index.js";

type Shop = RequestSession & { n?: number };

/** Serves one request. Like SvelteKit's `resolve`, the handler's response has the jar's cookies. */
async function serve(handle: (session: Shop, inner: () => Promise<unknown>) => Promise<unknown>) {
  const withSession = meshSession(await startNode(), { secret: SECRET });
  const requestWith = (lines: string[]) => {
    const cookie = lines.map((line) => line.split(";")[0]).join("; ");
    return new Request("http://app.example/", { headers: { cookie } });
  };
  const read = async (lines: string[]): Promise<unknown> =>
    (await withSession(requestWith(lines), (session) => Response.json({ ...session }))).json();
  const headers = new Headers();
  const cookies = new ResponseCookies(headers).set("theme", "dark");
  const response = await withSession({ request: requestWith([]), cookies }, async (session) => {
    await handle(session, () => read(headers.getSetCookie()));
    return new Response("", { headers });
  });
  const sent = response.headers.getSetCookie();
  const names = sent.map((line) => line.split("=")[0]);
  return { names, next: await read(sent), inJar: await read(headers.getSetCookie()) };
}

test("a call with the jar's cookies has the session after a save, and not before", async () => {
  const { names, next } = await serve(async (session, inner) => {
    session.n = 1;
    expect(await inner()).toEqual({});
    await session.save();
    expect(await inner()).toEqual({ n: 1 });
    await session.regenerate();
    session.n = 2;
    await session.save();
    expect(await inner()).toEqual({ n: 2 });
  });
  expect([names, next]).toEqual([["theme", "sm.sid"], { n: 2 }]);
});

test.each(["destroy", "regenerate"] as const)(
  "after a save and a %s, the ended id is not sent",
  async (end) => {
    const { names } = await serve(async (session) => {
      await session.save();
      await session[end]();
    });
    expect(names).toEqual(["theme"]);
  },
);

test("the response and the jar both end with the last id", async () => {
  const { names, next, inJar } = await serve(async (session) => {
    await session.save();
    await session.regenerate();
    session.n = 3;
  });
  expect([names, next, inJar]).toEqual([["theme", "sm.sid"], { n: 3 }, { n: 3 }]);
});

test("a login in an inner request wins over the session that the outer one saved", async () => {
  const withSession = meshSession(await startNode(), { secret: SECRET });
  const requestAfter = (headers: Headers) => {
    const cookie = headers.getSetCookie().map((line) => line.split(";")[0]);
    return new Request("http://app.example/", { headers: { cookie: cookie.join("; ") } });
  };
  const jar = new Headers();
  const event = { request: requestAfter(jar), cookies: new ResponseCookies(jar) };
  const { headers } = await withSession(event, async (outer) => {
    await outer.save();
    const inner = await withSession(requestAfter(jar), async (session: Shop) => {
      await session.regenerate();
      session.n = 4;
      return new Response();
    });
    return new Response("", { headers: { "set-cookie": inner.headers.getSetCookie()[0]! } });
  });
  expect([headers.getSetCookie().length, headers.get("cache-control")]).toEqual([1, "private"]);
  const next = await withSession(requestAfter(headers), (session) => Response.json({ ...session }));
  expect(await next.json()).toEqual({ n: 4 });
});

test.each([
  ["save", "save", { n: 5 }],
  ["regenerate", "save", { n: 5 }],
  ["save", "destroy", {}],
] as const)("%s, a login in an inner request, and %s leave %j", async (first, last, expected) => {
  const withSession = meshSession(await startNode(), { secret: SECRET });
  const headers = new Headers();
  const cookies = new ResponseCookies(headers);
  const requestAfter = (lines: string[]) =>
    new Request("http://app.example/", {
      headers: { cookie: lines.map((line) => line.split(";")[0]).join("; ") },
    });
  const earlier = await withSession(requestAfter([]), async (session) => {
    if (first === "regenerate") await session.save();
    return new Response();
  });
  const request = requestAfter(earlier.headers.getSetCookie());
  const response = await withSession({ request, cookies }, async (outer) => {
    await outer[first]();
    await outer.save();
    const inner = await withSession(requestAfter(headers.getSetCookie()), async (session: Shop) => {
      await session.regenerate();
      session.n = 5;
      return new Response();
    });
    cookies.set(new ResponseCookies(inner.headers).get("sm.sid")!);
    await outer[last]();
    return new Response("", { headers });
  });
  const sent = response.headers.getSetCookie().filter((line) => line.startsWith("sm.sid="));
  const next = await withSession(requestAfter(sent.slice(-1)), (session) =>
    Response.json({ ...session }),
  );
  expect(await next.json()).toEqual(expected);
});

test("a save succeeds although the jar is closed", async () => {
  const withSession = meshSession(await startNode(), { secret: SECRET });
  const set = (): never => {
    throw new Error("closed");
  };
  const event = {
    request: new Request("http://app.example/"),
    cookies: { get: () => undefined, set },
  };
  const response = await withSession(event, async (session) => {
    await session.save();
    return new Response();
  });
  expect(response.headers.getSetCookie()).toHaveLength(1);
});
