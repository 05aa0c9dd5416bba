/**
 * Decides what was lost while a visitor controls the demo. A user cannot tell a lost write from one
 * behind a cut, so only an audit of a whole cluster counts losses.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "./cluster.js";
import { peek } from "./users/direct.js";
import { type Ended, isWhole, type Ledger } from "./users/ledger.js";
import { eachOf } from "./users/read-back.js";
import type { Shown } from "./users/shown.js";

const POLL_MS = 200;
/** How long the app servers get to exchange their changes before a missing one is lost. */
const SETTLE_MS = 15_000;

/** Audits after each heal, restart and pause, and when a user has missed something. */
export class Auditor {
  readonly #cluster: Cluster;
  readonly #ledgers: readonly Ledger[];
  readonly #retired: readonly Ended[];
  readonly #checkedEnded = new WeakSet<Ended>();
  #cutChanges = 0;

  constructor(cluster: Cluster, ledgers: readonly Ledger[], retired: readonly Ended[]) {
    this.#cluster = cluster;
    this.#ledgers = ledgers;
    this.#retired = retired;
    cluster.cuts.listen(() => (this.#cutChanges += 1));
  }

  /** Runs until the process ends. */
  async watch(say: (line: string) => void): Promise<never> {
    let audited = this.#shape();
    for (;;) {
      await sleep(POLL_MS);
      const shape = this.#shape();
      const isDue = shape !== audited || this.#ledgers.some(({ state }) => state === "suspect");
      audited = shape;
      if (shape === undefined || !isDue) continue;
      try {
        say(await this.#audit(shape));
      } catch (error) {
        say(`audit postponed: ${(error as Error).message}`);
        audited = undefined;
      }
    }
  }

  /** Changes with every cut and restart; undefined while a running server is out of reach. */
  #shape(): string | undefined {
    const { cuts, processes } = this.#cluster;
    const areLinked = processes.every(
      ({ isPaused, status }) => !isPaused && status?.isReady && status.members === processes.length,
    );
    if (cuts.all.length > 0 || processes.length === 0 || !areLinked) return undefined;
    return [this.#cutChanges, ...processes.map(({ pid }) => pid)].join();
  }

  async #audit(shape: string): Promise<string> {
    const { processes } = this.#cluster;
    const deadlineAtMs = performance.now() + SETTLE_MS;
    const wrongCopies = async (cookie: string, isWrong: (shown: Shown) => boolean) => {
      for (;;) {
        const copies = await Promise.all(processes.map(({ origin }) => peek(origin, cookie)));
        if (this.#shape() !== shape) throw new Error("the cluster has changed again");
        const wrong = copies.filter(isWrong);
        if (wrong.length === 0 || performance.now() > deadlineAtMs) return wrong;
        await sleep(POLL_MS);
      }
    };
    const living = this.#ledgers.filter(isLiving);
    await eachOf(living, async (ledger) => {
      const mark = ledger.mark();
      const wasSuspect = ledger.state === "suspect";
      // The user goes on shopping, and may log out during the audit.
      const lacks = (shown: Shown) => isLiving(ledger) && !isWhole(ledger.compare(shown, mark));
      for (const shown of await wrongCopies(ledger.cookie, lacks)) {
        ledger.lose(ledger.compare(shown, mark));
      }
      if (wasSuspect && ledger.state === "suspect") ledger.state = "abandoned";
    });
    const ended = [...this.#ledgers.filter(({ state }) => state === "ended"), ...this.#retired];
    const unchecked = ended.filter((one) => !this.#checkedEnded.has(one));
    await eachOf(unchecked, async (one) => {
      const alive = await wrongCopies(one.cookie, ({ user, views }) => user !== null || views > 0);
      one.isResurrected = alive.length > 0;
      this.#checkedEnded.add(one);
    });
    const sessions = this.#ledgers.filter(({ state }) => state === "lost").length;
    const writes = this.#ledgers.reduce((sum, { writesLost }) => sum + writesLost, 0);
    const resurrected = ended.filter(({ isResurrected }) => isResurrected).length;
    return (
      `audit of ${living.length + unchecked.length} sessions on ${processes.length} app servers: ` +
      `${sessions} sessions and ${writes} writes lost so far, ${resurrected} resurrected`
    );
  }
}

function isLiving({ state }: Ledger): boolean {
  return state === "open" || state === "suspect";
}
