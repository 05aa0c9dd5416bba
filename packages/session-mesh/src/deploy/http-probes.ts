/**
 * The two questions of load balancers and orchestrators, as request handlers.
 *
 * Ready: may have traffic. Alive: must not be restarted; peers have no say in that, for a restart
 * does not bring them back.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Mesh } from "../node/mesh.js";
import { type MeshOrPromise, whenStarted } from "../node/require-mesh.js";
import type { Readiness } from "../health/readiness.js";

/** Answers a request; fits http.createServer, Express, and whatever passes Node's own objects. */
export type ProbeHandler = (request: IncomingMessage, response: ServerResponse) => void;

const STARTING: Readiness = {
  ready: false,
  message: "Not ready: the node is starting.",
  reasons: ["the node is starting"],
  warnings: [],
  filled: 0,
};

/** 200 when `mesh` may have traffic, else 503; the body says why, and what else is wrong. */
export function readiness(given: MeshOrPromise): ProbeHandler {
  let mesh: Mesh | undefined;
  void whenStarted(given, "readiness", (started) => (mesh = started));
  return (_request, response) => {
    if (!mesh) return answer(response, false, STARTING);
    const readiness = mesh.readiness();
    answer(response, readiness.ready, { node: mesh.node, ...readiness });
  };
}

/** 200 until the mesh has met a bug of its own: then 503, and a restart is the remedy. */
export function liveness(given: MeshOrPromise): ProbeHandler {
  let mesh: Mesh | undefined;
  void whenStarted(given, "liveness", (started) => (mesh = started));
  return (_request, response) => {
    if (!mesh) return answer(response, true, { alive: true });
    const { isAlive: alive } = mesh;
    answer(response, alive, { node: mesh.node, alive });
  };
}

function answer(response: ServerResponse, isGood: boolean, body: object): void {
  response.writeHead(isGood ? 200 : 503, {
    "content-type": "application/json",
    "cache-control": "no-store",
  });
  response.end(JSON.stringify(body));
}
