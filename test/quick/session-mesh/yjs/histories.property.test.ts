/**
 * Random histories on three nodes end with the document that one plain `Y.Doc` gets from the same
 * edits. They mix overlapping requests, posts in any order, sockets, `clearDoc`, partitions and
 * restarts.
 */
import { createPrng, type Prng } from "@session-mesh/core";
import fc from "fast-check";
import { clearDoc, type DocError, mergeUpdate, sessionDoc } from "session-mesh/yjs";
import { expect, test, vi } from "vitest";
import * as Y from "yjs";
import { type App, type Browser, serveApp, startCluster, until } from "../../../kit/index.js";
import { type Job, Jobs, serveSockets, socketUrlOf, Tab } from "./doc-site.js";

const [ROUNDS, ACTS_PER_ROUND] = [6, 8];

const contentOf = (doc: Y.Doc): unknown => [
  doc.getText("t").toString(),
  doc.getArray("a").toJSON(),
  doc.getMap("m").toJSON(),
  doc.getXmlFragment("x").toString(),
  Object.fromEntries(Y.decodeStateVector(Y.encodeStateVector(doc))),
];

/** Returns a whole number from 0 to `count - 1`. */
type Dice = (count: number) => number;

const diceOf =
  (random: Prng): Dice =>
  (count) =>
    random.range(0, count);

function editOnce(doc: Y.Doc, roll: Dice): void {
  const [text, list, xml] = [doc.getText("t"), doc.getArray("a"), doc.getXmlFragment("x")];
  const kind = roll(10);
  if (kind < 4) text.insert(roll(text.length + 1), "abcdef"[roll(6)]!.repeat(roll(30) ? 2 : 3_000));
  else if (kind < 6 && text.length > 0) {
    const at = roll(text.length);
    text.delete(at, Math.min(text.length - at, 1 + roll(roll(5) ? 3 : 4_000)));
  } else if (kind < 7) list.insert(roll(list.length + 1), [roll(99)]);
  else if (kind < 8) doc.getMap("m").set(`k${roll(3)}`, roll(2) ? roll(99) : new Y.Text("new"));
  else if (xml.length > 0 && roll(3) === 0) xml.delete(roll(xml.length));
  else xml.insert(roll(xml.length + 1), [new Y.XmlText(`w${roll(9)}`)]);
}

/** A page without a socket. */
interface Poster {
  readonly doc: Y.Doc;
  readonly unsent: Uint8Array[];
}

class User {
  readonly #jobs: Jobs;
  readonly #browser: Browser;
  readonly #apps: readonly App[];
  readonly #roll: Dice;
  /** One plain document for each generation. */
  readonly #oracles = new Map<number, Y.Doc>();
  #generation = 0;
  #id = "";
  readonly #held: (() => Promise<unknown>)[] = [];
  readonly #posters: Poster[] = [];
  readonly #tabs = new Map<App, Tab>();

  constructor(jobs: Jobs, browser: Browser, apps: readonly App[], roll: Dice) {
    this.#jobs = jobs;
    this.#browser = browser;
    this.#apps = apps;
    this.#roll = roll;
  }

  async logIn(): Promise<void> {
    this.#id = await this.#run((session) => ((session.user = "ada"), session.id));
  }

  async act(): Promise<void> {
    const kind = this.#roll(40);
    if (kind < 10) await this.#run(this.#work);
    else if (kind < 18) await this.#hold();
    else if (kind < 24) await this.#releaseOne();
    else if (kind < 30) await this.#post();
    else if (kind < 39) await this.#type();
    else await this.#run((session) => this.#clear(session));
  }

  async releaseAll(): Promise<void> {
    while (this.#held.length > 0) await this.#releaseOne();
  }

  async expectOracle(): Promise<void> {
    for (const poster of this.#posters) while (poster.unsent.length > 0) await this.#send(poster);
    const expected = contentOf(this.#oracleOf(this.#generation));
    await vi.waitFor(async () => {
      for (const app of this.#apps) {
        expect(await this.#run((each) => contentOf(sessionDoc(each, "d")), app)).toEqual(expected);
      }
      for (const { doc, closeCodes } of this.#tabs.values()) {
        if (parseInt(doc.guid) < this.#generation) expect(closeCodes).toContain(4410);
        else expect(contentOf(doc)).toEqual(expected);
      }
    }, 20_000);
    for (const tab of this.#tabs.values()) tab.close();
  }

  /** The tab keeps its document, and sends what the old node has not stored. */
  moveTab(from: App, to: App): void {
    const tab = this.#tabs.get(from);
    if (!tab) return;
    tab.close();
    this.#tabs.delete(from);
    this.#tabs.set(to, new Tab(socketUrlOf(to, this.#id), tab.doc.guid, tab.doc));
  }

  #run<T>(job: Job<T>, app = this.#apps[this.#roll(3)]!): Promise<T> {
    return this.#jobs.run(this.#browser, app, job);
  }

  #oracleOf(generation: number): Y.Doc {
    if (!this.#oracles.has(generation)) this.#oracles.set(generation, new Y.Doc());
    return this.#oracles.get(generation)!;
  }

  #edit(doc: Y.Doc, count: number): void {
    const oracle = this.#oracleOf(parseInt(doc.guid));
    const note = (update: Uint8Array, _: unknown, __: unknown, { local }: Y.Transaction): void => {
      if (local) Y.applyUpdate(oracle, update);
    };
    doc.on("update", note);
    for (let left = count; left > 0; left -= 1) editOnce(doc, this.#roll);
    doc.off("update", note);
  }

  #clear(session: Parameters<Job<void>>[0]): void {
    clearDoc(session, "d");
    this.#generation = Math.max(this.#generation, parseInt(sessionDoc(session, "d").guid));
  }

  readonly #work: Job<void> = async (session) => {
    const roll = this.#roll;
    if (roll(3) === 0) session.n = session.user ? roll(9) : 0;
    if (roll(6) === 0) session.views = roll(9);
    if (roll(8) > 0) this.#edit(sessionDoc(session, "d"), roll(4) ? 1 + roll(3) : 25);
    if (roll(5) > 0) return;
    await session.save();
    if (roll(2)) await session.reload();
    this.#edit(sessionDoc(session, "d"), 1 + roll(12));
  };

  /** Begins a request that does its work when it is released. */
  async #hold(): Promise<void> {
    let go: (() => void) | undefined;
    const done = this.#run(async (session) => {
      await new Promise<void>((resolve) => (go = resolve));
      await this.#work(session);
    });
    await until("the request has read its session", () => go);
    this.#held.push(() => (go!(), done));
  }

  async #releaseOne(): Promise<void> {
    if (this.#held.length > 0) await this.#held.splice(this.#roll(this.#held.length), 1)[0]!();
  }

  async #post(): Promise<void> {
    if (this.#posters.length === 0 || this.#roll(6) === 0) {
      const loaded = await this.#run((session) => sessionDoc(session, "d"));
      const poster: Poster = { doc: new Y.Doc({ guid: loaded.guid }), unsent: [] };
      Y.applyUpdate(poster.doc, Y.encodeStateAsUpdate(loaded));
      poster.doc.on("update", (update: Uint8Array) => poster.unsent.push(update));
      this.#posters.push(poster);
    }
    const poster = this.#posters[this.#roll(this.#posters.length)]!;
    this.#edit(poster.doc, 1 + this.#roll(3));
    await this.#send(poster);
  }

  async #send({ doc, unsent }: Poster): Promise<void> {
    const post = (update: Uint8Array) =>
      this.#run((each) => mergeUpdate(each, "d", doc.guid, update));
    await post(unsent.splice(this.#roll(unsent.length), 1)[0]!)
      .catch((error: DocError) => {
        if (error.reason !== "gap") throw error;
        return post(Y.encodeStateAsUpdate(doc));
      })
      .catch((error: DocError) => {
        if (error.reason !== "gone") throw error;
      });
  }

  async #type(): Promise<void> {
    const app = this.#apps[this.#roll(3)]!;
    let tab = this.#tabs.get(app);
    if (!tab || tab.closeCodes.includes(4410)) {
      tab?.close();
      const guid = await this.#run((session) => sessionDoc(session, "d").guid, app);
      tab = new Tab(socketUrlOf(app, this.#id), guid, new Y.Doc({ guid }));
      this.#tabs.set(app, tab);
    }
    this.#edit(tab.doc, 1 + this.#roll(8));
  }
}

async function play(seed: number, together: "all" | string[][]): Promise<void> {
  const roll = diceOf(createPrng(seed));
  const limits = { pullDeadlineMs: 20, tokenDeadlineMs: 5 };
  const cluster = await startCluster({ nodes: 3, mesh: { acks: 0, limits } });
  const jobs = new Jobs();
  const serve = async (mesh: App["mesh"]): Promise<App> => {
    const app = await serveApp(mesh, { routes: jobs.routes, session: { together } });
    serveSockets(app);
    return app;
  };
  const apps = await Promise.all(cluster.nodes.map(serve));
  const users = [1, 2].map(() => new User(jobs, cluster.browser(), apps, roll));
  for (const user of users) await user.logIn();
  await cluster.settle();
  for (let round = 0; round < ROUNDS; round += 1) {
    const [kind, at] = [roll(7), roll(3)];
    const old = apps[at]!;
    if (kind < 5) await cluster.heal();
    if (kind < 2) await cluster.cut(old.mesh);
    else if (kind < 3) cluster.stall(old.mesh);
    else if (kind < 5) {
      for (const user of users) await user.releaseAll();
      // A crash may lose what no other node has, so it comes after replication.
      await cluster.settle();
      await (kind === 3 ? old.mesh.close() : cluster.crash(old.mesh));
      apps[at] = await serve(await cluster.add());
      await cluster.settle();
      for (const user of users) user.moveTab(old, apps[at]);
    }
    for (let count = 0; count < ACTS_PER_ROUND; count += 1)
      for (const user of users) await user.act();
  }
  for (const user of users) await user.releaseAll();
  await cluster.heal();
  for (const user of users) await user.expectOracle();
  await cluster.close();
}

test("a session's document equals one plain Y.Doc after any history", async () => {
  const together = fc.constantFrom<"all" | string[][]>([["user", "n"]], "all");
  const histories = fc.asyncProperty(fc.noBias(fc.nat()), together, play);
  await fc.assert(histories, { numRuns: 30, endOnFailure: true });
}, 600_000);
