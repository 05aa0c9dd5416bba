// The routes of races.test.ts. A request can wait at a named gate, so that several overlap.
export function addRaceRoutes(app, { isStore }) {
  const gates = new Map();
  const passed = (name) => new Promise((go) => gates.set(name, [...(gates.get(name) ?? []), go]));

  app.get("/gates/:name", (req, res) => res.json((gates.get(req.params.name) ?? []).length));
  app.get("/gates/:name/open", (req, res) => {
    for (const go of gates.get(req.params.name) ?? []) go();
    gates.delete(req.params.name);
    res.send("open");
  });
  app.get("/races/login", (req, res) => {
    req.session.user = "ada";
    res.send("welcome");
  });
  app.get("/races/set/:key", async (req, res) => {
    await passed(req.query.gate);
    (req.session.files ??= {})[req.params.key] = 1;
    res.send("set");
  });
  app.get("/races/count", async (req, res) => {
    await passed(req.query.gate);
    if (isStore) req.session.views = (req.session.views ?? 0) + 1;
    else req.session.counter("views").increment();
    res.send("counted");
  });
  app.get("/races/logout", (req, res) => req.session.destroy(() => res.send("farewell")));
  app.get("/races/redirect/:n", (req, res) => {
    req.session.n = Number(req.params.n);
    res.redirect(req.query.to);
  });
  app.get("/races/read", (req, res) => res.json({ ...req.session, cookie: undefined }));
}
