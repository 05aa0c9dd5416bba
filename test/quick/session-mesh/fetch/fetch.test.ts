/** Sessions of a Request or of a cookie jar, where fetch's ways differ from those of Node's servers. */
import { RequestCookies, ResponseCookies } from "@edge-runtime/cookies";
import {
  createContext,
  createStaticHandler,
  type MiddlewareFunction,
  redirect,
  RouterContextProvider,
} from "react-router";
import {
  type CookieJar,
  meshSession,
  type MeshSessionOptions,
  type SessionFailure,
  SessionWriteError,
} from "session-mesh/fetch";
import { expect, test } from "vitest";
import { SECRET, startCluster, startNode } from "../../../kit/index.js";

declare module "session-mesh/fetch" {
  interface SessionData {
    user?: string;
    stored: unknown;
  }
}

async function start(options: Partial<MeshSessionOptions> = {}) {
  return meshSession(await startNode(), { secret: SECRET, ...options });
}

/** A request with the cookies that `response` set. */
function requestAfter(response?: Response): Request {
  const cookies = response?.headers.getSetCookie().map((line) => line.split(";")[0]) ?? [];
  return new Request("http://app.example/", { headers: { cookie: cookies.join("; ") } });
}

/** The Cookie header of a browser that has the cookies in `jar`. */
function headerOf(jar: ResponseCookies): string {
  const pairs = jar.getAll().map(({ name, value }) => `${name}=${encodeURIComponent(value)}`);
  return pairs.join("; ");
}

/** What Next's `cookies()` is in a server action: those of the request, and those that were set. */
function nextCookies(header = ""): ResponseCookies {
  const jar = new ResponseCookies(new Headers());
  for (const { name, value } of new RequestCookies(new Headers({ cookie: header })).getAll()) {
    jar.set(name, value);
  }
  return jar;
}

const loggedIn = (response = new Response("in")) => {
  return (session: { user?: string }): Response => ((session.user = "ada"), response);
};

test("a response whose headers are read-only gets its cookie", async () => {
  const withSession = await start();
  const redirect = Response.redirect("http://app.example/home", 303);
  const response = await withSession(requestAfter(), loggedIn(redirect));
  expect(response.status).toBe(303);
  expect(response.headers.get("location")).toBe("http://app.example/home");
  const next = await withSession(requestAfter(response), ({ user }) => Response.json(user));
  expect(await next.json()).toBe("ada");
});

test("the session's object is the user's session also after regenerate and destroy", async () => {
  const withSession = await start();
  const login = await withSession(requestAfter(), async (session) => {
    session.stored = "before the login";
    await session.regenerate();
    expect(Object.keys(session)).toEqual([]);
    return loggedIn()(session);
  });
  const logout = await withSession(requestAfter(login), async (session) => {
    expect({ ...session }).toEqual({ user: "ada" });
    await session.destroy();
    expect({ ...session }).toEqual({});
    return new Response("out");
  });
  expect(logout.headers.getSetCookie()[0]).toMatch(/^sm\.sid=;/);
  const noted = await withSession(requestAfter(login), async (session) => {
    await session.destroy();
    session.stored = "you are logged out";
    return new Response("out");
  });
  const next = await withSession(requestAfter(noted), (session) => Response.json({ ...session }));
  expect(await next.json()).toEqual({ stored: "you are logged out" });
});

test("regenerate fails once the response was returned, and the session stays", async () => {
  const withSession = await start();
  const login = await withSession(requestAfter(), loggedIn());
  let late = async (): Promise<unknown> => undefined;
  await withSession(requestAfter(login), (session) => {
    late = () => session.regenerate();
    return new Response("too early");
  });
  await expect(late()).rejects.toThrow("SM_REGENERATE_TOO_LATE");
  const next = await withSession(requestAfter(login), ({ user }) => Response.json(user));
  expect(await next.json()).toBe("ada");
});

test("an error propagates, and earlier writes to an existing session are kept", async () => {
  const withSession = await start();
  const login = await withSession(requestAfter(), loggedIn());
  const failing = withSession(requestAfter(login), (session) => {
    session.stored = "before the error";
    throw new Error("the handler's own");
  });
  await expect(failing).rejects.toThrow("the handler's own");
  const next = await withSession(requestAfter(login), (session) => Response.json({ ...session }));
  expect(await next.json()).toEqual({ user: "ada", stored: "before the error" });
});

test("a thrown response has its cookie", async () => {
  const withSession = await start();
  const thrown = await withSession(requestAfter(), (session) => {
    throw loggedIn(Response.redirect("http://app.example/home", 302))(session);
  }).catch((response: unknown) => response as Response);
  expect(thrown.headers.getSetCookie()).toHaveLength(1);
});

test.each([
  ["SvelteKit", { status: 303, location: "/a;b" }],
  ["Next", Object.assign(new Error(), { digest: "NEXT_REDIRECT;replace;/a;b;303;" })],
])("a thrown redirect of %s keeps a login, and passes if no cookie is due", async (_, redirect) => {
  const withSession = await start();
  const handle = (session: { user?: string }): never => {
    session.user = "ada";
    throw redirect;
  };
  const response = await withSession(requestAfter(), handle);
  expect([response.status, response.headers.get("location")]).toEqual([303, "/a;b"]);
  const next = await withSession(requestAfter(response), ({ user }) => Response.json(user));
  expect(await next.json()).toBe("ada");
  await expect(withSession(requestAfter(response), handle)).rejects.toBe(redirect);
});

test("a redirect that a loader of React Router throws keeps its session", async () => {
  type Loaded = { context: RouterContextProvider };
  const withSession = await start();
  const sessionContext = createContext<{ user?: string }>();
  const sessionMiddleware: MiddlewareFunction<Response> = ({ request, context }, next) =>
    withSession(request, (session) => (context.set(sessionContext, session), next()));
  const loader = ({ context }: Loaded): Response => {
    const session = context.get(sessionContext);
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

test("a new session that an error drops is reported", async () => {
  const failures: string[] = [];
  const withSession = await start({ onFailure: ({ error }) => void failures.push(error.message) });
  const failing = withSession(requestAfter(), (session) => {
    session.user = "ada";
    throw new Error("the handler's own");
  });
  await expect(failing).rejects.toThrow("the handler's own");
  expect(failures).toEqual([expect.stringContaining("SM_SESSION_TOO_LATE")]);
});

test("an invalid request, cookie jar or response is refused with the remedy", async () => {
  const withSession = await start();
  const never = (): never => {
    throw new Error("called");
  };
  for (const source of [undefined, {}, new Headers(), { url: "/", headers: { cookie: "" } }]) {
    await expect(withSession(source as never, never)).rejects.toThrow("SM_NO_REQUEST");
  }
  const handle = (): Response => "no response" as never;
  await expect(withSession(requestAfter(), handle)).rejects.toThrow("SM_NO_RESPONSE");
});

test("onFailure is given the request, and may answer in its place", async () => {
  const told: unknown[] = [];
  const withSession = await start({
    onFailure: ({ code }, request) => {
      told.push(code, request);
      return { status: 422, headers: { "X-Why": code }, body: "sorry" };
    },
  });
  const request = requestAfter();
  const response = await withSession(request, (session) => {
    session.stored = () => {};
    return new Response("never sent");
  });
  expect(told).toEqual(["unsupported-value", request]);
  expect(response.status).toBe(422);
  expect(response.headers.get("x-why")).toBe("unsupported-value");
  expect(await response.text()).toBe("sorry");
});

test("a server action has a session by Next's cookies, also when it ends in a redirect", async () => {
  const withSession = await start({ cookie: { maxAge: 60_000 } });
  const jar = nextCookies();
  const redirecting = withSession(jar, (session) => {
    session.user = "ada";
    throw new Error("NEXT_REDIRECT");
  });
  await expect(redirecting).rejects.toThrow("NEXT_REDIRECT");
  const set = { path: "/", httpOnly: true, sameSite: "lax", maxAge: 60 };
  expect(jar.get("sm.sid")).toMatchObject(set);
  expect(await withSession(nextCookies(headerOf(jar)), ({ user }) => user)).toBe("ada");
  const request = new Request("http://app.example/", { headers: { cookie: headerOf(jar) } });
  const response = await withSession(request, ({ user }) => Response.json(user));
  expect(await response.json()).toBe("ada");
});

test("a page that may set no cookie reads the session, and cannot begin one", async () => {
  const withSession = await start({ rolling: true });
  const jar = nextCookies();
  await withSession(jar, (session) => void (session.user = "ada"));
  const readOnly: CookieJar = {
    get: (name) => jar.get(name),
    set: () => {
      throw new Error("Cookies can only be modified in a Server Action or Route Handler");
    },
  };
  expect(await withSession(readOnly, ({ user }) => user)).toBe("ada");
  const none: CookieJar = { ...readOnly, get: () => undefined };
  const beginning = withSession(none, (session) => void (session.user = "bea"));
  await expect(beginning).rejects.toThrow("Cookies can only be modified");
});

test("a server action fails when its session cannot be stored", async () => {
  const failures: SessionFailure[] = [];
  const onFailure = (failure: SessionFailure): void => void failures.push(failure);
  const withSession = await start({ onDegraded: "fail", acks: 1, onFailure });
  const jar = nextCookies();
  const writing = withSession(jar, (session) => void (session.user = "ada"));
  await expect(writing).rejects.toThrow(SessionWriteError);
  expect(failures).toHaveLength(1);
  expect(jar.getAll()).toEqual([]);
});

test.each([
  ["with getAll", (jar: ResponseCookies): CookieJar => jar],
  [
    "without",
    (jar: ResponseCookies): CookieJar => ({ get: jar.get.bind(jar), set: jar.set.bind(jar) }),
  ],
])("P5: an action reads at one node what was written at another: a jar %s", async (_, jarOf) => {
  const [a, b] = (await startCluster()).nodes;
  const [atA, atB] = [a, b].map((mesh) => meshSession(mesh, { secret: SECRET, acks: 0 }));
  const jar = nextCookies();
  for (let turn = 0; turn < 20; turn += 1) {
    await atA?.(jarOf(jar), (session) => void (session.stored = turn));
    const next = nextCookies(headerOf(jar));
    expect(await atB?.(jarOf(next), ({ stored }) => stored)).toBe(turn);
  }
});
