/**
 * session-mesh/admin: a node's HTTP endpoints for operators. Needs `prom-client` 15.1 or later.
 *
 *   /healthz       200 until a bug has stopped the node
 *   /readyz        200 while the node is ready for traffic
 *   /drained       200 once the node can be stopped without loss
 *   /members       the node's members and contents
 *   /metrics       Prometheus text
 *   /events        events as they happen (SSE)
 *   /status        the problems of this node
 *   /cluster       the problems of all nodes
 *   /verdict       what `session-mesh status` prints, for the live page
 *   /copies        whether the peers hold the same copies of some sessions
 *   /lookup        the sessions of one cookie or user
 *   /census        counts of all sessions
 *   /visualizer/   the live page, with the option `visualizer`
 *   /rooms/PLACE   the WebSocket relay of the page's rooms, with the option `rooms`
 *
 * The endpoints only read. They never show a raw session id. They show values (P12) only with
 * `reveal`, at `/sessions/HASH`, and only to this machine. Load balancers on other machines use
 * `readiness(mesh)` on the app's own port, which needs no token and also shows that the app answers.
 */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { Bytes, Event } from "@session-mesh/core";
import { errorMessage } from "../messages/errors.js";
import type { Registry } from "prom-client";
import { isLoopbackHost } from "../values/addresses.js";
import { liveness, readiness } from "../lifecycle/http-probes.js";
import type { Mesh } from "../node/mesh.js";
import { requireMesh } from "../node/require-mesh.js";
import { meshError } from "../messages/mesh-error.js";
import { COMPARED_SESSIONS_MAX, COMPARISONS_PER_SECOND_MAX } from "../health/copy-comparer.js";
import { verdictOf } from "../health/verdict.js";
import { Access } from "./access.js";
import { type AdminOptions, checkAdminOptions } from "./admin-options.js";
import { type AdminPlace, openServer } from "./admin-server.js";
import { DrainWatch } from "./drain-watch.js";
import { EventStreams } from "./event-streams.js";
import { digestsOf, revealed } from "./held-sessions.js";
import { Metrics } from "./metrics/metrics.js";
import type { PageFiles } from "./page-files.js";
import { RoomRelay } from "./room-relay.js";
import { refuseUpgrade } from "../transports/refuse-upgrade.js";
import { queryOf } from "../health/session-query.js";
import { VERSION } from "../runtime/version.js";

export type { AdminOptions } from "./admin-options.js";
export type { AdminPlace } from "./admin-server.js";
export { PageFiles } from "./page-files.js";

/** Answers a request. Unknown paths go to `next`, if it is given. */
export type AdminHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  next?: (error?: unknown) => void,
) => void;

const SESSIONS = "/sessions/";

/** The CORS headers for allowed origins. */
const PREFLIGHT = {
  "access-control-allow-headers": "authorization, x-session-cookie, x-session-user",
  "access-control-allow-methods": "GET, HEAD",
  "access-control-max-age": "600",
};

type RouteHandler = (request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

/**
 * Creates a node's admin endpoints. Call it right after `createMesh`, so that it counts all events;
 * then mount `handler` in an app, or call `listen`. Throws a MeshError for invalid options.
 */
export function createAdmin(mesh: Mesh, options: AdminOptions = {}): Admin {
  requireMesh(mesh, "createAdmin");
  return new Admin(mesh, options);
}

/** The admin endpoints of one node. */
export class Admin {
  readonly #mesh: Mesh;
  readonly #access: Access;
  readonly #hasToken: boolean;
  readonly #hasOpenProbes: boolean;
  readonly #page: PageFiles | undefined;
  readonly #isRevealing: boolean;
  readonly #openingBytesMax: Bytes;
  readonly #streams: EventStreams;
  readonly #metrics: Metrics;
  readonly #drain = new DrainWatch();
  readonly #endpoints: ReadonlyMap<string, RouteHandler>;
  readonly #rooms: RoomRelay | undefined;
  #server: Server | undefined;

  /** Applications call `createAdmin` instead. */
  constructor(mesh: Mesh, options: AdminOptions) {
    const { rules, page, openProbes, rooms, reveal, streamBytesMax } = checkAdminOptions(options);
    this.#rooms = rooms ? new RoomRelay() : undefined;
    this.#mesh = mesh;
    this.#page = page;
    this.#hasOpenProbes = openProbes;
    this.#isRevealing = reveal;
    if (reveal) mesh.inspector.isRevealing = true;
    // The opening message alone must not exceed a stream's limit.
    this.#openingBytesMax = streamBytesMax / 2;
    this.#access = new Access(rules, (origin) => this.#isMember(origin));
    this.#hasToken = rules.tokens.length > 0;
    this.#streams = new EventStreams(streamBytesMax);
    this.#metrics = new Metrics(mesh, this.#streams);
    this.#endpoints = new Map<string, RouteHandler>([
      ["/healthz", liveness(mesh)],
      ["/readyz", readiness(mesh)],
      ["/drained", (_request, response) => this.#answerDrained(response)],
      ["/metrics", (_request, response) => this.#answerMetrics(response)],
      ["/members", (_request, response) => answer(response, 200, mesh.status())],
      ["/events", (request, response) => this.#answerEvents(request, response)],
      ["/status", (_request, response) => answer(response, 200, mesh.inspector.report())],
      [
        "/cluster",
        async (_request, response) => answer(response, 200, await mesh.inspector.cluster()),
      ],
      [
        "/verdict",
        async (_request, response) =>
          answer(response, 200, verdictOf(await mesh.inspector.cluster())),
      ],
      [
        "/census",
        async (_request, response) => answer(response, 200, await mesh.inspector.census()),
      ],
      ["/lookup", (request, response) => this.#answerLookup(request, response)],
      ["/copies", (request, response) => this.#answerCopies(request, response)],
    ]);
    for (const event of mesh.beginning) this.#metrics.hear(event);
    mesh.watch(this.#hear, () => this.#streams.count > 0);
  }

  /** The registry of the node's metrics. Add your own with `new Counter({ registers: … })`. */
  get registry(): Registry {
    return this.#metrics.registry;
  }

  /**
   * The endpoints as a handler, for `http.createServer`, or for Express: `app.use("/mesh",
   * admin.handler)`. Behind a proxy on the same machine every reader seems to be local, so set a
   * `token` there.
   */
  readonly handler: AdminHandler = (request, response, next) => {
    const path = pathOf(request);
    const endpoint = this.#endpoints.get(path) ?? this.#endpointBeneath(path);
    if (!endpoint && next) {
      next();
      return;
    }
    if (this.#answerStrangersProbe(path, request, response)) return;
    if (this.#refuse(request, response, endpoint === this.#answerPage)) return;
    if (!endpoint) {
      const known = [...this.#endpoints.keys()].join(", ");
      answer(response, 404, { error: errorMessage("SM_HTTP_PATH", { valid: known }) });
      return;
    }
    const answering = (async () => endpoint(request, response))();
    answering.catch((error: unknown) => {
      if (next) next(error);
      else if (!response.headersSent) {
        const reason = String(error);
        answer(response, 500, { error: errorMessage("SM_HTTP_INTERNAL", { reason }) });
      } else response.destroy();
    });
  };

  /**
   * Listens on a port of its own, and resolves with the URL. The port does not keep the process
   * alive. Rejects with a MeshError if the port is taken, or if the host is not loopback and no
   * `token` is set.
   */
  async listen({ port, host = "127.0.0.1" }: AdminPlace): Promise<string> {
    if (this.#server) throw meshError("SM_ADMIN_ALREADY_LISTENING", {});
    if (this.#isRevealing && !isLoopbackHost(host)) {
      throw meshError("SM_ADMIN_REVEAL_NOT_LOCAL", { host });
    }
    if (!this.#hasToken && !this.#hasOpenProbes && !isLoopbackHost(host)) {
      throw meshError("SM_ADMIN_TOKEN_REQUIRED", { host });
    }
    const { server, url } = openServer({ port, host }, (...asked) => this.handler(...asked));
    this.#server = server;
    if (this.#rooms) server.on("upgrade", this.#onUpgrade);
    try {
      return await url;
    } catch (cause) {
      this.#server = undefined;
      const reason = (cause as Error).message;
      throw meshError("SM_CANNOT_LISTEN", { place: `${host}:${port}`, reason }, { cause });
    }
  }

  /** Ends all event streams and closes the port. The mesh keeps running. */
  async close(): Promise<void> {
    this.#mesh.off("event", this.#hear);
    this.#rooms?.close();
    this.#streams.close();
    this.#metrics.close();
    const server = this.#server;
    this.#server = undefined;
    if (!server) return;
    await new Promise<void>((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  readonly #hear = (event: Event): void => {
    this.#metrics.hear(event);
    this.#drain.hear(event);
    this.#streams.publish(event);
  };

  readonly #onUpgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    if (this.#access.judgeOpen(request)) refuseUpgrade(socket, "403 Forbidden");
    else this.#rooms?.upgrade(request, socket, head);
  };

  #endpointBeneath(path: string): RouteHandler | undefined {
    if (this.#page && /^\/visualizer(\/|$)/.test(path)) return this.#answerPage;
    if (this.#isRevealing && path.startsWith(SESSIONS)) return this.#answerSession;
    return undefined;
  }

  #isMember(origin: string): boolean {
    return this.#mesh
      .health()
      .members.some(
        ({ adminUrl }) => adminUrl !== undefined && new URL(adminUrl).origin === origin,
      );
  }

  /** The bodies name nodes and addresses, so a stranger gets only the status code. */
  #answerStrangersProbe(path: string, request: IncomingMessage, response: ServerResponse): boolean {
    const isProbe = /^\/(readyz|healthz)$/.test(path) && /^(GET|HEAD)$/.test(request.method ?? "");
    if (!this.#hasOpenProbes || !isProbe || !this.#access.judge(request)) return false;
    const isOk = path === "/readyz" ? this.#mesh.readiness().ready : this.#mesh.isAlive;
    response.writeHead(isOk ? 200 : 503, { "cache-control": "no-store" }).end();
    return true;
  }

  /** Answers a request that is not allowed, or a CORS preflight. Returns whether it did. */
  #refuse(request: IncomingMessage, response: ServerResponse, isOpen: boolean): boolean {
    const { method = "" } = request;
    const origin = this.#access.foreignOrigin(request);
    if (origin !== undefined) {
      response.setHeader("access-control-allow-origin", origin);
      response.setHeader("vary", "origin");
    }
    const isAsking = method === "OPTIONS" && origin !== undefined;
    const refusal = this.#access[isOpen || isAsking ? "judgeOpen" : "judge"](request);
    if (refusal) {
      if (refusal.status === 401) response.setHeader("www-authenticate", "Bearer");
      answer(response, refusal.status, { error: refusal.error });
      return true;
    }
    if (isAsking) {
      response.writeHead(204, PREFLIGHT).end();
      return true;
    }
    if (method === "GET" || method === "HEAD") return false;
    response.setHeader("allow", "GET, HEAD");
    answer(response, 405, { error: errorMessage("SM_HTTP_METHOD", { valid: "GET or HEAD" }) });
    return true;
  }

  readonly #answerPage: RouteHandler = (request, response) => {
    const name = pathOf(request).slice("/visualizer".length);
    // The location is relative, so that it works wherever the handler is mounted.
    if (name === "") response.writeHead(302, { location: "visualizer/" }).end();
    else if (!this.#page?.answer(name.slice(1), request, response)) {
      answer(response, 404, { error: errorMessage("SM_HTTP_FILE", {}) });
    }
  };

  readonly #answerSession: RouteHandler = (request, response) => {
    if (!this.#access.isLocal(request)) {
      answer(response, 403, { error: errorMessage("SM_HTTP_VALUES_LOCAL", {}) });
      return;
    }
    const session = revealed(this.#mesh, pathOf(request).slice(SESSIONS.length));
    answer(
      response,
      session ? 200 : 404,
      session ?? { error: errorMessage("SM_HTTP_SESSION_HASH", {}) },
    );
  };

  async #answerLookup(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const withValues = this.#isRevealing && this.#access.isLocal(request);
    try {
      answer(response, 200, await this.#mesh.inspector.lookup(queryOf(request), withValues));
    } catch (error) {
      answer(response, 400, { error: (error as Error).message });
    }
  }

  async #answerCopies({ url = "" }: IncomingMessage, response: ServerResponse): Promise<void> {
    const names = new URLSearchParams(url.split("?")[1]).get("sessions");
    const result = await this.#mesh.inspector.comparer.compare(names ? names.split(",") : []);
    if (typeof result === "object") return answer(response, 200, result);
    const bounds = { sessions: COMPARED_SESSIONS_MAX, times: COMPARISONS_PER_SECOND_MAX };
    const error = errorMessage("SM_HTTP_COPIES", bounds);
    answer(response, result === "busy" ? 429 : 400, { error });
  }

  #answerDrained(response: ServerResponse): void {
    const state = this.#drain.state(this.#mesh.health());
    answer(response, state.drained ? 200 : 503, { node: this.#mesh.node, ...state });
  }

  async #answerMetrics(response: ServerResponse): Promise<void> {
    const text = await this.#metrics.text();
    response.writeHead(200, {
      "content-type": this.#metrics.contentType,
      "cache-control": "no-store",
    });
    response.end(text);
  }

  #answerEvents(request: IncomingMessage, response: ServerResponse): void {
    if (request.method === "HEAD") {
      response.writeHead(200, { "content-type": "text/event-stream; charset=utf-8" }).end();
      return;
    }
    const held = digestsOf(this.#mesh, this.#openingBytesMax);
    const told = { version: VERSION, held, isRevealing: this.#isRevealing };
    const status = { ...this.#mesh.status(), ...told };
    if (!this.#streams.open(response, status)) {
      response.setHeader("retry-after", "5");
      answer(response, 503, { error: errorMessage("SM_HTTP_STREAMS", {}) });
    }
  }
}

function pathOf({ url = "" }: IncomingMessage): string {
  return url.split("?", 1)[0] ?? "";
}

function answer(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, {
    "content-type": "application/json",
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
  });
  response.end(JSON.stringify(body));
}
