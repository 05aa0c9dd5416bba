/** What the comparison of copies costs a node at its default pace, on a simulated clock. */
import { DEFAULT_LIMITS, type JsonObject } from "@session-mesh/core";
import type { Message } from "../../packages/core/src/messages.js";
import { connect, settle, TestNode } from "../../packages/core/src/model/node.suite.js";
import { atMost, informative, quantile, type Result } from "./result.js";
import { sampleSession } from "./workload.js";

const SLICES = 600;
const CORE_PERCENT_MAX = 1;
const SLICE_MS_MAX = 10;

const members = (count: number): JsonObject =>
  Object.fromEntries(Array.from({ length: count }, (_, n) => [`member-${n}`, n]));

export function scrubBench(sessions: number): Result[] {
  const few = Math.ceil(sessions / 1_000);
  const attributes = Object.fromEntries([..."abcdef"].map((name) => [name, name.repeat(700)]));
  return [
    ...measure(`${sessions} small sessions`, sessions, () => sampleSession() as JsonObject),
    ...measure(`${10 * few} sessions of 4 KB`, 10 * few, () => attributes),
    ...measure(`${few} keys of 400 KB`, few, () => ({ value: new Uint8Array(400_000) })),
    ...measure(`${few} keys of 900 fields`, few, () => members(900)),
    ...measure("10 keys of 10,000 fields", 10, () => members(10_000)),
  ];
}

/** Each session has a later write, so that its reader has to fold it. */
function measure(name: string, count: number, content: () => JsonObject): Result[] {
  const [a, b] = [new TestNode("a"), new TestNode("b")];
  connect(a, b);
  for (let n = 0; n < count; n++) {
    a.write(n, content());
    a.write(n, { views: 1 });
    if (n % 100 === 0) settle([a, b]);
    for (const node of [a, b]) node.events.length = 0;
  }
  settle([a, b]);
  for (const node of [a, b]) node.pass(2_000);

  const times: number[] = [];
  const timed = (work: () => void): void => {
    const before = process.cpuUsage();
    const startedMs = performance.now();
    work();
    const { user, system } = process.cpuUsage(before);
    // The first counts other programs too, and the second the compiler's threads.
    times.push(Math.min(performance.now() - startedMs, (user + system) / 1_000));
  };
  let [simulatedMs, compared] = [0, 0];
  for (let slice = 0; slice < SLICES; slice++) {
    timed(() => b.replica.fire({ kind: "scrub" }));
    simulatedMs += b.timers.pop()!.atMs - b.nowMs;
    for (const message of b.take("a", "scrub") satisfies Message[]) {
      compared += message.entries.length;
      timed(() => a.hear("b", message));
    }
  }
  const limit = (value: number) => ({ name: "aim", value });
  const percent = (100 * times.reduce((sum, ms) => sum + ms)) / simulatedMs;
  const row = (what: string, unit: string, ours: number, aim: number) =>
    ({ name: `${name}: ${what}`, unit, ours, peer: limit(aim) }) as const;
  const { scrubBytesPerSecondMax } = DEFAULT_LIMITS;
  return [
    atMost(row("share of a core, asking and answering", "%", percent, CORE_PERCENT_MAX)),
    atMost(row("a slice, p99", "ms", quantile(times, 0.99), SLICE_MS_MAX)),
    atMost(row("the longest slice", "ms", Math.max(...times), SLICE_MS_MAX)),
    informative({
      ...row("compared in a second", "sessions", (1_000 * compared) / simulatedMs, 0),
      peer: { name: "bytes a second", value: scrubBytesPerSecondMax },
    }),
  ];
}
