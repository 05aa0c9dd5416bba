/**
 * `session-mesh/next`: what a Next app needs around `session-mesh/fetch`.
 *
 *   export const { withSession, start, readyz } = nextSession({ secret: process.env.SESSION_SECRET });
 */
import { type DrainOnSignalOptions, drainOnSignal } from "../deploy/drain-on-signal.js";
import { meshFromEnv } from "../node/mesh-from-env.js";
import type { Mesh } from "../node/mesh.js";
import type { MeshOptions } from "../settings/options.js";
import { whenStarted } from "../node/require-mesh.js";
import { meshSession, type MeshSessionOptions, type WithSession } from "./fetch.js";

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
  readonly readyz: () => Promise<Response>;
  readonly getMesh: () => Promise<Mesh>;
}

/**
 * Returns the session's functions for a Next app. The node starts when one of them is first called,
 * so a build needs neither a node nor a secret.
 */
export function nextSession({ mesh, drain, ...options }: NextSessionOptions): NextSession {
  let node: Promise<Mesh> | undefined;
  const getMesh = (): Promise<Mesh> => (node ??= meshFromEnv(mesh));
  return {
    withSession: meshSession(getMesh, options),
    getMesh,
    async start() {
      await whenStarted(getMesh(), "nextSession", (started) => {
        if (process.env["NODE_ENV"] === "production") drainOnSignal(started, drain);
      });
    },
    async readyz() {
      const state = (await getMesh()).readiness();
      const headers = { "cache-control": "no-store" };
      return Response.json(state, { status: state.ready ? 200 : 503, headers });
    },
  };
}
