/** Overlapping requests, with express-session's own store in every order as the oracle. */
import { createRequire } from "node:module";
import { isDeepStrictEqual } from "node:util";
import express, { type RequestHandler } from "express";
import session from "express-session";
import type { Mesh } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { describe, expect, test } from "vitest";
import { type Browser, Gate, SECRET, startCluster } from "../../../kit/index.js";
import { sectionOf } from "../../../kit/manual.js";
import { overStore } from "../../../kit/nodes/express-session.js";
import { BETTER, type Handler, type Idiom, type Live, SAME, WORSE } from "./idioms.js";

type Options = Pick<MeshStoreOptions, "together">;
type Integration = "plain" | "meshSession" | "MeshStore";

/** After `overlapping` reads, the second request's node hears of the first, unless it is `apart`. */
type Timing = "in turn" | "overlapping" | "apart";

const flash = createRequire(import.meta.url)("connect-flash") as () => RequestHandler;

const OURS = ["meshSession", "MeshStore"] as const;

async function startSite(options: Options = {}) {
  const cluster = await startCluster({ nodes: 2, mesh: { acks: 0 } });
  const plain = new session.MemoryStore();
  const handlers: Handler[] = [];
  const appOn = (mesh: Mesh) =>
    express()
      .use("/plain", overStore(plain))
      .use("/meshSession", meshSession(mesh, { secret: SECRET, ...options }))
      .use("/MeshStore", overStore(new MeshStore(mesh, options)))
      .use(flash())
      .get("/:integration/:at", async (req, res) => {
        Object.assign(req, { isPlain: req.params.integration === "plain" });
        await handlers[Number(req.params.at)]?.(req.session, req);
        res.json({ ...req.session, cookie: undefined, isStored: undefined });
      });
  const origins = await Promise.all(cluster.nodes.map((mesh) => cluster.serve(appOn(mesh))));
  const ask = (
    browser: Browser,
    integration: Integration,
    node: number,
    handler: Handler = () => {},
  ) => browser.json<Live>(`${origins[node]}/${integration}/${handlers.push(handler) - 1}`);

  /** Returns what both nodes show in the end. A `dropped` first response sets no cookie. */
  return async (
    integration: Integration,
    timing: Timing,
    [start, first, second = first]: Idiom,
    { dropped = false } = {},
  ): Promise<Live> => {
    const browser = cluster.browser();
    await ask(browser, integration, 0, (s) =>
      Object.assign(s, structuredClone(start), { isStored: 1 }),
    );
    await cluster.settle();
    const [hasRead, mayGo] = [new Gate(), new Gate()];
    const askSecond = () =>
      ask(browser, integration, 1, async (s, req) => {
        hasRead.open();
        if (timing !== "in turn") await mayGo.wait();
        await second(s, req);
      });
    const early = timing === "in turn" ? undefined : askSecond();
    if (early) await hasRead.wait();
    if (timing === "apart") cluster.stall(cluster.nodes[0]);
    await ask(dropped ? browser.copy() : browser, integration, 0, first);
    if (timing !== "apart") await cluster.settle();
    // A node's time lags by as long as its peer's heartbeat took, and the second write must be later.
    const lagsMs = cluster.nodes.map((mesh) => Math.abs(mesh.status().clockOffsetMs));
    await cluster.clock.advance(5 + Math.max(...lagsMs));
    mayGo.open();
    await (early ?? askSecond());
    await cluster.heal();
    const shown = await ask(browser, integration, 0);
    if (integration !== "plain") expect(await ask(browser, integration, 1)).toEqual(shown);
    return shown;
  };
}

/** One verdict for each of our integrations. */
async function verdictsOn([start, a, b]: Idiom, options?: Options): Promise<string[]> {
  const play = await startSite(options);
  const results = async (integration: Integration, timing: Timing): Promise<Live[]> => [
    await play(integration, timing, [start, a, b ?? a]),
    ...(b ? [await play(integration, timing, [start, b, a])] : []),
  ];
  const areAmong = (some: Live[], all: Live[]): boolean =>
    some.every((one) => all.some((other) => isDeepStrictEqual(one, other)));
  const [inTurn, plain] = [
    await results("plain", "in turn"),
    await results("plain", "overlapping"),
  ];
  const verdicts: string[] = [];
  for (const integration of OURS) {
    const ours = [
      ...(await results(integration, "overlapping")),
      ...(await results(integration, "apart")),
    ];
    if (!areAmong(ours, [...inTurn, ...plain])) verdicts.push(`worse: ${JSON.stringify(ours)}`);
    else verdicts.push(areAmong(ours, inTurn) && !areAmong(plain, inTurn) ? "better" : "same");
  }
  return verdicts;
}

const twice = (verdict: RegExp): unknown[] => OURS.map(() => expect.stringMatching(verdict));

test.each(Object.entries(BETTER))("better than the plain store: %s", async (_, idiom) => {
  expect(await verdictsOn(idiom)).toEqual(twice(/^better/));
});

test.each(Object.entries(SAME))("as with the plain store: %s", async (_, idiom) => {
  expect(await verdictsOn(idiom)).toEqual(twice(/^same/));
});

describe.each(WORSE)("$sentence", ({ sentence, idioms, remedies }) => {
  test("the Express guide says so, with the remedy", () => {
    const lines = sectionOf("docs/guides/EXPRESS.md", "When requests overlap").split("\n");
    const row = lines.find((line) => line.includes(sentence));
    for (const words of Object.keys(remedies)) expect(row).toContain(words);
  });

  test.each(Object.entries(idioms))('worse, unless `together` is "all": %s', async (_, idiom) => {
    expect(await verdictsOn(idiom)).toEqual(twice(/^worse/));
    expect(await verdictsOn(idiom, { together: "all" })).toEqual(twice(/^same/));
  });

  test.each(Object.entries(remedies))("the remedy works: %s", async (_, remedy) => {
    const [first] = Object.values(idioms) as [Idiom];
    const verdicts = Array.isArray(remedy) ? verdictsOn(remedy) : verdictsOn(first, remedy);
    expect(await verdicts).toEqual(twice(/^same|^better/));
  });
});

describe.each(OURS)("%s", (integration) => {
  const save = (s: Live): Promise<unknown> => new Promise((done) => s.save(done));

  test("a second save edits the list that the other request had loaded", async () => {
    const load: Handler = (s) => (s.menu ??= [{ id: 1 }, { id: 2 }]);
    const edit: Handler = async (s, req) => {
      load(s, req);
      await save(s);
      s.menu.shift();
      s.menu[0].isOpen = true;
    };
    const play = await startSite();
    for (const timing of ["overlapping", "apart"] as const) {
      expect(await play(integration, timing, [{}, load, edit])).toEqual({
        menu: [{ id: 2, isOpen: true }],
      });
    }
  });

  test("a double click on a login whose first response is dropped ends as with the plain store", async () => {
    const logIn: Handler = async (s, req) => {
      const { cart } = s;
      await new Promise((done) => s.regenerate(done));
      Object.assign(req.session, { cart, user: "ada" });
    };
    const play = await startSite();
    for (const timing of ["in turn", "overlapping", "apart"] as const) {
      const clickOn = (on: Integration) =>
        play(on, timing, [{ cart: ["tea"] }, logIn], { dropped: true });
      expect(await clickOn(integration)).toEqual({ ...(await clickOn("plain")), user: "ada" });
    }
  });
});
