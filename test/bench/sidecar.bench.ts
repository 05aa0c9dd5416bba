/** Two sidecars: the processor time of SET and DEL. */
import { setTimeout as pause } from "node:timers/promises";
import { sidecarOf } from "./builds.js";
import { commandText, Lines, type Request } from "./lines.js";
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
const TURNS = 10;
/** A turn has this share of the keys that `--sessions` names. */
const TURN_SHARE = 0.02;

const set = (key: string, value: string): Request => ({
  text: commandText("SET", key, value.repeat(300), "EX", "1800"),
  reply: /^\+OK\r\n$/,
});

/** Each works on the keys that the one before it has left. */
const COMMANDS: Readonly<Record<string, (key: string) => Request>> = {
  "SET of a new key": (key) => set(key, "a"),
  "SET of an existing key": (key) => set(key, "b"),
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
  const keysPerTurn = Math.ceil(keys * TURN_SHARE);
  const stores = [ours, peer];
  const clients = await Promise.all(stores.map(({ port }) => Lines.open(port, CLIENTS, AUTH)));
  const micros = async (command: (key: string) => Request, prefix: string, turns: number) => {
    const before = stores.map(({ pids }) => cpuMicrosOf(pids));
    for (let turn = 0; turn < turns; turn++) {
      for (const lines of clients) {
        await lines.send(keysPerTurn, (index) => command(`${prefix}:${turn}:${index}`));
      }
    }
    await pause(SETTLE_MS);
    return stores.map(({ pids }, at) => (cpuMicrosOf(pids) - before[at]!) / turns / keysPerTurn);
  };
  try {
    for (const command of Object.values(COMMANDS)) await micros(command, "warm-up", TURNS / 2);
    const results: Result[] = [];
    for (const [name, command] of Object.entries(COMMANDS)) {
      const [own = Number.NaN, value = Number.NaN] = await micros(command, "sess", TURNS);
      results.push(informative({ name, unit: "µs", ours: own, peer: { name: peerName, value } }));
    }
    return results;
  } finally {
    for (const lines of clients) lines.close();
    for (const { stop } of stores) await stop();
  }
}
