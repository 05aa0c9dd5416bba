/** express-session as most apps set it up. */
import type { RequestHandler } from "express";
import session from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { SECRET } from "./apps.js";

export function overStore(store: session.Store, options: object = {}): RequestHandler {
  return session({ store, secret: SECRET, resave: false, saveUninitialized: false, ...options });
}

/** `meshSession` has `counter()` in place of `counters`. */
export type Options = Pick<MeshStoreOptions, "together" | "counters"> & {
  readonly cookie?: object;
};

/** The two ways in which an Express app gets its sessions from a node. */
export const INTEGRATIONS = {
  meshSession: (mesh: Mesh, { together = [], cookie = {} }: Options = {}): RequestHandler =>
    meshSession(mesh, { secret: SECRET, together, cookie }),
  MeshStore: (mesh: Mesh, { cookie, ...options }: Options = {}): RequestHandler =>
    overStore(new MeshStore(mesh, options), { cookie }),
};
