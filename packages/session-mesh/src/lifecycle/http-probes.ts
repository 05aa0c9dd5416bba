/**
 * The two questions of load balancers and orchestrators, as request handlers.
 *
 * A node is *ready* if it can take traffic, and *alive* unless it needs a restart. Liveness ignores
 * the peers, because a restart does not bring them back.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Mesh } from "../node/mesh.js";
import { type MeshOrPromise, whenStarted } from "../node/require-mesh.js";
import type { Readiness } from "../health/readiness.js";

/** A request handler for `http.createServer`, Express, or any framework with Node's objects. */
export type ProbeHandler = (request: IncomingMessage, response: ServerResponse) => void;

const STARTING: Readiness = {
  ready: false,
  message: "Not ready: the node is starting.",
  reasons: ["the node is starting"],
  warnings: [],
  filled: 0,
};

/**
 * Returns a handler for the load balancer's health check. It answers 200 when the node can take
 * traffic, and otherwise 503. The body lists the reasons, and any warnings.
 */
export function readiness(given: MeshOrPromise): ProbeHandler {
  let mesh: Mesh | undefined;
  void whenStarted(given, "readiness", (started) => (mesh = started));
  return (_request, response) => {
    if (!mesh) return answer(response, false, STARTING);
    const readiness = mesh.readiness();
    answer(response, readiness.ready, { node: mesh.node, ...readiness });
  };
}

/**
 * Returns a handler for the supervisor's health check. It answers 200, or 503 once a bug has
 * stopped the node, which then needs a restart.
 */
export function liveness(given: MeshOrPromise): ProbeHandler {
  let mesh: Mesh | undefined;
  void whenStarted(given, "liveness", (started) => (mesh = started));
  return (_request, response) => {
    if (!mesh) return answer(response, true, { alive: true });
    const { isAlive: alive } = mesh;
    answer(response, alive, { node: mesh.node, alive });
  };
}

function answer(response: ServerResponse, isOk: boolean, body: object): void {
  response.writeHead(isOk ? 200 : 503, {
    "content-type": "application/json",
    "cache-control": "no-store",
  });
  response.end(JSON.stringify(body));
}
