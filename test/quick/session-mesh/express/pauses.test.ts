/** The requests that wait until a process that has paused has read its links. */
import express, { type RequestHandler } from "express";
import session from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { expect, test, vi } from "vitest";
import { Gate, SECRET, startCluster, until } from "../../../kit/index.js";
import type { Live } from "../../../kit/races.js";

type Integration = (mesh: Mesh) => [RequestHandler, isStale: (live: Live) => boolean];

const INTEGRATIONS: Record<string, Integration> = {
  meshSession: (mesh) => [meshSession(mesh, { secret: SECRET }), (live) => live.isStale],
  MeshStore(mesh) {
    const store = new MeshStore(mesh);
    const options = { store, secret: SECRET, resave: false, saveUninitialized: false };
    return [session(options), (live) => store.isStale(live)];
  },
};

test.each(Object.entries(INTEGRATIONS))(
  "beyond `tokenWaitersMax`, a request of %s does not wait, and is stale",
  async (_, integration) => {
    const cluster = await startCluster({ nodes: 1, mesh: { limits: { tokenWaitersMax: 2 } } });
    const [mesh] = cluster.nodes;
    const [middleware, isStale] = integration(mesh);
    const app = express().use(middleware, (req, res) => {
      const live: Live = req.session;
      res.json([(live.user ??= req.query.user), isStale(live)]);
    });
    const [origin, browser] = [await cluster.serve(app), cluster.browser()];
    await browser.get(`${origin}/?user=ada`);
    const links = new Gate();
    vi.spyOn(mesh.sessions.context.runtime, "readLinksAfterPause").mockImplementation(() =>
      links.wait(),
    );
    const waiting = [browser.json(origin), browser.json(origin)];
    await until("both requests wait", () => links.count === 2);
    expect(await browser.json(origin)).toEqual(["ada", true]);
    links.open();
    for (const answer of waiting) expect(await answer).toEqual(["ada", false]);
  },
);
