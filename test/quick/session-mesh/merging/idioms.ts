/** Ways in which Node apps use a session, each as two requests that overlap. */
import { atomic } from "session-mesh";
import type { MeshStoreOptions } from "session-mesh/express-session";

// oxlint-disable-next-line no-explicit-any -- reason: handlers change sessions as applications do
export type Live = Record<string, any>;
export type Handler = (session: Live, req: Live) => unknown;

/** The session before, a request, and the other request if it differs. */
export type Idiom = [start: Live, first: Handler, second?: Handler];

const both = <T>(make: (given: T) => Handler, a: T, b: T): [Handler, Handler] => [make(a), make(b)];
const rows = (...ids: number[]): Live[] => ids.map((id) => ({ id, qty: 1 }));
const many = (from: number): Live[] => rows(...Array.from({ length: 80 }, (_, i) => from + i));
const set =
  (attributes: Live): Handler =>
  (s) =>
    Object.assign(s, structuredClone(attributes));
const remove =
  (name: string): Handler =>
  (s) =>
    delete s[name];
const flash =
  (...args: string[]): Handler =>
  (_, req) =>
    req.flash(...args);
const add =
  (id: number): Handler =>
  (s) => {
    const line = (s.cart ??= []).find((each: Live) => each.id === id);
    return line ? line.qty++ : s.cart.push({ id, qty: 1 });
  };
const addAndCount =
  (id: number): Handler =>
  (s, req) => (add(id)(s, req), (s.total = s.cart.length));
const drop =
  (id: number): Handler =>
  (s) =>
    (s.cart = s.cart.filter((line: Live) => line.id !== id));
const edit =
  (id: number): Handler =>
  (s) =>
    (s.cart = s.cart.map((line: Live) => (line.id === id ? { ...line, qty: 5 } : line)));
const view =
  (id: number): Handler =>
  (s) =>
    (s.seen = [id, ...s.seen.filter((other: number) => other !== id)].slice(0, 3));
const ifUser =
  (change: (user: Live) => unknown): Handler =>
  (s) =>
    s.user && change(s.user);
const save = (s: Live): Promise<unknown> => new Promise((done) => s.save(done));

const refresh = ifUser((user) => (user.token = `new of ${user.id}`));
const poll = ifUser((user) => (user.at = 1));
const firstPoll = ifUser((user) => (user.lastSeen = 1));
const logOut = set({ user: null });
const USER = { user: { id: 7, token: "old", at: 0, pages: ["/"], prefs: { theme: "light" } } };
const CART = { cart: rows(1, 2, 3) };
const FLASH = { flash: { info: ["old"] } };
const ADMIN = { org: 1, roles: ["read", "admin"] };
const GUEST = { org: 2, roles: ["read", "guest"] };

/** The result is that of one request after the other, where the plain store loses a change. */
export const BETTER: Record<string, Idiom> = {
  "two flash messages": [{}, flash("info", "a"), flash("info", "b")],
  "a flash is shown, and another added": [FLASH, flash("info"), flash("info", "new")],
  "a flash is shown during a poll": [FLASH, flash(), set({ at: 1 })],
  "an emptied list and a push": [CART, set({ cart: [] }), add(4)],
  "two products": [CART, add(4), add(5)],
  "two first products": [{}, add(4), add(5)],
  "two first pushes of several": [
    {},
    ...both((ids) => (s) => (s.ids ??= []).push(...ids), [1, 2], [3, 4]),
  ],
  "two spreads": [CART, ...both((id) => (s) => (s.cart = [...s.cart, { id }]), 4, 5)],
  "two pushes to deep copies": [
    CART,
    ...both((id) => (s) => (s.cart = structuredClone(s.cart)).push({ id }), 4, 5),
  ],
  "two filters": [CART, drop(1), drop(2)],
  "a filter and a push": [CART, drop(1), add(4)],
  "a filter and an edit": [CART, drop(1), add(1)],
  "two maps with copies": [CART, edit(1), edit(2)],
  "a checkout and a push": [CART, remove("cart"), add(4)],
  "two filters of ids": [
    { ids: [1, 2, 3] },
    ...both((id) => (s) => (s.ids = s.ids.filter((x: number) => x !== id)), 1, 2),
  ],
  "two spreads of ids": [{ ids: [1] }, ...both((id) => (s) => (s.ids = [...s.ids, id]), 2, 3)],
  "two turns of a chat": [
    { chat: rows(1) },
    ...both((id) => (s) => s.chat.push(...rows(id, id + 1)), 2, 4),
  ],
  "two steps of a form": [{}, ...both((n) => (s) => ((s.form ??= {})[n] = { x: n, y: n }), 1, 2)],
  "two answers by index": [{ is: ["a", "b", "c"] }, (s) => (s.is[0] = "x"), (s) => (s.is[2] = "y")],
  "a new token and a poll": [USER, refresh, poll],
  "two pushes to a long list": [{ cart: many(0) }, add(100), add(101)],
  "two edits of a long list": [{ cart: many(0) }, add(1), add(2)],
  "a new long list and a push": [{ cart: many(0) }, set({ cart: many(200) }), add(100)],
  "a logout and a poll": [USER, logOut, poll],
  "a deleted user and a poll": [USER, remove("user"), poll],
  "a logout and a nested change": [USER, logOut, ifUser((user) => (user.prefs.theme = "dark"))],
  "a logout and an assignment": [USER, logOut, ifUser((user) => (user.prefs = { lang: "de" }))],
  "a logout and a push": [USER, logOut, ifUser((user) => user.pages.push("/shop"))],
  "a logout and two saves": [
    USER,
    logOut,
    async (s, req) => (poll(s, req), await save(s), refresh(s, req)),
  ],
  "roles are loaded lazily during a switch": [
    { org: 1 },
    (s) => (s.roles ??= [`of ${s.org}`]),
    (s) => delete s.roles && (s.org = 2),
  ],
  "another user and a second factor": [
    { user: "eve", verified: false },
    (s) => (s.verified = s.user === "eve"),
    set({ user: "ada", verified: false }),
  ],
  "a logout and a new field": [USER, logOut, firstPoll],
  "another user and a new token": [USER, set({ user: { id: 8, token: "8" } }), refresh],
  "a deleted line and its quantity": [
    { cart: { tea: { price: 5, qty: 1 } } },
    (s) => delete s.cart.tea,
    (s) => s.cart.tea && s.cart.tea.qty++,
  ],
};

/** The plain store gives the result too. */
export const SAME: Record<string, Idiom> = {
  "a list is loaded once": [{}, (s) => (s.menu ??= rows(1, 2, 3))],
  "a nested list is loaded once": [{}, (s) => ((s.cache ??= {}).menu ??= ["books", "toys"])],
  "a quantity is raised twice": [CART, add(1)],
  "a user is loaded again": [USER, set({ user: { id: 7, pages: ["/", "/shop"] } })],
  "two searches with new results": [
    { hits: rows(1) },
    set({ hits: rows(2, 3) }),
    set({ hits: rows(4, 5) }),
  ],
  "objects are sorted twice": [CART, (s) => s.cart.sort((a: Live, b: Live) => b.id - a.id)],
  "the last login flow ends, and another begins": [
    { flows: { a: 1 } },
    (s) => delete s.flows.a && (s.flows.b || delete s.flows),
    (s) => ((s.flows ??= {}).b = 1),
  ],
  "roles are loaded again": [{ roles: ["read"] }, set({ roles: ["read", "write"] })],
  "two first searches": [{}, set({ hits: rows(1, 2) }), set({ hits: rows(3, 4) })],
  "searches that share a result": [
    { hits: rows(1, 2, 3) },
    set({ hits: rows(1, 4) }),
    set({ hits: rows(5, 3) }),
  ],
  "two organizations": [{ org: 0, roles: ["read"] }, set(ADMIN), set(GUEST)],
  "two first secrets": [{}, ...both((secret) => (s) => (s.secret ??= secret), "a", "b")],
  "two spreads of an object": [
    { form: { a: 1 } },
    ...both((n) => (s) => (s.form = { ...s.form, [n]: 1 }), "b", "c"),
  ],
};

/** A row of the guides' table: idioms whose result the plain store gives in no order. */
interface Limit {
  readonly sentence: string;
  readonly idioms: Record<string, Idiom>;
  /** By the guides' words: other code, or the option under which the row's idioms run. */
  readonly remedies: Record<string, Idiom | Pick<MeshStoreOptions, "together">>;
}

export const WORSE: readonly Limit[] = [
  {
    sentence: "The user can get rights in the wrong organization",
    idioms: {
      "a switch deletes only the roles that it finds": [
        { org: 1 },
        (s) => (s.roles ??= [`of ${s.org}`]),
        (s) => (s.roles && delete s.roles, (s.org = 2)),
      ],
    },
    remedies: { 'together: [["user", "org", "roles"]]': { together: [["user", "org", "roles"]] } },
  },
  {
    sentence: "A second factor can count for another account",
    idioms: {
      "an unchanged reset inside an object": [
        { user: { name: "eve", verified: false } },
        (s) => (s.user.verified = s.user.name === "eve"),
        (s) => Object.assign(s.user, { name: "ada", verified: false }),
      ],
    },
    remedies: { 'together: [["user"]]': { together: [["user"]] } },
  },
  {
    sentence: "The total counts only one of the two items",
    idioms: { "a cart and its total": [{ ...CART, total: 3 }, addAndCount(4), addAndCount(5)] },
    remedies: { 'together: [["cart", "total"]]': { together: [["cart", "total"]] } },
  },
  {
    sentence: "The element appears twice",
    idioms: {
      "a push if absent": [CART, add(4)],
      "a list of one is loaded once": [{}, (s) => (s.roles ??= ["user"])],
      "an answer by index": [{ is: ["a", "b"] }, (s) => (s.is[1] = "x")],
    },
    remedies: { "Use ids as keys": [{}, (s) => ((s.cart ??= {})[4] ??= { price: 5, qty: 1 })] },
  },
  {
    sentence: "The list is a mixture of both",
    idioms: {
      "two recent pages": [{ seen: [1, 2, 3] }, view(4), view(5)],
      "texts are sorted twice": [{ tags: ["c", "b", "a"] }, (s) => s.tags.sort()],
      "a capped list": [
        { ids: [1, 2] },
        ...both((id) => (s) => s.ids.push(id) && s.ids.shift(), 3, 4),
      ],
    },
    remedies: {
      "atomic(": [
        { seen: [1, 2, 3] },
        ...both(
          (id) => (s, req) => {
            const seen = [id, ...s.seen].slice(0, 3);
            s.seen = req.isPlain ? seen : atomic(seen);
          },
          4,
          5,
        ),
      ],
    },
  },
];
