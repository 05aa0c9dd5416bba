/** Runs the guides' samples from their text, as parts of an Express app. */
import * as cookie from "cookie";
import * as cookieSignature from "cookie-signature";
import express, { type Express } from "express";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { type Browser, Gate, SECRET, type TestCluster, until } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import type { Loose } from "../parity/sites.js";

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;
const MODULES = { cookie, "cookie-signature": cookieSignature };

/** The JavaScript samples under a heading of a guide. */
export const samplesOf = (guide: string, heading: string): string[] =>
  blocksOf(sectionOf(`docs/guides/${guide}.md`, heading), "js");

/** Runs `code` with the variables of `scope`, whose `modules` answer further imports. */
export function run(code: string | undefined, scope: Loose): Promise<Loose> {
  if (!code) throw new Error("The guide has no such sample.");
  const modules = { ...MODULES, ...scope.modules };
  const all = { meshSession, MeshStore, secret: SECRET, ...scope, modules };
  const body = code.replaceAll(/^import (.*) from (".*");/gm, "const $1 = modules[$2];");
  // In a block, the sample's imports can hide the variables of the same names.
  return new AsyncFunction(...Object.keys(all), `{${body}\n}`)(...Object.values(all));
}

export type Code = (req: Loose) => unknown;

/** Runs `code` in a request of a user, and returns its result. */
type Visit = ((user: Browser, code: Code, headers?: Loose) => Promise<Loose>) & { origin: string };

/** Serves an app whose sessions `setUp` has installed. */
export async function serve(
  cluster: TestCluster,
  setUp: (app: Express) => unknown,
): Promise<Visit> {
  const codes: Code[] = [];
  const app = express();
  await setUp(app);
  app.get("/run/:index", async (req, res) => {
    try {
      res.json({ result: await codes[Number(req.params.index)]?.(req) });
    } catch (error) {
      res.json({ error: String(error) });
    }
  });
  const origin = await cluster.serve(app);
  const visit = async (user: Browser, code: Code, headers = {}) => {
    const { text } = await user.get(`${origin}/run/${codes.push(code) - 1}`, { headers });
    const { result, error } = JSON.parse(text);
    if (error) throw new Error(error);
    return result;
  };
  return Object.assign(visit, { origin });
}

/** The same app on the first two nodes. */
export async function serveTwice(
  cluster: TestCluster,
  setUp: (app: Express, mesh: Mesh) => unknown,
): Promise<[Visit, Visit]> {
  const on = (index: number) => serve(cluster, (app) => setUp(app, cluster.nodes[index]!));
  return [await on(0), await on(1)];
}

/** Runs requests of one user that all read the session before any of them saves it. */
export async function overlap(user: Browser, ...requests: [Visit, Code][]): Promise<void> {
  const gate = new Gate();
  const running = requests.map(([visit, code]) =>
    visit(user, (req) => gate.wait().then(() => code(req))),
  );
  await until("all requests have read the session", () => gate.count === requests.length);
  gate.open();
  await Promise.all(running);
}

const sumOf = (prices: number[]): number => prices.reduce((sum, each) => sum + each);
export const attributes: Code = ({ session }) => ({ ...session, cookie: undefined });
export const isTotalRight: Code = ({ session }) => session.total === sumOf(session.cart);
export const isLoggedIn: Code = ({ session }) =>
  Boolean(session.user ?? session.userId ?? session.passport);

/** Adds a price to the cart, and stores the cart's total. */
export const buy =
  (price: number): Code =>
  ({ session }) => {
    (session.cart ??= []).push(price);
    return (session.total = sumOf(session.cart));
  };

/** The ways in which apps name their user, under the `userAttribute` for each. */
export const LOGINS: [string, (id: unknown) => object][] = [
  ["user", (user) => ({ user })],
  ["userId", (userId) => ({ userId })],
  ["user._id", (_id) => ({ user: { _id, id: "another id" } })],
  ["user.id", (id) => ({ user: { id, role: "member" } })],
  ["passport.user", (user) => ({ passport: { user } })],
  ["passport.user.id", (id) => ({ passport: { user: { id } } })],
];
