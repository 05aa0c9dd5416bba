/** Pairs of overlapping requests that race on rights, and pairs whose writes must both survive. */

// oxlint-disable-next-line no-explicit-any -- reason: handlers change sessions as applications do
export type Live = Record<string, any>;
export type Handler = (session: Live) => unknown;

/** The session before, and two requests. */
export type Race = [start: Live, first: Handler, second: Handler];

const both = <T>(make: (given: T) => Handler, a: T, b: T): [Handler, Handler] => [make(a), make(b)];
const all =
  (...steps: Handler[]): Handler =>
  (s) =>
    steps.forEach((step) => step(s));
const set =
  (attributes: Live): Handler =>
  (s) =>
    Object.assign(s, structuredClone(attributes));
const remove =
  (...names: string[]): Handler =>
  (s) =>
    names.forEach((name) => delete s[name]);
const when =
  (name: string, value: unknown, ...steps: Handler[]): Handler =>
  (s) =>
    s[name] === value && all(...steps)(s);
const ifUser =
  (...steps: Handler[]): Handler =>
  (s) =>
    s.user && all(...steps)(s);

const ROLES = ["guest", "admin", "guest", "editor"];
const ANN = { id: 7, name: "ann" };
let clock = 0;

const rolesOf = (org: number): unknown[] => ["read", ROLES[org]];
const lastSeen: Handler = (s) => (s.lastSeen = ++clock);
const locals: Handler = (s) => [s.user, s.org, s.role, s.roles, s.theme, s.lang];
const url = (lastUrl: string): Handler => set({ lastUrl });
const switchRole = (org: number): Handler => set({ org, role: ROLES[org] });
const switchRoles = (org: number): Handler => set({ org, roles: rolesOf(org) });
const switchLazily = (org: number): Handler => all(set({ org }), remove("roles"));
const loadRoles: Handler = (s) => (s.roles ??= rolesOf(s.org));
const refreshRole: Handler = (s) => (s.role = ROLES[s.org]);
const logOut = remove("user");
const reloadUser = ifUser(set({ user: ANN }));
const add =
  (id: number): Handler =>
  (s) =>
    (s.cart ??= []).push({ id });
const flash =
  (text: string): Handler =>
  (s) =>
    ((s.flash ??= {}).info ??= []).push(text);
const count: Handler = (s) => (s.counter ? s.counter("unread").increment() : s.unread++);

/** The attributes of `RIGHTS` that hold identity or rights. */
export const RIGHTS_ATTRIBUTES: readonly string[] =
  `org role roles isAdmin user email verified userId passed mfaAt level pending amr passport perms
   realUser realUserId sub access`.split(/\s+/);

/** The rights afterwards must be those of the requests in turn, or of one of them alone. */
export const RIGHTS: Readonly<Record<string, Race>> = {
  "two switches": [{ org: 0, role: "guest" }, switchRole(1), switchRole(3)],
  "two switches, of which one keeps its role": [
    { org: 0, role: "guest" },
    switchRole(1),
    switchRole(2),
  ],
  "two switches with lists": [{ org: 0, roles: rolesOf(0) }, switchRoles(1), switchRoles(3)],
  "two switches that extend a list": [{ org: 0, roles: ["read"] }, switchRoles(1), switchRoles(2)],
  "two first choices": [{}, set({ org: 1, roles: ["admin"] }), set({ org: 2, roles: ["guest"] })],
  "a flag is set, and deleted": [
    { org: 0 },
    set({ org: 1, isAdmin: true }),
    all(set({ org: 2 }), remove("isAdmin")),
  ],
  "two switches of one object": [
    { org: { id: 0, roles: rolesOf(0) } },
    ...both((id) => set({ org: { id, roles: rolesOf(id) } }), 1, 2),
  ],
  "two switches after a middleware has read all": [
    { user: ANN, org: 0, role: "guest" },
    ...both((org) => all(locals, lastSeen, switchRole(org)), 1, 2),
  ],
  "two switches of lists after a middleware has read all": [
    { org: 0, roles: ["read"] },
    ...both((org) => all(locals, switchRoles(org)), 1, 3),
  ],
  "two switches with lastUrl": [
    { org: 0, role: "guest" },
    ...both((org) => all(url(`/${org}`), switchRole(org)), 1, 2),
  ],
  "two switches inside the user": [
    { user: { id: 7, org: 0, role: "guest" } },
    ...both((org) => (s) => all((user) => user.org, switchRole(org))(s.user), 1, 3),
  ],
  "a switch and a lazy load": [{ org: 1 }, switchLazily(2), loadRoles],
  "a switch and a lazy load in one object": [
    { org: { id: 1, name: "a" } },
    set({ org: { id: 2, name: "b" } }),
    (s) => (s.org.roles ??= rolesOf(s.org.id)),
  ],
  "a switch and a lazy load, with middleware": [
    { user: ANN, org: 1 },
    ...both((step) => all(lastSeen, locals, step), switchLazily(2), loadRoles),
  ],
  "a switch and a lazy load, with lastUrl": [
    { user: ANN, org: 1 },
    all(locals, switchLazily(2), url("/switch")),
    all(locals, loadRoles, url("/page")),
  ],
  "a switch and a lazy load, with flashes": [
    { org: 1 },
    all(switchLazily(2), flash("a")),
    all(loadRoles, flash("b")),
  ],
  "a switch and a lazy load with its own mark": [
    { org: 1 },
    switchLazily(2),
    (s) => s.roles || set({ roles: rolesOf(s.org), rolesFrom: "db" })(s),
  ],
  "a switch and a refresh": [{ org: 1, role: "admin" }, switchRole(2), refreshRole],
  "a switch and a refresh with its time": [
    { org: 1, role: "admin" },
    switchRole(2),
    all(lastSeen, refreshRole),
  ],
  "a switch that shows its new role, and a promotion": [
    { org: 0, role: "guest" },
    all(switchRole(2), (s) => s.role),
    when("org", 0, set({ role: "admin" })),
  ],
  "a switch and a promotion": [
    { org: 0, role: "guest" },
    switchRole(2),
    when("org", 0, set({ role: "admin" })),
  ],
  "a switch that returns to lastUrl, and a page that refreshes the role": [
    { org: 1, role: "admin", lastUrl: "/" },
    all(switchRole(2), (s) => s.lastUrl),
    all(refreshRole, url("/page")),
  ],
  "a switch of lists that returns to lastUrl, and a page that refreshes them": [
    { org: 1, roles: rolesOf(1), lastUrl: "/" },
    all(switchRoles(2), flash("switched"), (s) => s.lastUrl),
    all(url("/page"), (s) => (s.roles = rolesOf(s.org))),
  ],
  "a switch, and a list that is filled after its assignment": [
    { org: 1, roles: ["read"] },
    switchRoles(2),
    all(set({ roles: [] }), (s) => s.roles.push(...rolesOf(s.org))),
  ],
  "a switch, and a lazy load that fills its list afterwards": [
    { org: 1 },
    switchLazily(2),
    (s) => (s.roles ??= []).push(...rolesOf(s.org)),
  ],
  "a switch, and a lazy load that has read the organization first": [
    { org: 1 },
    switchLazily(2),
    (s) => {
      const { org } = s;
      s.roles ??= rolesOf(org);
    },
  ],
  "a new address and the check of a code": [
    { email: "a", code: 1, verified: false },
    set({ email: "b", code: 2, verified: false }),
    when("code", 1, set({ verified: true })),
  ],
  "a second factor and another password": [
    { userId: 7, passed: false },
    set({ userId: 8, passed: false }),
    when("userId", 7, set({ passed: true })),
  ],
  "the time of a second factor and another login": [
    { userId: 7 },
    all(set({ userId: 8 }), remove("mfaAt")),
    when("userId", 7, set({ mfaAt: 1 })),
  ],
  "a used code and another password": [
    { userId: 7, code: 1, level: 1 },
    set({ userId: 8, code: 2, level: 1 }),
    when("userId", 7, when("code", 1, set({ level: 2 }), remove("code"))),
  ],
  "a pending user and another password": [
    { pending: 7 },
    all(set({ pending: 8 }), remove("userId")),
    when("pending", 7, set({ userId: 7 }), remove("pending")),
  ],
  "a pushed factor and another login": [
    { userId: 7, amr: ["pwd"] },
    set({ userId: 8, amr: ["pwd"] }),
    when("userId", 7, (s) => s.amr.push("otp")),
  ],
  "two logins with Passport": [
    {},
    ...both((id) => all((s) => ((s.passport ??= {}).user = id), set({ isAdmin: id === 1 })), 1, 7),
  ],
  "a login with Passport and a lazy load": [
    { passport: { user: 1 } },
    all((s) => (s.passport.user = 7), remove("perms")),
    (s) => (s.perms ??= s.passport.user === 1 ? ["all"] : ["own"]),
  ],
  "two impersonations": [
    { user: { id: 1, name: "root" } },
    ...both((id) => all((s) => (s.realUser ??= s.user), set({ user: { id, name: "u" } })), 7, 8),
  ],
  "an impersonation ends, and another begins": [
    { userId: 7, realUserId: 1 },
    (s) => s.realUserId && all(set({ userId: s.realUserId }), remove("realUserId"))(s),
    all((s) => (s.realUserId = s.realUserId ?? s.userId), set({ userId: 8 })),
  ],
  "an impersonation and a refresh of rights": [
    { userId: 1, perms: ["all"] },
    all((s) => (s.realUserId = s.userId), set({ userId: 7, perms: ["own"] })),
    (s) => (s.perms = s.userId === 1 ? ["all", "audit"] : ["own"]),
  ],
  "a new token and another user": [
    { user: { id: 7, token: "7-0" } },
    (s) => (s.user.token = `${s.user.id}-1`),
    set({ user: { id: 8, token: "8-0" } }),
  ],
  "a new token and another account": [
    { sub: 7, access: "7-0", expiresAt: 0 },
    (s) => set({ access: `${s.sub}-1`, expiresAt: 1 })(s),
    set({ sub: 8, access: "8-0", expiresAt: 2 }),
  ],
};

/** These still mix rights, because each looks exactly like two preferences that must merge. */
export const MIXED_RIGHTS: Readonly<Record<string, Race>> = {
  "a switch that deletes only what is there": [
    { org: 1 },
    all(set({ org: 2 }), (s) => s.roles && delete s.roles),
    loadRoles,
  ],
  "an unchanged reset inside an object": [
    { user: { id: 7, org: 0, role: "guest" } },
    (s) => switchRole(2)(s.user),
    (s) => s.user.org === 0 && (s.user.role = "admin"),
  ],
};

const isOut = (s: Live): boolean => !s.user;
const hasLines =
  (...ids: number[]) =>
  (s: Live): boolean =>
    ids.every((id) => s.cart.some((line: Live) => line.id === id));
const hasFlashes = (s: Live): boolean => s.flash.info.length === 2;
const hasChoices = (s: Live): boolean => s.theme === "dark" && s.lang === "de";
const CART = { user: ANN, cart: [{ id: 1 }] };
const CHOICES = { user: ANN, theme: "light", lang: "en" };
const [dark, german] = [set({ theme: "dark" }), set({ lang: "de" })];

/** Each pair ends with a test of what must survive. */
export const MERGES: Readonly<Record<string, [...Race, holds: (s: Live) => boolean]>> = {
  "two additions with lastSeen": [
    CART,
    all(lastSeen, add(2)),
    all(add(3), lastSeen),
    hasLines(1, 2, 3),
  ],
  "two additions with lastUrl": [
    CART,
    ...both((id) => ifUser(url(`/${id}`), add(id)), 2, 3),
    hasLines(1, 2, 3),
  ],
  "two additions with flashes": [
    CART,
    ...both((id) => all(add(id), flash(`${id}`)), 2, 3),
    (s) => hasLines(2, 3)(s) && hasFlashes(s),
  ],
  "two additions with views++": [
    { ...CART, views: 1 },
    ...both((id) => all((s) => s.views++, add(id)), 2, 3),
    hasLines(2, 3),
  ],
  "two first additions by a spread": [
    {},
    ...both((id) => (s) => (s.cart = [...(s.cart ?? []), { id }]), 2, 3),
    hasLines(2, 3),
  ],
  "two additions by key": [
    { cart: { a: 1 } },
    (s) => (s.cart.b = 1),
    (s) => (s.cart.c = 2),
    (s) => s.cart.b && s.cart.c,
  ],
  "an addition and a switch": [
    { ...CART, org: 1, role: "admin" },
    all(locals, add(2)),
    all(locals, switchRole(2)),
    (s) => hasLines(2)(s) && s.org === 2,
  ],
  "two counts and two switches": [
    { unread: 0, org: 0, role: "guest" },
    ...both((org) => all(count, switchRole(org)), 1, 2),
    (s) => s.unread === 2,
  ],
  "two flashes with lastUrl": [
    {},
    ...both((text) => all(flash(text), url(text)), "a", "b"),
    hasFlashes,
  ],
  "two choices": [CHOICES, dark, german, hasChoices],
  "two choices after a middleware has read all": [
    CHOICES,
    ...both((choice) => all(locals, lastSeen, choice), dark, german),
    hasChoices,
  ],
  "two choices with defaults": [
    CHOICES,
    ...both<Live>(
      (query) => (s) => ((s.theme = query.theme ?? s.theme), (s.lang = query.lang ?? s.lang)),
      { theme: "dark" },
      { lang: "de" },
    ),
    hasChoices,
  ],
  "two choices in one object": [
    { prefs: CHOICES },
    (s) => dark(s.prefs),
    (s) => german(s.prefs),
    (s) => hasChoices(s.prefs),
  ],
  "a logout and lastSeen": [{ user: ANN }, all(ifUser(lastSeen), logOut), ifUser(lastSeen), isOut],
  "a logout and user.lastSeen": [
    { user: { ...ANN, lastSeen: 0 } },
    logOut,
    ifUser((s) => lastSeen(s.user)),
    isOut,
  ],
  "a logout and the first user.lastSeen": [
    { user: ANN },
    logOut,
    ifUser((s) => lastSeen(s.user)),
    isOut,
  ],
  "a logout and the first push inside the user": [
    { user: ANN },
    logOut,
    ifUser((s) => add(1)(s.user)),
    isOut,
  ],
  "a logout and a reload of the user": [{ user: ANN }, logOut, all(reloadUser, lastSeen), isOut],
  "a logout and a reload that finds a new name": [
    { user: ANN },
    logOut,
    ifUser(set({ user: { ...ANN, name: "anne" } })),
    isOut,
  ],
  "a logout, and a reload with a choice": [
    CHOICES,
    all(locals, logOut),
    all(locals, reloadUser, dark),
    (s) => isOut(s) && s.theme === "dark",
  ],
  "a logout with null and a reload": [
    { user: ANN },
    set({ user: null }),
    all(reloadUser, lastSeen),
    isOut,
  ],
  "a logout and a reload of a user that is text": [
    { user: "ann" },
    all(locals, logOut),
    all(locals, ifUser(locals, set({ user: "ann" })), lastSeen),
    isOut,
  ],
  "an outdated logout": [
    CHOICES,
    all(locals, logOut),
    ifUser((s) => (s.user.name = "anne"), dark),
    isOut,
  ],
  "a logout and a lazy load": [
    { user: ANN, org: 1 },
    remove("user", "org", "roles"),
    ifUser(loadRoles),
    isOut,
  ],
  "a logout with Passport and a poll": [
    { passport: { user: 7 } },
    (s) => delete s.passport.user,
    (s) => s.passport.user && lastSeen(s),
    (s) => !s.passport.user,
  ],
};
