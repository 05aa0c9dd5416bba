/** The traffic between two nodes, in bytes of TCP payload in both directions. */
import { setTimeout as sleep } from "node:timers/promises";
import { freePort, TcpLink } from "@session-mesh/rig";
import { createMesh, type Mesh } from "session-mesh";
import { untilJoined } from "../kit/nodes/links.js";
import { informative, type Result } from "./result.js";
import { sampleSession } from "./workload.js";

const SESSIONS = 1_000;
const IDLE_SECONDS = 20;
const ACKNOWLEDGED = { acks: 1, deadlineMs: 10_000 };
const SECRET = "a secret, so that frames are encrypted";

/** Each figure stands beside the size of the sample session as JSON. */
export async function sizesBench(): Promise<Result[]> {
  const links = [await TcpLink.open(), await TcpLink.open()] as const;
  const recordings = links.map((link) => link.record());
  const sent = (): number => recordings.flat(2).reduce((sum, chunk) => sum + chunk.length, 0);
  const peer = { name: "session as JSON", value: JSON.stringify(sampleSession()).length };
  const results: Result[] = [];
  const measure = async <T>(name: string, count: number, action: () => Promise<T>): Promise<T> => {
    const before = sent();
    const outcome = await action();
    results.push(informative({ name, unit: "B", ours: (sent() - before) / count, peer }));
    return outcome;
  };

  const first = await startBehind(links[0], []);
  await createSessions(first);
  const second = await measure("filling a new node, for each session", SESSIONS, async () => {
    const mesh = await startBehind(links[1], [links[0].address]);
    await untilJoined(first, mesh);
    return mesh;
  });
  const ids = await measure("a new session", SESSIONS, () => createSessions(first));
  await measure("a write of one number", SESSIONS, async () => {
    for (const id of ids) {
      const opened = first.sessions.open(id);
      if (opened.status !== "found") throw new Error("lost");
      opened.session.value["views"] = 18;
      await opened.session.commit(ACKNOWLEDGED);
    }
  });
  await measure("an idle second", IDLE_SECONDS, () => sleep(IDLE_SECONDS * 1_000));

  for (const mesh of [first, second]) await mesh.close({ drain: false });
  for (const link of links) link.close();
  return results;
}

async function startBehind(link: TcpLink, seeds: string[]): Promise<Mesh> {
  const port = await freePort();
  link.portBehind = port;
  return createMesh({ listen: { port }, advertise: link.address, seeds, secret: SECRET });
}

async function createSessions(mesh: Mesh): Promise<string[]> {
  const ids: string[] = [];
  while (ids.length < SESSIONS) {
    const session = mesh.sessions.create();
    session.value = sampleSession();
    await session.commit(ACKNOWLEDGED);
    ids.push(session.id);
  }
  return ids;
}
