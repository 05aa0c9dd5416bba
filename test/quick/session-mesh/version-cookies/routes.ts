/** The app of the tests about version cookies. */
import type { Express } from "express";
import { type Answer, type App, dataOf } from "../../../kit/index.js";

export function routes(app: Express): void {
  app.get("/set/:key", (req, res) => {
    (dataOf(req).files ??= {})[req.params.key] = 1;
    res.end();
  });
  app.get("/n/:n", (req, res) => {
    dataOf(req).n = Number(req.params.n);
    res.end();
  });
  app.get("/read", (req, res) => void res.json({ ...dataOf(req) }));
}

/** The keys that an answer of `/read` shows, sorted. */
export const keysOf = ({ text }: Answer): string[] =>
  Object.keys((JSON.parse(text) as { files?: object }).files ?? {}).sort();

export const countOf = ({ events }: App, type: string): number =>
  events.filter((event) => event.type === type).length;
