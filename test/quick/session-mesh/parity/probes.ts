/** What an app can observe of each documented member and option of the three session libraries. */
import type { SetCookie } from "cookie";
import { type Loose, secret } from "./sites.js";

/** One user of a running app. */
export interface User {
  /** Runs `code` in a request, and returns its result. */
  run(code: (request: Loose) => unknown, protocol?: "http"): Promise<unknown>;
  /** The session cookie that the last response set. */
  readonly cookie: SetCookie | undefined;
  wait(ms: number): void;
}

export interface Probe {
  readonly options?: object;
  readonly observe: (user: User) => Promise<unknown>;
  /** The guide's words for the difference. Without them, both sides must behave the same. */
  readonly listed?: string;
}

/** A probe's name begins with the name in the library's README. */
export type Probes = Record<string, Probe>;

export const REFUSED = "are refused at the start";

const HOUR = 3_600_000;
const logIn = ({ session }: Loose): void => void (session.user = "ada");
const userOf = ({ session }: Loose): unknown => session.user;

const call = (session: Loose, method: string, ...args: unknown[]): Promise<unknown> =>
  new Promise((done) => session[method](...args, done));

const secondsOf = (cookie: SetCookie | undefined): number | undefined =>
  cookie?.expires && Math.ceil((cookie.expires.getTime() - Date.now()) / 1_000);

/** The result of `code` for a logged-in user, and who the user is in the next request. */
function member(code: (request: Loose) => unknown, more: Partial<Probe> = {}): Probe {
  const observe = async (user: User) => {
    await user.run(logIn);
    user.wait(60_000);
    return [await user.run(code), await user.run(userOf)];
  };
  return { observe, ...more };
}

/** The cookie's lifetime after `code` has run for a logged-in user. */
function lifetimeAfter(code: (request: Loose) => unknown, more: Partial<Probe> = {}): Probe {
  const observe = async (user: User) => {
    await user.run(logIn);
    user.wait(60_000);
    return [await user.run(code), secondsOf(user.cookie)];
  };
  return { observe, ...more };
}

/** An attribute of the cookie that a login sets. */
function attribute(name: keyof SetCookie, more: Partial<Probe> = {}): Probe {
  const observe = async (user: User) => {
    await user.run(logIn);
    return name === "expires" ? secondsOf(user.cookie) : user.cookie?.[name];
  };
  return { observe, ...more };
}

/** An option that we lack must stop the start. */
function refused(options: object): Probe {
  return { ...member(userOf), options, listed: REFUSED };
}

const forVisitor = async (user: User) => [await user.run(() => {}), user.cookie !== undefined];
const overHttp = async (user: User) => [await user.run(logIn, "http"), user.cookie !== undefined];
const ofAnHour = { options: { cookie: { maxAge: HOUR } } };
const NAME = { listed: "The cookie is named `sm.sid`" };
const LAX = { listed: "The cookie is `SameSite=Lax`" };
const SECURE = { listed: "**The cookie is `Secure`** on HTTPS" };
const LAZY = { listed: "is set only once something is stored" };
const SAME_OBJECT = { listed: "the same session object stands for the user's new, empty session" };

const given = (name: keyof SetCookie, value: unknown): Probe =>
  attribute(name, { options: { cookie: { [name]: value } } });

/** express-session and @fastify/session agree in these. */
const COMMON: Probes = {
  "secret as a list": member(userOf, { options: { secret: [secret, `old ${secret}`] } }),
  store: refused({ store: null }),
  "cookie.domain by default": attribute("domain"),
  "cookie.domain": given("domain", "shop.example"),
  "cookie.expires": refused({ cookie: { expires: new Date(2100, 0) } }),
  "cookie.httpOnly by default": attribute("httpOnly"),
  "cookie.httpOnly": given("httpOnly", false),
  "cookie.maxAge by default": attribute("expires"),
  "cookie.maxAge": attribute("expires", ofAnHour),
  "cookie.partitioned by default": attribute("partitioned"),
  "cookie.partitioned": given("partitioned", true),
  "cookie.path by default": attribute("path"),
  "cookie.sameSite": given("sameSite", "strict"),
  "cookie.secure as auto": given("secure", "auto"),
  "cookie.secure over HTTP": { observe: overHttp, options: { cookie: { secure: true } } },
  "rolling when on": lifetimeAfter(userOf, { options: { ...ofAnHour.options, rolling: true } }),
  "rolling when off": lifetimeAfter(userOf, { options: { ...ofAnHour.options, rolling: false } }),
  "saveUninitialized by default": { observe: forVisitor, ...LAZY },
  "saveUninitialized when on": { observe: forVisitor, options: { saveUninitialized: true } },
  "saveUninitialized when off": { observe: forVisitor, options: { saveUninitialized: false } },
  session: member(({ session }) => (session.user += " lovelace")),
  regenerate: member(async (request) => {
    await call(request.session, "regenerate");
    return userOf(request);
  }),
  reload: member(async (request) => {
    request.session.user = "unsaved";
    await call(request.session, "reload");
    return userOf(request);
  }),
  save: member(async (request) => {
    request.session.user = "saved";
    await call(request.session, "save");
    await call(request.session, "reload");
    return userOf(request);
  }),
  touch: member(({ session }) => (session.touch(), session.cookie.maxAge), ofAnHour),
  destroy: member(async ({ session }) => void (await call(session, "destroy"))),
};

export const EXPRESS_SESSION: Probes = {
  ...COMMON,
  "cookie as a function": { ...refused({ cookie: () => ({}) }), listed: "cannot be a function" },
  "cookie.priority by default": attribute("priority"),
  "cookie.priority": given("priority", "high"),
  "cookie.sameSite by default": attribute("sameSite", LAX),
  "cookie.sameSite as auto": { ...given("sameSite", "auto"), listed: 'cannot be `"auto"`' },
  "cookie.secure by default": attribute("secure", SECURE),
  genid: refused({ genid: () => "id" }),
  "name by default": attribute("name", NAME),
  name: attribute("name", { options: { name: "shop" } }),
  "proxy by default": given("secure", true),
  "proxy when on": attribute("secure", { options: { proxy: true, cookie: { secure: true } } }),
  "proxy when off": attribute("secure", {
    options: { proxy: false, cookie: { secure: true } },
    listed: "`proxy: false` does not override `trust proxy`",
  }),
  resave: refused({ resave: false }),
  "rolling by default": lifetimeAfter(userOf, ofAnHour),
  unset: refused({ unset: "destroy" }),
  "unset by default": member((req) => void ((req.session.user = "unsaved"), (req.session = null))),
  "destroy unsets the session": member(async (req) => {
    await call(req.session, "destroy");
    return req.session;
  }),
  id: member((req) => req.session.id === req.sessionID),
  sessionID: member(async (req) => {
    const before = req.sessionID;
    await call(req.session, "regenerate");
    return [typeof before, before === req.sessionID];
  }),
  "cookie without an end": lifetimeAfter(({ session }) => {
    session.cookie.expires = false;
    session.user = "changed";
  }, ofAnHour),
  "maxAge assigned": lifetimeAfter(({ session }) => {
    session.cookie.maxAge = 72 * HOUR;
    session.user = "changed";
  }, ofAnHour),
  "maxAge read": member(({ session }) => session.cookie.maxAge, {
    ...ofAnHour,
    listed: "`cookie.maxAge` starts at its full value in each request",
  }),
  originalMaxAge: member(({ session }) => session.cookie.originalMaxAge, ofAnHour),
  sessionStore: member((req) => typeof req.sessionStore, {
    listed: "in place of `req.sessionStore`",
  }),
};

const lacking = (name: string): Probe =>
  member(({ session }) => typeof session[name], { listed: `\`${name}\`` });

export const FASTIFY_SESSION: Probes = {
  ...COMMON,
  "cookieName by default": attribute("name", NAME),
  cookieName: refused({ cookieName: "shop" }),
  cookiePrefix: refused({ cookiePrefix: "s:" }),
  idGenerator: refused({ idGenerator: () => "id" }),
  "cookie.sameSite by default": attribute("sameSite", LAX),
  "cookie.secure by default": attribute("secure"),
  "cookie.secure by default, over HTTP": { observe: overHttp, listed: "is also set over HTTP" },
  "rolling by default": lifetimeAfter(userOf, { ...ofAnHour, listed: "`rolling` is off" }),
  "destroy unsets the session": member(async (request) => {
    await request.session.destroy();
    return request.session === null;
  }, SAME_OBJECT),
  "regenerate with names to keep": member(async (request) => {
    request.session.cart = ["tea"];
    await request.session.regenerate(["user"]);
    return [request.session.user, request.session.cart];
  }),
  "regenerate with the cookie": lifetimeAfter(async (request) => {
    request.session.cookie.maxAge = 72 * HOUR;
    await request.session.regenerate(["user", "cookie"]);
  }, ofAnHour),
  "regenerate with all keys, as for keepSessionInfo": lifetimeAfter(
    async ({ session }) => {
      session.cookie.maxAge = 72 * HOUR;
      await session.regenerate(Object.keys(session));
    },
    { ...ofAnHour, listed: "`regenerate` resets `cookie.maxAge`" },
  ),
  get: member(({ session }) => [session.get("user"), session.get("absent")]),
  set: member(({ session }) => session.set("user", "bob")),
  options: lacking("options"),
  isModified: lacking("isModified"),
  isSaved: lacking("isSaved"),
  sessionId: lacking("sessionId"),
  sessionStore: member((request) => typeof request.sessionStore, { listed: "`req.sessionStore`" }),
  decryptSession: member(({ server }) => typeof server.decryptSession, {
    listed: "`decryptSession`",
  }),
};

const KOA_OPTIONS = {
  key: "shop",
  maxAge: HOUR,
  autoCommit: true,
  overwrite: true,
  httpOnly: true,
  signed: true,
  renew: false,
  secure: true,
  sameSite: "lax",
  encode: JSON.stringify,
  decode: JSON.parse,
  valid: () => true,
  beforeSave: () => {},
  genid: () => "id",
  prefix: "shop:",
  store: undefined,
  ContextStore: undefined,
  externalKey: undefined,
};

export const KOA_SESSION: Probes = {
  ...Object.fromEntries(
    Object.entries(KOA_OPTIONS).map(([name, value]) => [
      `${name} given`,
      refused({ [name]: value }),
    ]),
  ),
  "key by default": attribute("name", NAME),
  "maxAge by default": attribute("expires"),
  "httpOnly by default": attribute("httpOnly"),
  "secure by default": attribute("secure"),
  "sameSite by default": attribute("sameSite", LAX),
  "autoCommit by default": member(({ session }) => (session.user = "bob")),
  "rolling by default": lifetimeAfter(userOf),
  "rolling when on": {
    options: { rolling: true },
    observe: async (user) => [await user.run(logIn), await forVisitor(user)],
  },
  "a visitor": { observe: forVisitor },
  isNew: {
    observe: async (user) => [
      await user.run(({ session }) => session.isNew),
      await user.run(async (ctx) => (logIn(ctx), await ctx.session.save(), ctx.session.isNew)),
      await user.run(({ session }) => session.isNew),
      await user.run((ctx) => void (ctx.session = null)),
      await user.run(({ session }) => session.isNew),
    ],
  },
  "maxAge assigned": lifetimeAfter(({ session }) => (session.maxAge = HOUR), {
    listed: "`session.maxAge` is an ordinary attribute",
  }),
  externalKey: lacking("externalKey"),
  manuallyCommit: lacking("manuallyCommit"),
  length: lacking("length"),
  populated: lacking("populated"),
  toJSON: lacking("toJSON"),
  "save of an empty session": {
    observe: async (user) => [
      await user.run(async ({ session }) => void (await session.save())),
      await user.run(({ session }) => session.isNew),
    ],
  },
  regenerate: member(async (ctx) => (await ctx.session.regenerate(), userOf(ctx)), SAME_OBJECT),
  "an assigned object": member((ctx) => ((ctx.session = { cart: 1 }), ctx.session.cart)),
  "an assigned null": member((ctx) => (ctx.session = null)),
  "an assigned null, read back": member((ctx) => ((ctx.session = null), !ctx.session), SAME_OBJECT),
  "session:expired": {
    listed: "no `session:` events",
    async observe(user) {
      let count = 0;
      await user.run((ctx) => (logIn(ctx), void ctx.app.on("session:expired", () => count++)));
      user.wait(48 * HOUR);
      return [await user.run(userOf), await user.run(() => count)];
    },
  },
};
