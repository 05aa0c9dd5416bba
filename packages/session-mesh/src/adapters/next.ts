/**
 * `session-mesh/next`: what a Next app needs around `session-mesh/fetch`.
 *
 *   export const { withSession, start, readyz } = nextSession({ secret: process.env.SESSION_SECRET });
 */
import { type DrainOnSignalOptions, drainOnSignal } from "../lifecycle/drain-on-signal.js";
import { createMesh } from "../node/create-mesh.js";
import { meshFromEnv } from "../node/mesh-from-env.js";
import type { Mesh } from "../node/mesh.js";
import type { MeshOptions } from "../settings/options.js";
import { whenStarted } from "../node/require-mesh.js";
import { createMemoryNetwork } from "../transports/memory.js";
import { meshSession, type MeshSessionOptions, type WithSession } from "./fetch.js";
import { isNextBuild } from "../settings/production.js";
import { leavePrerender } from "./next-prerender.js";

/** The options of `meshSession`, and those of the node. */
export interface NextSessionOptions extends MeshSessionOptions {
  /** The options for `meshFromEnv`. */
  readonly mesh?: MeshOptions;
  /** The options for `drainOnSignal`. */
  readonly drain?: DrainOnSignalOptions;
}

/** What {@link nextSession} returns. */
export interface NextSession {
  readonly withSession: WithSession;
  /** Call it once, in `instrumentation.ts`. It starts the node, which in production drains on SIGTERM. */
  readonly start: () => Promise<void>;
  /**
   * The `GET` handler for the load balancer's health check: 200 if the node is ready, or else 503.
   */
  readonly readyz: { (): Promise<Response>; (request: Request): Promise<Response> };
  /** This process's node. In a page or a `GET` handler, call `await connection()` first. */
  readonly getMesh: () => Promise<Mesh>;
}

/**
 * Returns the session's functions for a Next app. The node starts when one of them is first called,
 * but never in a build, which needs no secret either.
 */
export function nextSession({ mesh, drain, ...options }: NextSessionOptions): NextSession {
  let node: Promise<Mesh> | undefined;
  const getMesh = (): Promise<Mesh> =>
    (node ??= isNextBuild() ? emptyMesh(mesh) : meshFromEnv(mesh));
  return {
    withSession: meshSession(getMesh, options),
    getMesh,
    async start() {
      if (isNextBuild()) return;
      await whenStarted(getMesh(), "nextSession", (started) => {
        if (process.env["NODE_ENV"] === "production") drainOnSignal(started, drain);
      });
    },
    async readyz(request?: Request) {
      leavePrerender(request);
      const state = (await getMesh()).readiness();
      const headers = { "cache-control": "no-store" };
      return Response.json(state, { status: state.ready ? 200 : 503, headers });
    },
  };
}

/**
 * What a page gets that asks for the node although it is prerendered. It has no port, no peers and no
 * disk, so a build never touches the running cluster.
 */
function emptyMesh({ userAttribute }: MeshOptions = {}): Promise<Mesh> {
  const transport = createMemoryNetwork().transport("build");
  return createMesh({ transport, ...(userAttribute !== undefined && { userAttribute }) });
}
