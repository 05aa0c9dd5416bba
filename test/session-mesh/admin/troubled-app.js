// An app server with its admin endpoint, to which a test can do harm.
// Started with { mesh, port, adminPort, cookieSecret, page, clockAheadMs, isDiskFull } as JSON.
import { Socket } from "node:net";
import express from "express";
import { createMemoryStorage, createMesh } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import { meshSession } from "session-mesh/express";

const settings = JSON.parse(process.argv[2]);
const { now } = Date;
Date.now = () => now() + (settings.clockAheadMs ?? 0);

// A firewall for outgoing connections, by port.
let blocked = [];
const dialled = new Map();
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const port = Number([args[0]].flat()[0].port);
  dialled.set(this, port);
  this.once("close", () => dialled.delete(this));
  if (blocked.includes(port)) process.nextTick(() => this.destroy(new Error("blocked")));
  return connect.apply(this, args);
};

let { isDiskFull } = settings;
const memory = createMemoryStorage();
const storage = isDiskFull && {
  place: "its disk",
  async open() {
    const open = await memory.open();
    const { write } = open;
    const full = () => Promise.reject(new Error("ENOSPC"));
    return Object.assign(open, {
      write: (batch) => (isDiskFull ? full() : write.call(open, batch)),
    });
  },
};

const mesh = await createMesh({ ...settings.mesh, ...(storage && { storage }) });
await createAdmin(mesh, { visualizer: settings.page }).listen({ port: settings.adminPort });
express()
  .post("/block", express.json(), (req, res) => {
    blocked = req.body;
    for (const [socket, port] of dialled) if (blocked.includes(port)) socket.destroy();
    res.end();
  })
  .post("/repair-disk", (_req, res) => {
    isDiskFull = false;
    res.end();
  })
  .use(meshSession(mesh, { secret: settings.cookieSecret }))
  .get("/count", (req, res) => res.json((req.session.n = (req.session.n ?? 0) + 1)))
  .get("/read", (req, res) => res.json(req.session.n ?? 0))
  .listen(settings.port, "127.0.0.1", () => console.log("listening"));
