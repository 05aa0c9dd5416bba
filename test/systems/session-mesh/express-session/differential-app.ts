/** A server of the differential test. Each request names its store, and says what to do. */
import { RedisStore } from "connect-redis";
import express, { type Request, type RequestHandler, type Response } from "express";
import session from "express-session";
import { createClient } from "redis";
import { meshSession } from "session-mesh/express";
import { meshFromEnv, MeshStore, readiness } from "session-mesh/express-session";
import { type Action, type Integration, randomValue } from "./differential-draws.js";

const secret = "a secret of more than thirty-two characters";
const client = await createClient({ url: process.env["REDIS_URL"]! }).connect();
const middlewares = new Map<string, RequestHandler>();

// As Prisma's users do.
Object.assign(BigInt.prototype, {
  toJSON(this: bigint) {
    return String(this);
  },
});

function middlewareOf(integration: Integration, prefix: string): RequestHandler {
  if (integration === "meshSession")
    return meshSession(meshFromEnv(), { secret }) as RequestHandler;
  const old = new RedisStore({ client, prefix });
  const options = {
    "step 1": { migration: { store: old, decides: "old" } },
    "step 2": { migration: { store: old, decides: "mesh", adoptUntil: "2100-01-01" } },
    mesh: {},
  } as const;
  const store =
    integration === "redis"
      ? old
      : new MeshStore(meshFromEnv(), { prefix, ...options[integration] });
  return session({ store, secret, resave: false, saveUninitialized: false });
}

/** The guide names this difference: bytes come back as a Uint8Array, and not as their JSON. */
function withoutByteForms(_name: string, value: unknown): unknown {
  const { type, data } = Object(value) as { type?: string; data: number[] };
  return type === "Buffer" ? Uint8Array.from(data) : value;
}

function act({ kind, name, seed }: Action, req: Request, res: Response): void {
  const data = () => req.session as unknown as Record<string, unknown> & { list?: unknown[] };
  const seen = JSON.stringify({ ...data(), cookie: undefined }, withoutByteForms);
  const answer = (error?: unknown): void => void res.status(error ? 500 : 200).send(seen);
  switch (kind) {
    case "login":
      return void req.session.regenerate((error: unknown) => {
        data()["user"] = seed;
        answer(error);
      });
    case "logout":
      return void req.session.destroy(answer);
    case "hasty logout":
      req.session.destroy(() => {});
      return answer();
    case "save":
      data()[name] = randomValue(seed);
      return void req.session.save(answer);
    case "set":
      data()[name] = randomValue(seed);
      return answer();
    case "push":
      (data().list ??= []).push(randomValue(seed));
      return answer();
    case "delete":
      delete data()[name];
      return answer();
    case "read":
      return answer();
  }
}

const app = express();
app.get(
  "/readyz",
  process.env["SESSION_MESH_SEEDS"] ? readiness(meshFromEnv()) : (_req, res) => void res.end(),
);
app.get("/:prefix/:integration/:action", (req, res, next) => {
  const { prefix, integration } = req.params;
  const action = JSON.parse(req.params.action) as Action;
  const middleware = middlewares.get(prefix) ?? middlewareOf(integration as Integration, prefix);
  middlewares.set(prefix, middleware);
  res.on("finish", () =>
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, action.pauseMs),
  );
  void middleware(req, res, (error?: unknown) => (error ? next(error) : act(action, req, res)));
});
app.listen(Number(process.env["PORT"]), "127.0.0.1").keepAliveTimeout = 0;
