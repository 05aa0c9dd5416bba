// A shop as people write it: a login, a cart, a logout. Started with its options as JSON; tells the
// parent process when it listens. `project` is the checkout whose build runs; by default this one.
import { createRequire } from "node:module";
import net from "node:net";
import { pathToFileURL } from "node:url";

process.on("disconnect", () => process.exit(1));

const options = JSON.parse(process.argv[2] ?? "{}");
const { project, port, detours, dataDir, isStore, isRolling, idleMs, readinessDelayMs } = options;
const { resolve } = createRequire(`${project}/test/`);
const load = (name) => import(pathToFileURL(resolve(name)).href);
const { default: express } = await load("express");
const { createMesh, drainOnSignal, readiness } = await load("session-mesh");

// Stands for the network: a connection to another node's port takes the way that the test can cut.
const { connect } = net;
net.connect = (to, ...rest) => connect({ ...to, port: detours[to.port] ?? to.port }, ...rest);

const storage = dataDir && (await load("session-mesh/lmdb")).createLmdbStorage({ dataDir });
const mesh = await createMesh({ ...options.mesh, idleMs, ...(storage && { storage }) });
const pendingWrites = new Set();
mesh.on("event", (event) => {
  if (event.type === "acks-settled") for (const counts of pendingWrites) counts.push(event.got);
});
process.send("joining");
const secret = "a secret of the black-box tests";
const cookie = { sameSite: "strict" };
const app = express();
app.get("/readyz", readiness(mesh));
app.use(express.json());
app.use(isStore ? await expressSession() : await ownSession());

app.get("/", (req, res) => show(req, res));
app.post("/cart", async (req, res) => {
  (req.session.cart ??= {})[req.body.item] = true;
  show(req, res, await save(req));
});
app.post("/login", async (req, res) => {
  await done((callback) => req.session.regenerate(callback));
  req.session.user = req.body.user;
  show(req, res, await save(req));
});
app.post("/logout", async (req, res) => {
  if (isStore) res.clearCookie("connect.sid");
  const acks = isStore
    ? await acksOf((callback) => req.session.destroy(callback))
    : (await req.session.destroy()).acks;
  res.json({ id: "", items: [], acks });
});

const server = app.listen(port, "127.0.0.1", () => process.send("listening"));
drainOnSignal(mesh, server, { readinessDelayMs });

async function ownSession() {
  const { meshSession } = await load("session-mesh/express");
  return meshSession(mesh, { secret, rolling: isRolling, cookie });
}

async function expressSession() {
  const { default: session } = await load("express-session");
  const { MeshStore } = await load("session-mesh/express-session");
  const store = new MeshStore(mesh, { ttl: idleMs / 1_000, freshReads: true });
  return session({
    store,
    secret,
    rolling: isRolling,
    cookie,
    resave: false,
    saveUninitialized: false,
  });
}

/** Returns how many other nodes have the write. */
async function save(req) {
  if (!isStore) return (await req.session.save()).acks;
  return acksOf((callback) => req.session.save(callback));
}

/**
 * express-session does not report acknowledgements, but the mesh's events do. They name no request,
 * so the lowest count among the writes that settled meanwhile stands for this one.
 */
async function acksOf(write) {
  const counts = [];
  pendingWrites.add(counts);
  await done(write).finally(() => pendingWrites.delete(counts));
  return counts.length === 0 ? 0 : Math.min(...counts);
}

function done(work) {
  return new Promise((resolved, rejected) => {
    work((error) => (error ? rejected(error) : resolved()));
  });
}

function show(req, res, acks) {
  const { user, cart = {} } = req.session;
  const items = [...(user === undefined ? [] : [user]), ...Object.keys(cart)];
  res.json({ id: req.sessionID, items, acks });
}
