// A CommonJS app that has changed only its store.
const express = require("express");
const session = require("express-session");
const {
  MeshStore,
  meshFromEnv,
  drainOnSignal,
  readiness,
} = require("session-mesh/express-session");

// As error trackers do.
process.on("unhandledRejection", () => {});
const app = express().get("/readyz", readiness(meshFromEnv()));
const options = { secret: "for the cookie", resave: false, saveUninitialized: false };
app.use(session({ store: new MeshStore(meshFromEnv()), ...options }));
app.get("/", (req, res) => {
  req.session.views = (req.session.views ?? 0) + 1;
  req.session.save(() => res.json(req.session.views));
});
const server = app.listen(0, "127.0.0.1", () => console.log(`port ${server.address().port}.`));
drainOnSignal(meshFromEnv(), { readinessDelayMs: 0 });
