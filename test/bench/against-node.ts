/** Two nodes of one build, for against.bench.ts: `against-node CHECKOUT ROW`. */
import { setTimeout as delay } from "node:timers/promises";
import type * as Library from "session-mesh";
import { libraryOf } from "./builds.js";
import { rate, sampleSession } from "./workload.js";

const ROUND_MS = 150;
const ACKNOWLEDGED = { acks: 1, deadlineMs: 10_000 };

const { createMesh } = await libraryOf(process.argv[2] ?? "");
const mesh = await createMesh({ listen: { port: 0 } });
const peer = await createMesh({ listen: { port: 0 }, seeds: [mesh.address] });
while (!peer.readiness().ready || !mesh.sessions.hasPeers) await delay(20);

async function logIn(value: Record<string, unknown>): Promise<string> {
  const session = mesh.sessions.create();
  session.value = value;
  await session.commit(ACKNOWLEDGED);
  return session.id;
}

async function sessionsOf(count: number, value: () => Record<string, unknown>) {
  return openerOf(await Promise.all(Array.from({ length: count }, () => logIn(value()))));
}

function openerOf(ids: readonly string[]) {
  return (index: number): Library.SessionHandle => {
    const opened = mesh.sessions.open(ids[index % ids.length] as string);
    if (opened.status !== "found") throw new Error("lost");
    return opened.session;
  };
}

let written = 1_000_000;

function write(session: Library.SessionHandle): Promise<unknown> {
  session.value["views"] = written += 1;
  return session.commit(ACKNOWLEDGED);
}

type Operation = [inFlight: number, run: (index: number) => Promise<unknown>];

/** Each prepares the sessions of its row. */
const ROWS: Record<string, () => Promise<Operation>> = {
  "read a session": async () => {
    const open = await sessionsOf(1_000, sampleSession);
    return [1, async (index: number) => open(index).value["theme"]];
  },
  // A burst of logins changes where V8 allocates the objects of later reads.
  "… whose logins came one at a time": async () => {
    const ids: string[] = [];
    while (ids.length < 1_000) ids.push(await logIn(sampleSession()));
    const open = openerOf(ids);
    return [1, async (index: number) => open(index).value["theme"]];
  },
  "acknowledged write, 256 at a time": async () => {
    const open = await sessionsOf(1_000, sampleSession);
    return [256, (index: number) => write(open(index))];
  },
  "… with a listener for events": async () => {
    for (const each of [mesh, peer]) each.on("event", () => {});
    return ROWS["acknowledged write, 256 at a time"]!();
  },
  "… of one of 1,000 attributes": async () => {
    // An app also has small sessions of several shapes.
    for (let shape = 0; shape < 8; shape++) {
      const open = await sessionsOf(1, () => ({ [`attribute${shape}`]: 0 }));
      for (let index = 0; index < 100; index++) open(index);
    }
    const wide = Array.from({ length: 999 }, (_, index) => [`attribute${index}`, index]);
    const open = await sessionsOf(64, () => ({ ...Object.fromEntries(wide), views: 0 }));
    return [64, (index: number) => write(open(index))];
  },
  "a login": async () => [64, () => logIn(sampleSession())],
};

const [inFlight, run] = await (ROWS[process.argv[3] ?? ""] as () => Promise<Operation>)();
let count = 0;

process.on("disconnect", () => process.exit(0));
process.on("message", async () => {
  const [before, countBefore] = [process.cpuUsage(), count];
  await rate(inFlight, ROUND_MS, () => run(++count));
  const { user, system } = process.cpuUsage(before);
  process.send?.((user + system) / (count - countBefore));
});
process.send?.(0);
