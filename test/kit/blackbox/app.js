// A shop as people write it: a login, a cart, a logout. Started with its options as JSON; tells the
// parent process when it listens. `project` is the checkout whose build runs; by default this one.
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { addRaceRoutes } from "./race-routes.js";

process.on("disconnect", () => process.exit(1));

const options = JSON.parse(process.argv[2] ?? "{}");
const { project, place, dataDir, idleMs, readinessDelayMs } = options;
const { isStore, isRolling, freshReads = true, claimedAcks, hidesStale } = options;
const { resolve } = createRequire(`${project}/test/`);
const load = (name) => import(pathToFileURL(resolve(name)).href);
const { default: express } = await load("express");
const { createMesh, drainOnSignal, readiness } = await load("session-mesh");

const storage = dataDir && (await load("session-mesh/lmdb")).createLmdbStorage({ dataDir });
process.send("joining");
const mesh = await createMesh({ ...options.mesh, idleMs, ...(storage && { storage }) });
const pendingWrites = new Set();
mesh.on("event", (event) => {
  if (event.type === "acks-settled") for (const settled of pendingWrites) settled.push(event);
});
const secret = "a secret of the black-box tests";
const cookie = { sameSite: "strict" };
const app = express();
app.get("/readyz", readiness(mesh));
app.get("/snapshot", (_req, res) => res.json(snapshot()));
app.use(express.json());
app.use(isStore ? await expressSession() : await ownSession());

app.get("/", (req, res) => show(req, res));
app.post("/cart", async (req, res) => {
  (req.session.cart ??= {})[req.body.item] = true;
  req.session.bulk = req.body.bulk;
  show(req, res, await save(req));
});
app.post("/login", async (req, res) => {
  await done((callback) => req.session.regenerate(callback));
  req.session.user = req.body.item;
  show(req, res, await save(req));
});
app.post("/logout", async (req, res) => {
  const page = pageOf(req);
  if (isStore) res.clearCookie("connect.sid");
  const { acks, degraded } = isStore
    ? await acksOf((callback) => req.session.destroy(callback))
    : await req.session.destroy();
  res.json({ ...page, acks, degraded });
});
addRaceRoutes(app, { isStore });

const server = app.listen(place, () => process.send("listening"));
drainOnSignal(mesh, server, { readinessDelayMs });

async function ownSession() {
  const { meshSession } = await load("session-mesh/express");
  return meshSession(mesh, { secret, rolling: isRolling, cookie });
}

async function expressSession() {
  const { default: session } = await load("express-session");
  const { MeshStore } = await load("session-mesh/express-session");
  const store = new MeshStore(mesh, { ttl: idleMs / 1_000, freshReads, counters: ["views"] });
  const sessions = session({
    store,
    secret,
    rolling: isRolling,
    cookie,
    resave: false,
    saveUninitialized: false,
  });
  // On a busy machine, a running peer can miss the deadline of a read. Only `isStale` tells that.
  const markStale = (req, res, next) => {
    if (!hidesStale && store.isStale(req.session)) res.set("Session-Mesh-Stale", "1");
    next();
  };
  return [sessions, markStale];
}

/** Returns how many other nodes have the write, and whether that is too few. */
async function save(req) {
  if (!isStore) return req.session.save();
  return acksOf((callback) => req.session.save(callback));
}

/**
 * express-session does not report acknowledgements, but the mesh's events do. They name no request,
 * so the lowest count among the writes that settled meanwhile stands for this one.
 */
async function acksOf(write) {
  const settled = [];
  pendingWrites.add(settled);
  await done(write).finally(() => pendingWrites.delete(settled));
  if (settled.length === 0) return { acks: 0, degraded: true };
  const acks = Math.min(...settled.map(({ got }) => got));
  return { acks, degraded: settled.some(({ degraded }) => degraded) };
}

function done(work) {
  return new Promise((resolved, rejected) => {
    work((error) => (error ? rejected(error) : resolved()));
  });
}

function pageOf({ session, sessionID }) {
  const { user, cart = {} } = session;
  return { id: sessionID, items: [...(user === undefined ? [] : [user]), ...Object.keys(cart)] };
}

/** With `claimedAcks`, the app lies about a write: a planted defect for the judge to find. */
function show(req, res, { acks, degraded } = {}) {
  res.json({ ...pageOf(req), acks: acks === undefined ? acks : (claimedAcks ?? acks), degraded });
}

/** All that this node holds, to compare it with the others. */
function snapshot() {
  const sessions = mesh.sessions.names().flatMap((name) => {
    const found = mesh.sessions.peek(name);
    if (!found) return [];
    const { status, value, revisions, expiresAtMs, absoluteExpiresAtMs } = found;
    const read = {
      status,
      value,
      revisions,
      idleMs: found.idleMs,
      expiresAtMs,
      absoluteExpiresAtMs,
    };
    return [[name, read]];
  });
  return { status: mesh.status(), sessions: Object.fromEntries(sessions) };
}
