/** The Express app that serves the table's requests. */
import express, { type Express, type Request } from "express";
import type { Mesh } from "session-mesh";
import { meshSession, sessionOf } from "session-mesh/express";
import type { Edit } from "../steps.js";
import { applyEdit } from "./edits.js";

export function createApp(mesh: Mesh): Express {
  let release: (() => void) | undefined;
  const app = express();
  app.get("/status", (_req, res) => void res.json(mesh.status()));
  app.get("/is-holding", (_req, res) => void res.json(release !== undefined));
  app.post("/release", (_req, res) => {
    release?.();
    release = undefined;
    res.end();
  });

  app.use(express.json(), meshSession(mesh, { secret: "the cookie secret of the scenarios" }));
  app.post("/read", (req, res) => void res.json(attributesOf(req)));
  app.post(["/edit", "/edit-slowly"], async (req, res) => {
    if (req.path === "/edit-slowly") await new Promise<void>((resolve) => (release = resolve));
    const edit = req.body as Edit;
    if (edit.kind === "increment") sessionOf(req).counter(edit.path).increment(edit.by);
    else applyEdit(sessionOf(req), edit);
    res.end();
  });
  app.post("/logout", async (req, res) => {
    await sessionOf(req).destroy();
    res.end();
  });
  app.post("/regenerate", async (req, res) => {
    const attributes = attributesOf(req);
    await sessionOf(req).regenerate();
    Object.assign(sessionOf(req), attributes);
    res.end();
  });
  return app;
}

function attributesOf(req: Request): object {
  return Object.fromEntries(Object.entries(sessionOf(req)).filter(([name]) => name !== "cookie"));
}
