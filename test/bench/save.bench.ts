/** What storage costs Tomcat: the command that saves one small attribute of a session of 10 KB. */
import { setTimeout as pause } from "node:timers/promises";
import { sidecarOf } from "./builds.js";
import { commandText, Lines, type Request } from "./lines.js";
import { informative, median, type Result } from "./result.js";
import { AS_INIT, AUTH, startPair, WITHOUT_STORAGE } from "./set-ups.js";
import { cpuMicrosOf, SETTLE_MS } from "./workload.js";

const CLIENTS = 50;
const SESSIONS = 1_000;
const ROUNDS = 10;
const LATENCY_ROUND_MS = 200;
const SAVED = /^\*\d+\r\n\$9\r\ncommitted\r\n[^]*\r\n:1\r\n:0\r\n[^]*\$\d+\r\n.*\r\n$/;
const ATTRIBUTES = Array.from({ length: 10 }, (_, at) => [`a${at}`, "x".repeat(1_000)]);

function save(session: number, mode: string, fields: readonly string[][]): Request {
  const set = ["SET", String(fields.length), ...fields.flat()];
  const text = commandText("MESH.SAVE", `tomcat:${session}`, "1800000", mode, ...set);
  return { text, reply: SAVED };
}

/** 100,000 saves fill the journal, so the processor time includes a checkpoint. */
export async function saveBench(saves: number, checkout: string): Promise<Result[]> {
  const program = sidecarOf(checkout);
  const pairs = [
    await startPair(AS_INIT, { program }),
    await startPair(WITHOUT_STORAGE, { program }),
  ];
  const clients = await Promise.all(pairs.map(({ port }) => Lines.open(port, CLIENTS, AUTH)));
  let count = 0;
  const next = (): Request =>
    save(Math.floor(Math.random() * SESSIONS), "update", [["n", String(++count).padEnd(80)]]);
  try {
    const savesPerRound = Math.ceil(saves / ROUNDS);
    for (const lines of clients) {
      await lines.send(SESSIONS, (session) => save(session, "create", ATTRIBUTES));
      await lines.send(savesPerRound, next);
    }
    const before = pairs.map(({ pids }) => cpuMicrosOf(pids));
    for (let round = 0; round < ROUNDS; round++) {
      for (const lines of clients) await lines.send(savesPerRound, next);
    }
    await pause(SETTLE_MS);
    const micros = pairs.map(
      ({ pids }, at) => (cpuMicrosOf(pids) - before[at]!) / ROUNDS / savesPerRound,
    );
    const latencies = clients.map((): number[] => []);
    for (let round = 0; round < ROUNDS; round++) {
      for (const [at, lines] of clients.entries()) {
        latencies[at]!.push(await lines.latencyMs(next, LATENCY_ROUND_MS));
      }
    }
    return [row("processor time", "µs", micros), row("latency", "ms", latencies.map(median))];
  } finally {
    for (const lines of clients) lines.close();
    for (const { stop } of pairs) await stop();
  }
}

function row(what: string, unit: string, [ours, value]: readonly number[]): Result {
  const peer = { name: "without storage", value: value! };
  return informative({ name: `a Tomcat save with storage: ${what}`, unit, ours: ours!, peer });
}
