/** What each call of a store does to the old store and to the mesh, in each step of a migration. */
import { promisify } from "node:util";
import session, { type SessionData } from "express-session";
import type { MeshOptions } from "session-mesh";
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test, vi } from "vitest";
import { startCluster, stored, until } from "../../../kit/index.js";

const HOUR_MS = 3_600_000;
/** The form of OpenID Connect's logout marks. */
const MARK = "issuer|ada";

const sessionWith = (data: object, cookie: object = {}): SessionData =>
  ({
    ...data,
    cookie: { originalMaxAge: HOUR_MS, expires: new Date(Date.now() + HOUR_MS), ...cookie },
  }) as SessionData;

/** One node, with a store for each step. */
async function start(options: MeshOptions = {}) {
  const { nodes, clock } = await startCluster({ nodes: 1, mesh: options });
  const [mesh] = nodes;
  const old = new session.MemoryStore();
  const meshDecides = (adoptUntil: string) =>
    new MeshStore(mesh, { migration: { store: old, decides: "mesh", adoptUntil } });
  const stores = {
    "old decides": new MeshStore(mesh, { migration: { store: old, decides: "old" } }),
    adopting: meshDecides("2999-01-01"),
    adopted: meshDecides("2001-01-01"),
    plain: new MeshStore(mesh),
  };
  const inOld = promisify(old.get.bind(old));
  const isFailing = () => mesh.problems.list().some(({ id }) => id === "migration-failing");
  return { mesh, clock, old, inOld, stores, isFailing };
}

const STEPS = ["old decides", "adopting", "adopted"] as const;

// While sessions are adopted, the guide ends a user's sessions through the store instead.
test.each(["old decides", "adopted"] as const)(
  "P13: in the step %s, revoke ends a session whose id looks like a key",
  async (step) => {
    const { mesh, stores } = await start({ userAttribute: "user" });
    const req = { sessionID: MARK } as never;
    await stores[step].set(MARK, stores[step].createSession(req, sessionWith({ user: "ada" })));
    await mesh.sessions.revoke({ user: "ada" });
    expect(await stores[step].get(MARK)).toBeNull();
  },
);

test("adoption keeps a key that names a user, and that only the old store has got again", async () => {
  const { old, inOld, stores } = await start({ userAttribute: "user" });
  await stores["old decides"].destroy(MARK);
  await promisify(old.set.bind(old))(MARK, sessionWith({ user: "ada" }));
  expect(await stores.adopting.get(MARK)).toMatchObject({ user: "ada" });
  expect(await inOld(MARK)).toMatchObject({ user: "ada" });
});

test.each([
  ["the old store alone", "old decides"],
  ["old decides", "adopting"],
  ["the old store alone", "old decides", "adopting"],
  ["adopting", "adopted"],
])("servers of these steps agree on a key that is used again: %s, %s", async (...steps) => {
  const { old, inOld, stores } = await start();
  const alone = {
    get: inOld,
    set: promisify(old.set.bind(old)),
    destroy: promisify(old.destroy.bind(old)),
  };
  const servers = steps.map((step) => stores[step as keyof typeof stores] ?? alone);
  // Step 2 follows the old store alone only in time, so it reads what the others have left.
  const writers = servers.slice(0, 2);
  const read = () =>
    Promise.all(servers.map(async (server) => Reflect.get((await server.get(MARK)) ?? {}, "n")));
  let n = 0;
  for (const setter of writers) {
    for (const destroyer of writers) {
      await destroyer.destroy(MARK);
      for (const server of [destroyer, setter]) await server.set(MARK, sessionWith({ n: ++n }));
      expect(await read()).toEqual(servers.map(() => n));
      await destroyer.destroy(MARK);
      expect(await read()).toEqual(servers.map(() => undefined));
    }
  }
});

describe.each(STEPS)("in the step %s", (step) => {
  test("P3: a late write does not undo the logout of a session whose id looks like a key", async () => {
    const { inOld, stores } = await start();
    const req = { sessionID: MARK } as never;
    const running = stores[step].createSession(req, sessionWith({ user: "ada" }));
    await stores[step].set(MARK, running);
    expect(await stores[step].get(MARK)).toMatchObject({ user: "ada" });
    await stores[step].destroy(MARK);
    await stores[step].set(MARK, running).catch(() => {});
    expect([await inOld(MARK), await stores[step].get(MARK)]).toEqual([undefined, null]);
  });

  test("a key that names a user can be set again", async () => {
    const { stores } = await start({ userAttribute: "user" });
    await stores[step].destroy(MARK);
    await stores[step].set(MARK, sessionWith({ user: "ada" }));
    expect(await stores[step].get(MARK)).toMatchObject({ user: "ada" });
  });

  test("a write and a logout reach both stores", async () => {
    const { inOld, stores, isFailing } = await start();
    await stores[step].set("id", sessionWith({ user: "ada" }));
    expect(await inOld("id")).toMatchObject({ user: "ada" });
    expect(await stores.plain.get("id")).toMatchObject({ user: "ada" });
    await stores[step].destroy("id");
    expect([await inOld("id"), await stores.plain.get("id")]).toEqual([undefined, null]);
    expect(isFailing()).toBe(false);
  });

  test("P3: a late write does not undo a logout in either store", async () => {
    const { old, inOld, stores, isFailing } = await start();
    await stores[step].set("id", sessionWith({ user: "ada" }));
    const read = (await stores[step].get("id"))!;
    await stores[step].destroy("id");
    const set = vi.spyOn(old, "set");
    await stores[step].set("id", Object.assign(read, { views: 1 })).catch(() => {});
    expect([set.mock.calls, isFailing()]).toEqual([[], false]);
    expect([await inOld("id"), await stores.plain.get("id")]).toEqual([undefined, null]);
  });

  test("P3: a logout that overtakes a write to the old store holds there", async () => {
    const { old, inOld, stores } = await start();
    const set = old.set.bind(old);
    old.set = (...call) => void stores.plain.destroy("id").then(() => set(...call));
    await stores[step].set("id", sessionWith({ user: "ada" }));
    expect(await inOld("id")).toBeUndefined();
  });

  test("P3: a session that only the mesh knows to have ended is neither served nor listed", async () => {
    const { old, stores } = await start();
    old.set("id", sessionWith({ user: "ada" }));
    await stores.plain.destroy("id");
    expect(await stores[step].all()).toEqual([]);
    expect(await stores[step].get("id")).toBeNull();
  });

  test("P3: a logout by a handle from another server's list reaches the old store", async () => {
    const { old, inOld, stores } = await start();
    for (const sid of ["id", "other"]) old.set(sid, sessionWith({ user: "ada" }));
    await stores[step].destroy(await stores.plain.handleOf("id"));
    expect(await inOld("id")).toBeUndefined();
    expect(await inOld("other")).toBeDefined();
  });

  test("a logout by id does not list the old store", async () => {
    const { old, stores } = await start();
    old.all = (done) => done(new Error("listed"));
    await expect(stores[step].destroy("id")).resolves.toBeUndefined();
  });

  test("a logout mark reaches both stores, and can be set again after it was removed", async () => {
    const { inOld, stores } = await start();
    await stores[step].set(MARK, sessionWith({ n: 1 }));
    await stores[step].destroy(MARK);
    await stores[step].set(MARK, sessionWith({ n: 2 }));
    expect(await stores[step].get(MARK)).toMatchObject({ n: 2 });
    expect(await inOld(MARK)).toMatchObject({ n: 2 });
    expect(await stores.plain.get(MARK)).toMatchObject({ n: 2 });
  });

  test.each(["id", MARK])("%s is taken from the old store until adoptUntil", async (sid) => {
    const { old, stores } = await start();
    old.set(sid, sessionWith({ n: 1 }));
    const expected = step === "adopted" ? [] : [{ n: 1 }];
    expect(await stores[step].all()).toMatchObject(expected);
    expect([await stores[step].get(sid)].filter(Boolean)).toMatchObject(expected);
  });

  test("P4: a touch renews the session in both stores", async () => {
    const { clock, inOld, stores } = await start();
    await stores[step].set("id", sessionWith({ user: "ada" }));
    await clock.advance(HOUR_MS * 0.75);
    const expires = new Date(Date.now() + 2 * HOUR_MS);
    await stores[step].touch("id", sessionWith({ user: "ada" }, { expires }));
    await clock.advance(HOUR_MS * 0.75);
    expect(await stores.plain.get("id")).toMatchObject({ user: "ada" });
    expect((await inOld("id"))?.cookie.expires).toBe(expires.toISOString());
  });

  test("a touch fails with the old store only while that decides", async () => {
    const { old, stores } = await start();
    old.touch = (_sid, _data, done?: (error: Error) => void) => done?.(new Error("READONLY"));
    const [{ status }] = await Promise.allSettled([stores[step].touch("id", sessionWith({}))]);
    expect(status).toBe(step === "old decides" ? "rejected" : "fulfilled");
  });

  test("the mesh's sessions are listed if the old store cannot list its own", async () => {
    const { old, stores } = await start();
    await stores[step].set("id", sessionWith({ n: 1 }));
    Object.assign(old, { all: undefined });
    expect(await stores[step].all()).toMatchObject([{ n: 1 }]);
  });

  test("the old store keeps bytes in the form that the app gave them", async () => {
    const { old, stores } = await start();
    await stores[step].set("id", sessionWith({ a: Buffer.of(1), b: Uint8Array.of(2) }));
    const set = vi.spyOn(old, "set");
    await stores[step].set("id", Object.assign((await stores[step].get("id"))!, { n: 1 }));
    const written: unknown = JSON.parse(JSON.stringify(set.mock.calls[0]?.[1]));
    expect(written).toMatchObject({ a: { type: "Buffer", data: [1] }, b: { 0: 2 } });
  });

  test("an id that the mesh cannot hold is no session, and no problem", async () => {
    const { old, stores, isFailing } = await start();
    const sid = "x".repeat(5_000);
    expect(await stores[step].get(sid)).toBeNull();
    await stores["old decides"].set(sid, sessionWith({}));
    await stores[step].touch(sid, sessionWith({}));
    old.set(sid, sessionWith({ n: 1 }));
    expect(await stores[step].all()).toEqual([]);
    expect(await stores.adopting.get(sid)).toBeNull();
    expect(isFailing()).toBe(false);
  });
});

test("the mesh's version of a session is listed once the mesh decides", async () => {
  const { old, stores } = await start();
  await stores.adopting.set("id", sessionWith({ n: 2 }));
  old.set("id", sessionWith({ n: 1 }));
  expect(await stores.adopting.all()).toMatchObject([{ n: 2 }]);
});

test("P3: a logout that only the old store saw ends the mesh's earlier copy", async () => {
  const { old, stores } = await start();
  await stores["old decides"].set("id", sessionWith({ user: "ada" }));
  old.destroy("id");
  expect(await stores.adopting.get("id")).toBeNull();
  expect(await stores.plain.get("id")).toBeNull();
});

test("P4: a copy in the old store is not adopted after the session's absolute end", async () => {
  const { old, stores } = await start();
  old.set("id", sessionWith({ user: "ada" }, { meshEndsAtMs: Date.now() - 1 }));
  expect(await stores.adopting.all()).toEqual([]);
  expect(await stores.adopting.get("id")).toBeNull();
});

test.each(["touch", "set", undefined] as const)(
  "P4: an adopted session gets its whole idle time back only if it is used (%s)",
  async (use) => {
    const { clock, old, stores } = await start();
    old.set("id", sessionWith({ user: "ada" }, { expires: new Date(Date.now() + HOUR_MS / 6) }));
    const read = (await stores.adopting.get("id"))!;
    if (use) await stores.adopting[use]("id", read);
    await clock.advance(HOUR_MS / 2);
    expect((await stores.plain.get("id")) !== null).toBe(use !== undefined);
  },
);

test.each([1_000, undefined])(
  "P4: an age of %s leaves an adopted session its time",
  async (age) => {
    const { mesh, old, stores } = await start();
    old.set("id", sessionWith({ user: "ada" }, { originalMaxAge: age }));
    await stores.adopting.touch("id", (await stores.adopting.get("id"))!);
    const opened = mesh.sessions.open("sess:id");
    expect(opened.status === "found" && Math.round(opened.session.idleMs / HOUR_MS)).toBe(1);
  },
);

test("P14: a full node fails an adoption, and leaves the session in the old store", async () => {
  const { old, inOld, stores } = await start({ limits: { sessionsMax: 1 } });
  await stores.plain.set("first", sessionWith({ n: 1 }));
  old.set("id", sessionWith({ user: "ada" }));
  await expect(stores.adopting.get("id")).rejects.toThrow("sessionsMax");
  expect(await inOld("id")).toMatchObject({ user: "ada" });
});

test("a failed copy is a problem for a minute, and names the old store's reason", async () => {
  const { mesh, clock, old, stores, isFailing } = await start();
  old.set = (_sid, _data, done) => done?.(new Error("READONLY"));
  await stores.adopting.set("id", sessionWith({ user: "ada" }));
  await until("it is reported", isFailing);
  expect(JSON.stringify(mesh.problems.list())).toContain("READONLY");
  expect(JSON.stringify(mesh.problems.list())).not.toContain("SM_OLD_STORE");
  await clock.advance(61_000);
  expect(isFailing()).toBe(false);
});

test("on the way back, a read copies a session that began in the mesh, once", async () => {
  const { old, inOld, stores } = await start();
  await stores.plain.set("id", sessionWith({ user: "ada" }));
  await stores.adopted.get("id");
  expect(await until("it is copied", () => inOld("id"))).toMatchObject({ user: "ada" });
  await stores.adopted.touch("id", (await stores.adopted.get("id"))!);
  let writeCount = 0;
  old.set = (_sid, _data, done) => ((writeCount += 1), done?.());
  await stores.adopted.get("id");
  await stores.adopting.get("id");
  await stores.adopted.destroy("another");
  expect(writeCount).toBe(0);
});

test("P1: a session that began in the mesh is not taken for one that the old store ended", async () => {
  const { stores } = await start();
  await stores.plain.set("id", sessionWith({ user: "ada" }));
  expect(await stores.adopting.get("id")).toMatchObject({ user: "ada" });
});

test("P3: a running server notices that the old store has decided again", async () => {
  const { old, clock, stores } = await start();
  await stores.adopting.set("id", sessionWith({ user: "ada" }));
  await clock.advance(1_000);
  await stores["old decides"].get("another");
  old.destroy("id");
  await until("the logout counts", async () => (await stores.adopting.get("id")) === null);
});

test.each([
  { event: "a logout", isHeld: false, expected: undefined },
  { event: "a write", isHeld: false, expected: "bob" },
  { event: "a write", isHeld: true, expected: "bob" },
])("P1, P3: $event outlasts an adoption's late answer (held: $isHeld)", async (row) => {
  const { old, stores } = await start();
  if (row.isHeld) await stores["old decides"].set("id", sessionWith({ user: "ada" }));
  else old.set("id", sessionWith({ user: "ada" }));
  const get = old.get.bind(old);
  old.get = (sid, done) => {
    old.get = get;
    get(sid, async (error, data) => {
      if (row.event === "a logout") await stores.adopted.destroy(sid);
      else await stores.plain.set(sid, sessionWith({ user: "bob" }));
      done(error, data);
    });
  };
  const found = (await stores.adopting.get("id")) as { user?: string } | null;
  expect(found?.user).toBe(row.expected);
});

test.each([{ originalMaxAge: null }, undefined])(
  "a session with the cookie %j is adopted and renewed",
  async (cookie) => {
    const { mesh, old, clock, stores, isFailing } = await start();
    old.set("id", { user: "ada", cookie } as unknown as SessionData);
    await stores.adopting.touch("id", (await stores.adopting.get("id"))!);
    expect(mesh.sessions.open("sess:id")).toMatchObject({ session: { idleMs: 24 * HOUR_MS } });
    await clock.advance(HOUR_MS);
    expect(await stores.plain.get("id")).toMatchObject({ user: "ada" });
    expect(isFailing()).toBe(false);
  },
);

test("P14: a full node serves from the old store while that decides, and reports why", async () => {
  const { mesh, old, stores } = await start({ limits: { sessionsMax: 1 } });
  await stores.plain.set("first", sessionWith({ n: 1 }));
  old.set("id", sessionWith({ user: "ada" }));
  expect(await stores["old decides"].get("id")).toMatchObject({ user: "ada" });
  const problem = mesh.problems.list().find(({ id }) => id === "migration-failing");
  expect(JSON.stringify(problem)).toContain("sessionsMax");
});

test("P3: a write and a logout on a server without a migration reach the old store", async () => {
  const { inOld, stores } = await start();
  await stores.adopted.set("id", sessionWith({ user: "ada" }));
  await stores.plain.set("id", Object.assign((await stores.plain.get("id"))!, { views: 1 }));
  await until("the write is copied", async () => "views" in (await inOld("id"))!);
  await stores.plain.destroy("id");
  await until("the logout is copied", async () => !(await inOld("id")));
});

test("on the way back, a read restores a copy that the old store has lost", async () => {
  const { old, inOld, stores } = await start();
  await stores.adopted.set("id", sessionWith({ user: "ada" }));
  old.clear();
  await stores.adopted.get("id");
  expect(await until("it is copied", () => inOld("id"))).toMatchObject({ user: "ada" });
});

test("a logout mark that was removed is read again once the old store has it again", async () => {
  const { old, stores } = await start();
  await stores.adopting.destroy(MARK);
  old.set(MARK, sessionWith({ n: 1 }));
  expect(await stores.adopting.get(MARK)).toMatchObject({ n: 1 });
});

test("an adopted session is used without reading the old store", async () => {
  const { old, stores } = await start();
  old.set("id", sessionWith({ user: "ada" }));
  await stores.adopting.get("id");
  const get = vi.spyOn(old, "get");
  await stores.adopting.set("id", (await stores.adopting.get("id"))!);
  expect(get).not.toHaveBeenCalled();
});

test("P1: an adoption takes a write that overtook the old store's first answer", async () => {
  const { old, stores } = await start();
  old.set("id", sessionWith({ n: 2 }));
  vi.spyOn(old, "get").mockImplementationOnce((_sid, done) => done(null, sessionWith({ n: 1 })));
  expect(await stores.adopting.get("id")).toMatchObject({ n: 2 });
});

test("P3: an attribute that is removed while the old store decides leaves the mesh", async () => {
  const { stores } = await start();
  await stores["old decides"].set("id", sessionWith({ user: "ada" }));
  await stores["old decides"].set("id", sessionWith({ n: 1 }));
  expect(await stores.plain.get("id")).not.toHaveProperty("user");
});

test("P3: a session that ends while its bytes are compared is not copied", async () => {
  const { old, inOld, stores, isFailing } = await start();
  old.get = (sid, done) => void stores.plain.destroy(sid).then(() => done(null));
  await stores.adopted.set("id", sessionWith({ key: Buffer.of(1) }));
  expect([await inOld("id"), isFailing()]).toEqual([undefined, false]);
});

test("M1, M5: two servers that copy one session merge its fields, and double no list", async () => {
  const cluster = await startCluster({ nodes: 2 });
  await cluster.cut(cluster.nodes[0]);
  for (const mesh of cluster.nodes) {
    const migration = { store: new session.MemoryStore(), decides: "old" } as const;
    const cart = { items: ["book"], [mesh.node]: true };
    await new MeshStore(mesh, { migration }).set("id", sessionWith({ cart }));
  }
  await cluster.heal();
  const cart = { items: ["book"], n1: true, n2: true };
  expect(await new MeshStore(cluster.nodes[0]).get("id")).toMatchObject({ cart });
});

test.each(["set", "touch"] as const)(
  "%s gives the old store the whole cookie of a session that meshSession began",
  async (call) => {
    const { mesh, inOld, stores } = await start();
    const id = await stored(mesh, { user: "ada" });
    const read = (await stores.adopted.get(id))!;
    await until("it is copied", () => inOld(id));
    session({
      store: stores.adopted,
      secret: "s",
      resave: false,
      saveUninitialized: false,
      cookie: { secure: true },
    });
    const built = stores.adopted.createSession({ sessionID: id, headers: {} } as never, read);
    await stores.adopted[call](id, built);
    await until("the cookie is copied", async () => (await inOld(id))?.cookie.secure);
    expect(await stores.plain.get(id)).toMatchObject({ cookie: { secure: true } });
  },
);

test("P9: a provisional session gets no cookie that could replace the original's", async () => {
  const { mesh, stores } = await start();
  const provisional = mesh.sessions.createUnder("sess:id");
  provisional.value["views"] = 1;
  await provisional.commit();
  await stores.adopted.touch("id", (await stores.adopted.get("id"))!);
  expect(mesh.sessions.peek(mesh.sessions.nameOf("sess:id"))!.value).not.toHaveProperty("cookie");
});

test("a session is adopted from a store of koa-session", async () => {
  const { mesh } = await start();
  const store = { get: async () => ({ user: "ada" }), set: () => {}, destroy: () => {} };
  const migration = { store, decides: "mesh", adoptUntil: "2999-01-01" } as const;
  const adopting = new MeshStore(mesh, { migration });
  const found: unknown = await Reflect.apply(adopting.get, adopting, ["id", HOUR_MS, { ctx: {} }]);
  expect(found).toMatchObject({ user: "ada" });
});
