/** What an operator sees of a checkpoint on a slow disk. The times are ten times the usual ones. */
import type { StorageBatch } from "@session-mesh/core";
import { createTestCluster, type TestClock } from "session-mesh/testing";
import { expect, test } from "vitest";
import type {
  OpenStorage,
  SessionStorage,
} from "../../../../packages/session-mesh/src/storage/session-storage.js";
import { whenOver } from "../../../kit/index.js";

const ACK_DEADLINE_MS = 1_000;
const STEP_MS = 50;
const SESSION_BYTES = 16_500;

/** No alert about disks or degraded writes fires sooner (docs/monitoring/alerts.yml). */
const ALERT_AFTER_MS = 60_000;

/** Stores nothing. Like LMDB, it flushes twice for records and once for the journal. */
class TimedDisk implements SessionStorage {
  readonly place = "a timed disk";
  flushMs = 0;
  phase: "appending" | "checkpoint" | "ended" = "appending";
  #running: { readonly untilMs: number; readonly end: () => void } | undefined;

  constructor(readonly clock: TestClock) {}

  async open(): Promise<OpenStorage> {
    const write = (batch: StorageBatch) => this.#write(batch);
    const open: OpenStorage = {
      manifest: () => undefined,
      setManifest: async () => {},
      records: () => [],
      write,
      get journal() {
        return { of: open, read: () => new Uint8Array(), write, loaded: () => {} };
      },
      close: async () => {},
    };
    return open;
  }

  tick(): void {
    if (this.flushMs === 0 || this.clock.now() >= (this.#running?.untilMs ?? 0))
      this.#running?.end();
  }

  async #write({ puts, journal }: StorageBatch): Promise<void> {
    if (puts.length > 0 && this.phase === "appending") this.phase = "checkpoint";
    if (this.phase === "checkpoint" && this.flushMs > 0) {
      const flushes = 2 * Number(puts.length > 0) + Number(journal !== undefined);
      const untilMs = this.clock.now() + flushes * this.flushMs;
      await new Promise<void>((end) => (this.#running = { untilMs, end }));
    }
    if (journal === "end") this.phase = "ended";
  }
}

/** One node makes a checkpoint of `sessionCount` sessions, while a user writes about once a second. */
async function watchCheckpoint(flushMs: number, sessionCount: number) {
  const limits = { journalBytesMax: sessionCount * SESSION_BYTES };
  const cluster = await createTestCluster({ nodes: 1, mesh: { ackDeadlineMs: ACK_DEADLINE_MS } });
  const { clock } = cluster;
  const disk = new TimedDisk(clock);
  const node = await cluster.add({ storage: disk, limits });
  whenOver(() => {
    disk.flushMs = 0;
    disk.tick();
    return cluster.close();
  });
  await cluster.settle();
  disk.flushMs = flushMs;
  const write = (bytes: number) => {
    const session = node.sessions.create();
    session.value["text"] = "x".repeat(bytes);
    return session.commit();
  };
  while (disk.phase === "appending") await write(SESSION_BYTES);

  const seen = { checkpointMs: 0, lastDegradedMs: 0, problemMs: 0 };
  const beganAtMs = clock.now();
  let wellAtMs = beganAtMs;
  for (let step = 0; disk.phase !== "ended" || wellAtMs < beganAtMs + seen.checkpointMs; step++) {
    if (disk.phase !== "ended") seen.checkpointMs = clock.now() - beganAtMs + STEP_MS;
    if (step % 23 === 0) {
      void write(1).then(({ degraded }) => {
        if (degraded) seen.lastDegradedMs = clock.now() - beganAtMs;
      });
    }
    await clock.advance(STEP_MS);
    disk.tick();
    if (cluster.nodes.every(({ problems }) => problems.list().length === 0)) wellAtMs = clock.now();
    else seen.problemMs = Math.max(seen.problemMs, clock.now() - wellAtMs);
    expect(seen.problemMs).toBeLessThan(ALERT_AFTER_MS);
  }
  return seen;
}

test("a checkpoint of more than a minute is no problem", async () => {
  const { checkpointMs, problemMs } = await watchCheckpoint(150, 240);
  expect(checkpointMs).toBeGreaterThan(ALERT_AFTER_MS);
  expect(problemMs).toBe(0);
}, 120_000);

test("a checkpoint that makes writes late ends before an alert would fire", async () => {
  const { lastDegradedMs, problemMs } = await watchCheckpoint(550, 120);
  expect(lastDegradedMs).toBeGreaterThan(0);
  expect(Math.max(lastDegradedMs, problemMs)).toBeLessThan(ALERT_AFTER_MS);
}, 120_000);
