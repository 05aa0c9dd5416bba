/** Two sidecars: the processor time of SET and DEL. */
import { setTimeout as pause } from "node:timers/promises";
import { sidecarOf } from "./builds.js";
import { commandText, Lines, type Request, setRequest } from "./lines.js";
import { informative, type Result } from "./result.js";
import {
  AS_INIT,
  AUTH,
  PASSWORD,
  startPair,
  startPlainRedis,
  type Store,
  WITHOUT_STORAGE,
} from "./set-ups.js";
import { cpuMicrosOf, SETTLE_MS } from "./workload.js";

const CLIENTS = 50;
const ROUNDS = 10;
/** A round has this share of the keys that `--sessions` names. */
const ROUND_SHARE = 0.02;

/** Each works on the keys that the one before it has left. */
const COMMANDS: Readonly<Record<string, (key: string) => Request>> = {
  "SET of a new key": (key) => setRequest(key, "a".repeat(300)),
  "SET of an existing key": (key) => setRequest(key, "b".repeat(300)),
  DEL: (key) => ({ text: commandText("DEL", key), reply: /^:1\r\n$/ }),
};

/** With storage, beside a Redis server without persistence. */
export async function commandsBench(keys: number): Promise<Result[]> {
  const redis = await startPlainRedis("--requirepass", PASSWORD);
  return compare(await startPair(AS_INIT), redis, "Redis", keys);
}

/** Beside the sidecars of another checkout. The disk is left out. */
export async function commandsAgainst(keys: number, checkout: string): Promise<Result[]> {
  const other = await startPair(WITHOUT_STORAGE, { program: sidecarOf(checkout) });
  return compare(await startPair(WITHOUT_STORAGE), other, checkout, keys);
}

/** Stops both in the end. */
async function compare(
  ours: Store,
  peer: Store,
  peerName: string,
  keys: number,
): Promise<Result[]> {
  const keysPerRound = Math.ceil(keys * ROUND_SHARE);
  const stores = [ours, peer];
  const clients = await Promise.all(stores.map(({ port }) => Lines.open(port, CLIENTS, AUTH)));
  const micros = async (command: (key: string) => Request, prefix: string, rounds: number) => {
    const before = stores.map(({ pids }) => cpuMicrosOf(pids));
    for (let round = 0; round < rounds; round++) {
      for (const lines of clients) {
        await lines.send(keysPerRound, (index) => command(`${prefix}:${round}:${index}`));
      }
    }
    await pause(SETTLE_MS);
    return stores.map(({ pids }, at) => (cpuMicrosOf(pids) - before[at]!) / rounds / keysPerRound);
  };
  try {
    for (const command of Object.values(COMMANDS)) await micros(command, "warm-up", ROUNDS / 2);
    const results: Result[] = [];
    for (const [name, command] of Object.entries(COMMANDS)) {
      const [own = Number.NaN, value = Number.NaN] = await micros(command, "sess", ROUNDS);
      results.push(informative({ name, unit: "µs", ours: own, peer: { name: peerName, value } }));
    }
    return results;
  } finally {
    for (const lines of clients) lines.close();
    for (const { stop } of stores) await stop();
  }
}
