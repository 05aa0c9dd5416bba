/**
 * Recorded HTTP dialogues: status, headers, body, commits and failures of each response must stay as
 * they are in `dialogues/`. After a deliberate change, record them again with `vitest run -u`.
 */
import { once } from "node:events";
import { get, type IncomingMessage, type RequestListener } from "node:http";
import { text } from "node:stream/consumers";
import express, { type Request, type Response as ExpressResponse } from "express";
import expressSession from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession, type MeshSessionOptions, type Session } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { meshSession as fetchSession } from "session-mesh/fetch";
import { expect, test } from "vitest";
import { type App, SECRET, startApps } from "../../../kit/index.js";

type Data = Session & Record<string, unknown> & { cart?: { sku: string; qty: number }[] };
type Step = (session: () => Data) => unknown;

function call(session: Data, method: "save" | "reload" | "destroy" | "regenerate"): Promise<void> {
  return new Promise((resolve, reject) => {
    session[method]((error) => (error ? reject(error) : resolve()));
  });
}

/** A request's path lists the steps of its handler. */
const STEPS: Record<string, Step> = {
  read: () => {},
  user: (s) => (s().user = "ada"),
  n: (s) => (s().n = Number(s().n ?? 0) + 1),
  unset: (s) => delete s().n,
  push: (s) => (s().cart ??= []).push({ sku: `sku-${s().cart?.length}`, qty: 1 }),
  edit: (s) => s().cart?.forEach((item) => (item.qty += 1)),
  shift: (s) => s().cart?.shift(),
  date: (s) => (s().at = new Date(0)),
  proto: (s) => Object.defineProperty(s(), "__proto__", { value: { a: 1 }, enumerable: true }),
  bigint: (s) => (s().big = 1n),
  reserved: (s) => Object.assign(s(), { id: 1 }),
  count: (s) => s().counter("stats", "views").increment(2),
  reset: (s) => s().counter("stats", "views").reset(),
  remember: (s) => (s().cookie.maxAge = 7_200_000),
  forget: (s) => (s().cookie.maxAge = null),
  expire: (s) => (s().cookie.maxAge = -1_000),
  strict: (s) => (s().cookie.sameSite = "strict"),
  touch: (s) => void s().touch(),
  save: (s) => call(s(), "save"),
  reload: (s) => call(s(), "reload"),
  destroy: (s) => call(s(), "destroy"),
  regenerate: (s) => call(s(), "regenerate"),
};

const RESPONSE_STEPS: Record<string, (res: ExpressResponse) => unknown> = {
  public: (res) =>
    res.set("Cache-Control", "public, max-age=60").set("CDN-Cache-Control", "public"),
  cookie: (res) => res.cookie("theme", "dark"),
  head: (res) => res.writeHead(201, "Made", { "X-Kind": "head" }),
  write: (res) => res.write("first "),
};

/** The digit is the node that is asked. `!` sends the session cookie before the current one. */
const SCRIPT = `
  0/read 0/remember 0/user 0/read 1/read 1/user 1/n 1/n 0/n/save/n 0/unset 0/touch
  0/push/push 1/edit/save/edit/push 0/shift 0/date 0/date 0/count 1/count/save/count 0/reset
  0/n/reload 0/bigint 0/reserved 0/public 0/public/n 0/cookie/n 0/n/head/n 0/push/write/push/edit
  1/read 0/remember 1/read 1/n 0/strict 0/n 0/forget 0/write/regenerate 0/regenerate/user !1/n
  1/save 1/n/destroy !0/read 0/reload 0/destroy 0/save 0/regenerate 0/n 0/expire !1/read
  0/proto 1/n 0/read`;

async function play(url: string, session: () => Data, res?: ExpressResponse): Promise<string> {
  try {
    for (const step of url.split("/")) {
      if (res) RESPONSE_STEPS[step]?.(res);
      await STEPS[step]?.(session);
    }
  } catch (error) {
    return `threw ${/SM_\w+/.exec(String(error))?.[0] ?? (error as Error).name}`;
  }
  const attributes = Object.entries(session() ?? { ended: true })
    .filter(([name]) => name !== "cookie" && name !== "big")
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify(attributes);
}

function appWith(middleware: express.RequestHandler): RequestListener {
  return express()
    .set("env", "test")
    .use(middleware, async (req: Request, res: ExpressResponse) => {
      res.end(await play(req.url, () => (req as unknown as { session: Data }).session, res));
    });
}

const APPS = {
  express: (mesh: Mesh, options: MeshSessionOptions) => appWith(meshSession(mesh, options)),
  store: (mesh: Mesh) => {
    const store = new MeshStore(mesh);
    const options = { name: "sm.sid", secret: SECRET, resave: false, saveUninitialized: false };
    return appWith(expressSession({ ...options, store }));
  },
  fetch: (mesh: Mesh, options: MeshSessionOptions): RequestListener => {
    const withSession = fetchSession(mesh, options as never);
    return async ({ url = "", headers: { cookie = "" } }, res) => {
      const response = await withSession(
        { url, headers: new Headers({ cookie }) },
        async (session) => new Response(await play(url, () => session as Data)),
      );
      res.writeHead(response.status, [...response.headers].flat()).end(await response.text());
    };
  },
};

/** Keeps cookies, and writes responses down with numbers in place of random values. */
class Client {
  readonly #jar = new Map<string, string>();
  readonly #sessionCookies: string[] = [];
  readonly #randoms: string[] = [];

  async ask(url: string, isOldCookie: boolean): Promise<string[]> {
    const old = this.#sessionCookies.findLast((pair) => pair !== this.#jar.get("sm.sid"));
    const cookie = isOldCookie ? old : [...this.#jar.values()].join("; ");
    const [response] = (await once(get(url, { headers: { cookie } }), "response")) as [
      IncomingMessage,
    ];
    const lines = [`${response.statusCode} ${response.statusMessage} ${await text(response)}`];
    for (const [name, values = []] of Object.entries(response.headersDistinct)) {
      if (name === "set-cookie") lines.push(...values.map((line) => this.#keep(line, isOldCookie)));
      else if (/cache|^x-kind|^session/.test(name)) lines.push(`${name}: ${values.join()}`);
    }
    return lines;
  }

  #keep(line: string, isDropped: boolean): string {
    const [pair = "", name = "", value = ""] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
    if (name === "sm.sid" && !isDropped && pair !== this.#jar.get(name)) {
      this.#jar.clear();
      if (value !== "") this.#sessionCookies.push(pair);
    }
    if (value !== "" && !isDropped) this.#jar.set(name, pair);
    return line
      .replace(/(?<=^sm\.sid-\d)\w+|(?<=^sm\.sid[^=]*=)[^;]+/g, (random) => this.#number(random))
      .replace(/(?<=Expires=)[^;]+ 2\d{3} [^;]+/, (date) => {
        return `${Math.round((Date.parse(date) - Date.now()) / 60_000)} min`;
      });
  }

  #number(random: string): string {
    if (!this.#randoms.includes(random)) this.#randoms.push(random);
    return `<${this.#randoms.indexOf(random)}>`;
  }
}

const EVENTS = /^session-(created|committed|destroyed)|^changed-after|^stale/;

const ROLLING = { rolling: true, saveUninitialized: true, cookie: { maxAge: 3_600_000 } };

test.each([
  { name: "express", app: APPS.express, nodes: 3, session: {} },
  { name: "express-no-acks", app: APPS.express, nodes: 2, session: { acks: 0 } },
  { name: "express-rolling", app: APPS.express, nodes: 2, session: ROLLING },
  { name: "fetch", app: APPS.fetch, nodes: 2, session: {} },
  { name: "store", app: APPS.store, nodes: 2, session: {} },
])("$name answers as recorded", async ({ name, app, nodes: count, session }) => {
  const lines: string[] = [];
  const { apps: nodes } = await startApps({
    nodes: count,
    app,
    mesh: { acks: "all", ackDeadlineMs: 10_000 },
    session: {
      ...session,
      onFailure: ({ code, isTooLate }) => void lines.push(`  failure: ${code}, late: ${isTooLate}`),
    },
  });
  const client = new Client();
  for (const request of SCRIPT.trim().split(/\s+/)) {
    // express-session itself throws on a BigInt, and takes `__proto__` for a prototype.
    if (name === "store" && /bigint|proto/.test(request)) continue;
    const [, old, index, path] = /^(!?)(\d)(.*)/.exec(request) ?? [];
    const { origin, mesh, events } = nodes[Number(index)] as App;
    events.length = 0;
    lines.push(request);
    const answer = await client.ask(origin + path, old === "!");
    await mesh.records.awaitAcks({ seq: mesh.status().seq, acks: "all" });
    const types = events.map(({ type }) => type).filter((type) => EVENTS.test(type));
    if (types.length > 0) answer.push(types.join(", "));
    lines.push(...answer.map((line) => `  ${line.trimEnd()}`));
  }
  await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot(`dialogues/${name}.txt`);
});
