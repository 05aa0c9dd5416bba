/** What only a node can know about its own process: starvation, a late disk, and descriptors. */
import { closeSync, openSync } from "node:fs";
import { devNull } from "node:os";
import type { Millis, ReplicaHealth } from "@session-mesh/core";
import type { Clock } from "../runtime/timers.js";

const SAMPLE_MS: Millis = 250;

/** A healthy process runs a timer within this time. */
const LATE_MS: Millis = 100;
const WINDOW_MS: Millis = 10_000;

/**
 * A node is starved once it has waited for the first share of the window. It has recovered when its
 * waits fall below the second share.
 */
const STARVED_SHARE = 1 / 3;
const RELIEVED_SHARE = 1 / 6;

/** One long pause is a suspended machine or a debugger, and is over when it is noticed. */
const PAUSES_MIN = 2;

/** A disk hangs if it has been writing for this long, and no write has been quick meanwhile. */
const HANG_MS: Millis = 5_000;
const QUICK_WRITE_MS: Millis = 1_000;

/** With fewer free descriptors, the next few connections fail. */
const SPARE_FILES = 4;

/** Closing one connection frees a descriptor for a moment only. */
const OUT_OF_FILES_MS: Millis = 5_000;

/** What is wrong with this process now. */
export interface OwnAilments {
  /** The share of the last ten seconds in which it was kept waiting, if that is too much. */
  readonly starvedShare: number | undefined;
  /** For how long changes have waited for the disk, if that is too long. */
  readonly diskHangMs: Millis | undefined;
  /** How long the last write took. */
  readonly lastWriteMs: Millis;
  /** EMFILE for the process, or ENFILE for the machine. */
  readonly filesCode: string | undefined;
}

/** Samples the process four times a second, from `start` on. */
export class ProcessMonitor {
  readonly #clock: Clock;
  readonly #storage: () => ReplicaHealth["storage"];
  #pauses: { readonly atMs: Millis; readonly lengthMs: Millis }[] = [];
  #starvedShare: number | undefined;
  /** Counted in samples, so that a pause of the process is not taken for one of the disk. */
  #diskWaitMs: Millis = 0;
  #lastWriteMs: Millis = 0;
  #files: { readonly code: string; readonly atMs: Millis } | undefined;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, storage: () => ReplicaHealth["storage"]) {
    this.#clock = clock;
    this.#storage = storage;
  }

  get current(): OwnAilments {
    return {
      starvedShare: this.#starvedShare,
      diskHangMs: this.#diskWaitMs >= HANG_MS ? this.#diskWaitMs : undefined,
      lastWriteMs: this.#lastWriteMs,
      filesCode: this.#files?.code,
    };
  }

  start(): void {
    const dueAtMs = this.#clock.elapsedMs() + SAMPLE_MS;
    this.#cancel = this.#clock.after(SAMPLE_MS, () => {
      this.#samplePause(this.#clock.elapsedMs() - dueAtMs);
      const { inFlightBytes, isFailing } = this.#storage();
      this.#diskWaitMs = inFlightBytes > 0 && !isFailing ? this.#diskWaitMs + SAMPLE_MS : 0;
      this.start();
    });
  }

  stop(): void {
    this.#cancel?.();
  }

  onPersisted(tookMs: Millis): void {
    this.#lastWriteMs = tookMs;
    if (tookMs < QUICK_WRITE_MS) this.#diskWaitMs = 0;
  }

  /** Tries to open a few files: counting the open ones would take longer with every connection. */
  probeFiles(): void {
    const nowMs = this.#clock.elapsedMs();
    if (this.#files && nowMs - this.#files.atMs >= OUT_OF_FILES_MS) this.#files = undefined;
    try {
      openAtOnce(SPARE_FILES);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EMFILE" || code === "ENFILE") this.#files = { code, atMs: nowMs };
    }
  }

  #samplePause(lengthMs: Millis): void {
    const nowMs = this.#clock.elapsedMs();
    if (lengthMs > LATE_MS) this.#pauses.push({ atMs: nowMs, lengthMs });
    this.#pauses = this.#pauses.filter(({ atMs }) => nowMs - atMs <= WINDOW_MS);
    const lengths = this.#pauses.map((pause) => pause.lengthMs).sort((a, b) => b - a);
    // The longest pause counts no more than the next, so a hiccup after it raises no alarm.
    lengths[0] = lengths[PAUSES_MIN - 1] ?? 0;
    const share = Math.min(1, lengths.reduce((sum, each) => sum + each, 0) / WINDOW_MS);
    const shareMin = this.#starvedShare === undefined ? STARVED_SHARE : RELIEVED_SHARE;
    this.#starvedShare = share >= shareMin ? share : undefined;
  }
}

function openAtOnce(count: number): void {
  const file = openSync(devNull, "r");
  try {
    if (count > 1) openAtOnce(count - 1);
  } finally {
    closeSync(file);
  }
}
