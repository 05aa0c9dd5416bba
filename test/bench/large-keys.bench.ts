/** A sidecar's processor time for small changes to large keys, also while it is full. */
import { type Sidecar, type SidecarConfig, startSidecars } from "../kit/sidecars/sidecars.js";
import { ROOT } from "../kit/sources.js";
import { sidecarOf } from "./builds.js";
import { commandText, Line } from "./lines.js";
import { informative, type Result } from "./result.js";
import { cpuMicrosOf } from "./workload.js";

const ROUNDS = 4;
const STEPS = 600;
const REPLY = /^.+\r\n$/;

/** Sends a command, and returns whether it was accepted. */
type Send = (...args: string[]) => Promise<boolean>;

interface Load {
  readonly name: string;
  readonly config: SidecarConfig;
  prepare(send: Send): Promise<void>;
  /** Returns whether its commands were answered as expected. */
  step(send: Send, count: number): Promise<boolean>;
}

const longHashes = (keys: number, bytes: number): Load => ({
  name: `a small write to one of ${keys} hashes of ${bytes} B`,
  config: {},
  async prepare(send) {
    for (let key = 0; key < keys; key++) await send("HSET", `h:${key}`, "view", "x".repeat(bytes));
  },
  step: (send, count) => send("HSET", `h:${count % keys}`, "usedAt", `${count}`),
});

const member = (count: number): string => `user:${count}`.padEnd(32, "-");

const fullNode = (members: number): Load => ({
  name: `a change to a set of ${members} members, and a refusal`,
  config: { limits: { sessionsBytesMax: 16 * 2 ** 20 } },
  async prepare(send) {
    await send("SADD", "online", ...Array.from({ length: members }, (_, at) => member(at)));
    for (let key = 0; await send("SET", `sess:${key}`, "x".repeat(50_000)); key++);
    // Stays full even if measuring the set frees some room.
    await send("SET", "sess:0", "x".repeat(1_000_000));
  },
  step: async (send, count) =>
    (await send("SADD", "online", member(members + count))) &&
    !(await send("SET", "visitor", "x".repeat(1_000))),
});

const LOADS = [
  longHashes(40, 500_000),
  longHashes(16, 1_000_000),
  longHashes(16, 2_000_000),
  fullNode(500),
  fullNode(20_000),
];

/** Alternates with the checkout `other`. */
export async function largeKeysBench(other: string): Promise<Result[]> {
  const results: Result[] = [];
  for (const load of LOADS) {
    const [ours = Number.NaN, value = Number.NaN] = await microsOf(load, other);
    results.push(informative({ name: load.name, unit: "µs", ours, peer: { name: other, value } }));
  }
  return results;
}

async function microsOf(load: Load, other: string): Promise<number[]> {
  const sides: { sidecar: Sidecar; send: Send; micros: number }[] = [];
  try {
    for (const checkout of [ROOT, other]) {
      const [sidecar] = (await startSidecars(1, load.config, sidecarOf(checkout))) as [Sidecar];
      const line = await Line.open(sidecar.address.port);
      const send: Send = async (...args) =>
        !(await line.send({ text: commandText(...args), reply: REPLY })).startsWith("-");
      sides.push({ sidecar, send, micros: 0 });
    }
    for (const { send } of sides) await load.prepare(send);
    // The first round lets V8 compile the code that is measured.
    for (let round = 0; round <= ROUNDS; round++) {
      for (const side of sides) {
        const before = cpuMicrosOf([side.sidecar.pid]);
        for (let count = round * STEPS; count < (round + 1) * STEPS; count++) {
          if (!(await load.step(side.send, count))) throw new Error(`${load.name}: a wrong reply`);
        }
        if (round > 0) side.micros += cpuMicrosOf([side.sidecar.pid]) - before;
      }
    }
    return sides.map(({ micros }) => micros / ROUNDS / STEPS);
  } finally {
    for (const { sidecar } of sides) await sidecar.stop();
  }
}
