/** The app on `MeshStore`, and on the handles of `mesh.sessions`. */
import { beyond, joinVectors, type Millis, type VersionVector } from "@session-mesh/core";
import { MeshStore } from "../../../../packages/session-mesh/src/express-session/mesh-store.js";
import type { Server } from "../server.js";
import { assignGroup, assignObject, TOGETHER, wholeValuesIn } from "../whole-values.js";
import { type App, type AppOptions, isWrite, marksOf, NO_SESSION, UNCOUNTED } from "./app.js";

const STORE_PREFIX = "sess:";
const COOKIE_LIFE_MS: Millis = 600_000;

export function storeApp({ mesh }: Server, { idleMs, acks }: AppOptions): App {
  // Each of the two options lets users see their writes (P5).
  const readsOwn = acks === 0 ? { acks, freshReads: true } : ({ acks: "all" } as const);
  const options = { prefix: STORE_PREFIX, ttl: idleMs / 1_000, together: TOGETHER };
  const store = new MeshStore(mesh, { ...options, ...readsOwn });
  return async (request) => {
    const isLogin = request.action === "login";
    const id = request.id ?? mesh.sessions.createId();
    const data = isLogin ? { cookie: { originalMaxAge: null } } : await store.get(id);
    if (!data) return NO_SESSION;
    const shown = {
      id,
      marks: marksOf(Object.keys(data)),
      wholes: wholeValuesIn(data),
      isStale: false,
    };
    await request.think();
    if (request.action === "logout") {
      // The store's own `destroy` does this, but does not tell how many nodes confirmed.
      return { ...shown, confirmed: await mesh.sessions.destroy(STORE_PREFIX + id) };
    }
    if (!isWrite(request)) {
      await store.touch(id, data);
      return shown;
    }
    assignObject(data, request.mark);
    assignGroup(data, request.mark);
    await store.set(id, Object.assign(data, { [request.mark]: true }));
    return { ...shown, confirmed: UNCOUNTED, cookie: id };
  };
}

/** An adapter of the app's own, which keeps the revisions that its user has seen in cookies. */
export function handlesApp({ mesh: { sessions } }: Server, { idleMs }: AppOptions): App {
  return async (request) => {
    const seen = [...request.versionCookies]
      .filter(([name]) => name.startsWith(`${request.id} `))
      .reduce<VersionVector>((all, [, value]) => joinVectors(all, JSON.parse(value)), []);
    const loaded = request.id === undefined ? undefined : await sessions.load(request.id, { seen });
    if (loaded && loaded.status !== "found" && loaded.status !== "unknown") return NO_SESSION;
    const session =
      loaded?.status === "found"
        ? loaded.session
        : sessions.createUnder(request.id ?? sessions.createId(), { idleMs, isNew: !loaded });
    const { id } = session;
    const isStale = loaded?.status === "unknown" || loaded?.staleness !== undefined;
    const wholes = wholeValuesIn(session.value);
    const shown = { id, marks: marksOf(Object.keys(session.value)), wholes, isStale, cookie: id };
    await request.think();
    if (request.action === "logout") return { ...shown, confirmed: await sessions.destroy(id) };
    if (isWrite(request)) {
      session.value[request.mark] = true;
      assignObject(session.value, request.mark);
    }
    const outcome = await session.commit({ touch: true, onlyIfChanged: true });
    const news = beyond(session.revisions, seen);
    const versionCookie = {
      name: `${id} ${request.mark}`,
      value: JSON.stringify(news),
      lifeMs: COOKIE_LIFE_MS,
    };
    const confirmed = outcome.status === "committed" ? outcome : undefined;
    return { ...shown, confirmed, versionCookies: news.length > 0 ? [versionCookie] : [] };
  };
}
