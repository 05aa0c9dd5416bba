/** P11, M18: a count beside a logout on a node of the previous version. */
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";
import { describe, expect, test, vi } from "vitest";
import {
  Browser,
  CuttableNetwork,
  Gate,
  listen,
  SECRET,
  startNode,
  untilJoined,
} from "../../../kit/index.js";
import type { Handler, Live } from "../../../kit/races.js";
import { buildPrevious, type Version } from "./build-previous.js";
import * as current from "./version.js";

const previous = await buildPrevious();

/** The count must have a later clock than the logout. */
const CLOCK_STEP_MS = 5;

const count = (name: string) => (s: Live) => s.counter("user", name).increment();
const logOut: Handler = (s) => delete s.user;

/** Ann is logged in. `cross` runs one request on each node, of which neither sees the other. */
async function start() {
  const network = new CuttableNetwork();
  const browser = new Browser();
  const jobs: Handler[] = [];
  async function open(version: Version, node: string, seeds: string[]) {
    const transport = network.transport(node);
    const mesh = await startNode({ node, seeds, transport, acks: 0 }, version.createMesh);
    const sessions = version.meshSession(mesh, { secret: SECRET, together: [["user", "roles"]] });
    const app = express().use(sessions, async (req, res) => {
      await jobs[Number(req.path.slice(1))]?.(req.session);
      res.json(req.session);
    });
    const origin = await listen(createServer(app));
    const ask = (job: Handler = () => {}) => browser.json<Live>(`${origin}/${jobs.push(job) - 1}`);
    return { mesh, ask };
  }
  const old = await open(previous!, "old", []);
  const now = await open(current, "now", [old.mesh.address]);
  await untilJoined(old.mesh, now.mesh);
  const bothShow = (wanted: Live) =>
    vi.waitFor(async () => expect([await old.ask(), await now.ask()]).toEqual([wanted, wanted]), {
      timeout: 15_000,
    });
  await now.ask((s) => ((s.user = { id: 7 }), (s.theme = "a"), count("views")(s)));
  await bothShow({ theme: "a", user: { id: 7, views: 1 } });
  async function cross(fault: "cut" | "stall", onOld: Handler, onNew: Handler): Promise<void> {
    const [hasRead, mayGo] = [new Gate(), new Gate()];
    const later = now.ask(async (s) => (hasRead.open(), await mayGo.wait(), onNew(s)));
    await hasRead.wait();
    network[fault]([now.mesh.address]);
    await old.ask(onOld);
    await sleep(CLOCK_STEP_MS);
    mayGo.open();
    await later;
    network.heal();
  }
  return { bothShow, cross };
}

// A clone without history cannot build the version.
describe.runIf(previous).each(["cut", "stall"] as const)(
  "P11: in a %s, a count in a group",
  (fault) => {
    test.each(["views", "first"])("undoes no logout by `delete` (%s)", async (name) => {
      const { cross, bothShow } = await start();
      await cross(fault, logOut, (s) => (count(name)(s), s.counter("pages").increment()));
      await bothShow({ theme: "a", pages: 1 });
    });

    test("undoes no logout by `null`", async () => {
      const { cross, bothShow } = await start();
      await cross(
        fault,
        (s) => (s.user = null),
        (s) => (count("views")(s), (s.theme = "b")),
      );
      await bothShow({ theme: "b", user: null });
    });

    test("is kept if the other request deletes something else", async () => {
      const { cross, bothShow } = await start();
      await cross(fault, (s) => (delete s.user.id, delete s.theme), count("views"));
      await bothShow({ user: { views: 2 } });
    });
  },
);
