/** The app of the tests about version cookies. */
import type { Express } from "express";
import { type Answer, type App, Browser, dataOf, startApps } from "../../../kit/index.js";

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

/** Both nodes hold the user's session, with the key `before`. */
export async function startVisited(limits = {}) {
  const { cluster, a, b } = await startApps({ routes, session: { acks: 0 }, mesh: { limits } });
  const browser = new Browser();
  await browser.get(`${a.origin}/set/before`);
  await cluster.settle();
  return { cluster, a, b, browser };
}

/** The keys that an answer of `/read` shows, sorted. */
export const keysOf = ({ text }: Answer): string[] =>
  Object.keys((JSON.parse(text) as { files?: object }).files ?? {}).sort();

export const countOf = ({ events }: App, type: string): number =>
  events.filter((event) => event.type === type).length;
