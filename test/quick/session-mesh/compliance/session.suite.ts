/**
 * What a session does in every framework, over two linked nodes. A framework turns the routes below into
 * its own, with compression before the session.
 */
import type { RequestListener } from "node:http";
import type { Mesh } from "session-mesh";
import type { MeshSessionOptions, Session, SessionFailure } from "session-mesh/express";
import { sessionDoc } from "session-mesh/yjs";
import { describe, expect, test } from "vitest";
import {
  type AppsOptions,
  Browser,
  Gate,
  SECRET,
  startApps,
  type TestData,
  until,
  whenOver,
} from "../../../kit/index.js";
import { type RaceApp, testRaces } from "../merging/races.suite.js";

/** A request, as the routes see it. */
export interface Visit {
  readonly session: Session & TestData;
  readonly query: URLSearchParams;
}

/** What a route answers; text in several pieces is streamed. */
export interface Answer {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | AsyncIterable<string>;
}

/** By path. */
export type Routes = Readonly<Record<string, (visit: Visit) => Answer | Promise<Answer>>>;

/** The options that all adapters share. */
export type SharedOptions = Omit<MeshSessionOptions, "onFailure"> & {
  readonly onFailure?: (failure: SessionFailure) => void;
};

/** One framework: its app with these routes. */
export type Framework = (mesh: Mesh, options: SharedOptions, routes: Routes) => RequestListener;

const BIG = "a session that all nodes have. ".repeat(2_000);
const HOSTILE = JSON.parse(
  '{ "__proto__": { "admin": true }, "constructor": "\\u0000\\ud83d\\ude00", "a.b": [[], {}, null] }',
) as unknown;

const textOf = (session: Session) => sessionDoc(session, "draft").getText();

async function* pieces({ session }: Visit): AsyncGenerator<string> {
  yield "one, ";
  session.late = true;
  await session.save();
  yield "two";
}

function routesWith(gate: Gate): Routes {
  const headersOf = ({ query }: Visit): Record<string, string> => {
    const cache = query.get("cache");
    return cache === null ? {} : { "Cache-Control": cache };
  };
  const change = (act: (visit: Visit) => unknown, answer: Answer = {}) => {
    return async (visit: Visit): Promise<Answer> => {
      await act(visit);
      return { body: "done", headers: headersOf(visit), ...answer };
    };
  };
  const login = ({ session }: Visit): void => void (session.user = "ada");
  return {
    "/read": (visit) => ({
      headers: { "Content-Type": "application/json", ...headersOf(visit) },
      body: JSON.stringify(visit.session),
    }),
    "/id": ({ session }) => ({ body: session.id }),
    "/login": change(login),
    "/logout": change(({ session }) => session.destroy()),
    "/regenerate": change(async (visit) => {
      await visit.session.regenerate();
      visit.session.user = "bea";
    }),
    "/add": change(({ session, query }) => ((session.files ??= {})[query.get("file") ?? ""] = 1), {
      status: 303,
      headers: { Location: "/read" },
    }),
    "/slow": change(async ({ session, query }) => {
      await gate.wait();
      (session.files ??= {})[query.get("file") ?? ""] = 1;
    }),
    "/type": change(({ session }) => textOf(session).insert(0, "k")),
    "/text": ({ session }) => ({ body: JSON.stringify([textOf(session), { ...session }]) }),
    "/type-late": async (visit) => {
      const text = textOf(visit.session);
      await (visit.query.has("logout") ? visit.session.destroy() : visit.session.regenerate());
      try {
        text.insert(0, "late");
        return { body: "accepted" };
      } catch (error) {
        return { body: String(error) };
      }
    },
    "/not-modified": change(login, { status: 304, body: "" }),
    "/big": change(login, { headers: { "Content-Type": "text/plain" }, body: BIG }),
    "/stream": (visit) => {
      login(visit);
      return { headers: { "Content-Type": "text/plain" }, body: pieces(visit) };
    },
    "/throw": ({ session }) => {
      session.n = "before the error";
      throw new Error("thrown by the test");
    },
    "/store-big": change(({ session }) => (session.n = BIG)),
    "/store-hostile": change(({ session }) => (session.n = HOSTILE)),
    "/store-function": change(({ session }) => (session.n = () => {})),
  };
}

type Started = Awaited<ReturnType<typeof start>>;

async function start(framework: Framework, options: AppsOptions = {}) {
  const gate = new Gate();
  whenOver(() => gate.open());
  const routes = routesWith(gate);
  const { apps: nodes } = await startApps({
    ...options,
    app: (mesh, session) => framework(mesh, session as SharedOptions, routes),
  });
  const [a = "", b = ""] = nodes.map(({ origin }) => origin);
  return { a, b, gate, browser: new Browser(), meshes: nodes.map(({ mesh }) => mesh) };
}

/** One case: what is done to two servers, and what must come of it. */
interface Case {
  readonly title: string;
  readonly options?: AppsOptions;
  readonly check: (started: Started) => Promise<void>;
}

const CASES: readonly Case[] = [
  {
    title: "a login at one node holds at the other",
    check: async ({ a, b, browser }) => {
      const answer = await browser.get(`${a}/login`);
      expect(answer).toMatchObject({ status: 200, text: "done" });
      expect(answer.setCookies[0]).toMatch(/^sm\.sid=s%3A.*; Path=\/; HttpOnly; SameSite=Lax$/);
      expect(await browser.json(`${b}/read`)).toEqual({ user: "ada" });
    },
  },
  {
    title: "a Yjs document starts a session, is shared, and is no attribute",
    check: async ({ a, b, browser }) => {
      expect((await browser.get(`${a}/text`)).setCookies).toEqual([]);
      await browser.get(`${a}/type`);
      await browser.get(`${b}/login`);
      await browser.get(`${b}/type`);
      expect(await browser.json(`${a}/text`)).toEqual(["kk", { user: "ada" }]);
      expect(await browser.json(`${a}/read`)).toEqual({ user: "ada" });
    },
  },
  {
    title: "an edit of a Yjs document throws after regenerate and destroy",
    check: async ({ a, browser }) => {
      for (const query of ["", "?logout"]) {
        await browser.get(`${a}/type`);
        expect((await browser.get(`${a}/type-late${query}`)).text).toContain("SM_DOC_GONE");
        expect(await browser.json(`${a}/text`)).toEqual(["", {}]);
      }
    },
  },
  {
    title: "a session that nothing was put into sets no cookie",
    check: async ({ a, browser }) => {
      expect((await browser.get(`${a}/read`)).setCookies).toEqual([]);
    },
  },
  {
    title: "P14: a full node answers a new login with 503 and Retry-After",
    options: { mesh: { limits: { sessionsMax: 1 } }, session: { onFailure: () => {} } },
    check: async ({ a, browser }) => {
      await browser.get(`${a}/login`);
      const { status, headers } = await new Browser().get(`${a}/login`);
      expect([status, headers.get("retry-after")]).toEqual([503, "30"]);
      expect((await browser.get(`${a}/regenerate`)).status).toBe(200);
    },
  },
  {
    title: "overlapping writes merge",
    check: async ({ a, b, browser, gate }) => {
      await browser.get(`${a}/login`);
      const writes = [`${a}/slow?file=x`, `${b}/slow?file=y`, `${a}/slow?file=z`];
      const answers = writes.map((url) => browser.get(url));
      await until("all are under way", () => gate.count === writes.length);
      gate.open();
      await Promise.all(answers);
      const whole = { user: "ada", files: { x: 1, y: 1, z: 1 } };
      await until("they have met", async () => {
        return (
          JSON.stringify(await browser.json(`${b}/read`)).length >= JSON.stringify(whole).length
        );
      });
      expect(await browser.json(`${b}/read`)).toEqual(whole);
    },
  },
  {
    title: "P5: after a redirect to the other node the user reads what was written",
    options: { session: { acks: 0 } },
    check: async ({ a, b, browser }) => {
      for (let turn = 0; turn < 10; turn += 1) {
        const answer = await browser.get(`${a}/add?file=${turn}`);
        expect(answer).toMatchObject({ status: 303 });
        expect(answer.setCookies.join("\n")).toContain("sm.sid-");
        const location = answer.headers.get("location") ?? "";
        const read = (await browser.json(b + location)) as TestData;
        expect(Object.keys(read.files ?? {})).toHaveLength(turn + 1);
      }
    },
  },
  {
    title: "P3: a logout is final, also for a request that is under way",
    check: async ({ a, b, browser, gate }) => {
      await browser.get(`${a}/login`);
      const cookies = new Map(browser.cookies);
      const writing = browser.get(`${b}/slow?file=x`);
      await until("it is under way", () => gate.count === 1);
      expect((await browser.get(`${a}/logout`)).setCookies[0]).toMatch(/^sm\.sid=; .*Max-Age=0/);
      gate.open();
      await writing;
      for (const [name, value] of cookies) browser.cookies.set(name, value);
      expect(await browser.json(`${a}/read`)).toEqual({});
      expect(await browser.json(`${b}/read`)).toEqual({});
    },
  },
  {
    title: "M13: regenerate gives a new id, and the old one is dead",
    check: async ({ a, b, browser }) => {
      await browser.get(`${a}/login`);
      const old = browser.copy();
      const before = (await browser.get(`${a}/id`)).text;
      await browser.get(`${a}/regenerate`);
      expect((await browser.get(`${b}/id`)).text).not.toBe(before);
      expect(await browser.json(`${b}/read`)).toEqual({ user: "bea" });
      expect(await old.json(`${b}/read`)).toEqual({});
    },
  },
  {
    title: "M13: a second click logs in after the response to the first was dropped",
    check: async ({ a, b, browser }) => {
      await browser.get(`${a}/login`);
      await browser.copy().get(`${a}/regenerate`);
      await browser.get(`${b}/regenerate`);
      await browser.get(`${a}/add?file=x`, { redirect: "manual" });
      expect(await browser.json(`${b}/read`)).toEqual({ user: "bea", files: { x: 1 } });
    },
  },
  {
    title: "reading keeps a session alive, and with `rolling` its cookie",
    options: {
      mesh: { userAttribute: "user" },
      session: { rolling: true, cookie: { maxAge: 10_000 } },
    },
    check: async ({ a, browser, meshes }) => {
      const endMs = (): number => meshes[0]?.sessions.ofUser("ada")[0]?.expiresAtMs ?? 0;
      await browser.get(`${a}/login`);
      const firstMs = endMs();
      expect(firstMs).toBeGreaterThan(Date.now());
      await until("it ends later", async () => {
        expect((await browser.get(`${a}/read`)).setCookies[0]).toContain("Max-Age=10");
        return endMs() > firstMs;
      });
    },
  },
  {
    title: "a stream comes whole, and what it saves on its way is saved",
    check: async ({ a, b, browser }) => {
      const answer = await browser.get(`${a}/stream`);
      expect(answer).toMatchObject({ status: 200, text: "one, two" });
      expect(await browser.json(`${b}/read`)).toEqual({ user: "ada", late: true });
    },
  },
  {
    title: "a compressed response comes whole, with its cookie",
    check: async ({ a, b, browser }) => {
      const answer = await browser.get(`${a}/big`);
      expect(answer.headers.get("content-encoding")).not.toBeNull();
      expect(answer.text).toBe(BIG);
      expect(await browser.json(`${b}/read`)).toEqual({ user: "ada" });
    },
  },
  {
    title: "HEAD gets the cookie and no body",
    check: async ({ a, b, browser }) => {
      const answer = await browser.get(`${a}/login`, { method: "HEAD" });
      expect(answer).toMatchObject({ status: 200, text: "" });
      expect(await browser.json(`${b}/read`)).toEqual({ user: "ada" });
    },
  },
  {
    title: "so does a 304",
    check: async ({ a, b, browser }) => {
      expect(await browser.get(`${a}/not-modified`)).toMatchObject({ status: 304, text: "" });
      expect(await browser.json(`${b}/read`)).toEqual({ user: "ada" });
    },
  },
  {
    title:
      "an error thrown in a handler is the framework's to answer, and what came before it stays",
    check: async ({ a, b, browser }) => {
      await browser.get(`${a}/login`);
      expect((await browser.get(`${a}/throw`)).status).toBe(500);
      expect(await browser.json(`${b}/read`)).toEqual({ user: "ada", n: "before the error" });
    },
  },
  {
    title: "large and hostile values arrive as they are",
    check: async ({ a, b, browser }) => {
      await browser.get(`${a}/store-big`);
      expect(await browser.json(`${b}/read`)).toEqual({ n: BIG });
      await browser.get(`${a}/store-hostile`);
      const { text } = await browser.get(`${b}/read`);
      expect(JSON.parse(text)).toEqual({ n: HOSTILE });
      expect(text).toContain('"__proto__"');
    },
  },
  {
    title: "what no session can hold is a 500, and the session stays as it was",
    check: async ({ a, b, browser }) => {
      await browser.get(`${a}/login`);
      const answer = await browser.get(`${a}/store-function`);
      expect(answer).toMatchObject({ status: 500, text: "Internal Server Error\n" });
      expect(await browser.json(`${b}/read`)).toEqual({ user: "ada" });
    },
  },
  {
    title: "no response that a shared cache may store carries a cookie",
    options: { session: { rolling: true } },
    check: async ({ a, browser }) => {
      const shared = "public, max-age=60";
      const url = (path: string): string => `${a}${path}?cache=${encodeURIComponent(shared)}`;
      const login = await browser.get(url("/login"));
      expect(login.setCookies).not.toEqual([]);
      expect(login.headers.get("cache-control")).toBe("private, max-age=60");
      const page = await browser.get(url("/read"));
      expect(page.setCookies).toEqual([]);
      expect(page.headers.get("cache-control")).toBe(shared);
      const own = await browser.get(`${a}/read`);
      expect(own.setCookies).not.toEqual([]);
      expect(own.headers.get("cache-control")).toBe("private");
    },
  },
  {
    title: "a cookie that browsers would drop is withheld, with one warning",
    options: { nodes: 1, session: { cookie: { sameSite: "none", secure: true } } },
    check: async ({ a, browser }) => {
      const codes: unknown[] = [];
      const note = (warning: Error & { code?: string }): void => void codes.push(warning.code);
      process.on("warning", note);
      whenOver(() => process.off("warning", note));
      for (let turn = 0; turn < 3; turn += 1) {
        expect((await browser.get(`${a}/login`)).setCookies).toEqual([]);
      }
      expect(codes).toEqual(["SESSION_MESH_SECURE_COOKIE"]);
    },
  },
  {
    title: "behind a proxy that ends TLS, `proxy` lets that cookie go",
    options: { nodes: 1, session: { proxy: true, cookie: { sameSite: "none", secure: true } } },
    check: async ({ a, browser }) => {
      const headers = { "X-Forwarded-Proto": "https" };
      const [cookie] = (await browser.get(`${a}/login`, { headers })).setCookies;
      expect(cookie).toMatch(/; Secure; SameSite=None$/);
    },
  },
];

/** The suite. */
export function describeSessions(name: string, framework: Framework): void {
  describe(`sessions in ${name}`, () => {
    test.each(CASES)("$title", async ({ options, check }) => {
      await check(await start(framework, options));
    });

    const app: RaceApp = (mesh, job) =>
      framework(
        mesh,
        { secret: SECRET },
        {
          "/job": async ({ session, query }) => ({ body: await job(session, query.get("at")) }),
        },
      );
    testRaces(app, ["on two nodes", "with saves that cross"]);
  });
}
