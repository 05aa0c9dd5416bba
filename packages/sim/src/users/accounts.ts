/**
 * Users with several sessions who log out everywhere (P13). Each node runs core's `Revocations`, as
 * the library does. This file keeps what really happened, and compares.
 */
import {
  fieldsOfLogin,
  type Millis,
  Revocations,
  type RevokedSessions,
  type SessionId,
  type ShellFields,
  type UserName,
} from "@session-mesh/core";
import type { Ledger } from "../model/ledger.js";
import type { ClusterPort, Timeline, NodePort } from "./node-port.js";
import { sessionIdOf } from "./session-id.js";

/** A user of several sessions. */
export type AccountName = string;

/** A cutoff whose acknowledgement reached its user. */
interface AckedCutoff {
  readonly account: AccountName;
  readonly atMs: Millis;
  readonly holders: ReadonlySet<NodePort>;
}

interface Login {
  readonly account: AccountName;
  readonly sinceMs: Millis;
}

/** What one process knows. */
interface Index {
  readonly revocations: Revocations;
  readonly replica: RevokedSessions;
  /** Sessions that changed. A replica must not be entered from its own event, so they wait here. */
  readonly news: SessionId[];
}

const nameOf = (account: AccountName): UserName => sessionIdOf(account) as string as UserName;

export class Accounts {
  readonly #simulator: Timeline;
  readonly #ledger: Ledger;
  readonly #indexes = new Map<NodePort, Index>();
  /** The true logins and cutoffs, which no single node knows completely. */
  readonly #logins = new Map<SessionId, Login>();
  readonly #cutoffs = new Map<AccountName, Millis>();
  readonly #acked: AckedCutoff[] = [];

  constructor(simulator: Timeline, parts: { cluster: ClusterPort; ledger: Ledger }) {
    this.#simulator = simulator;
    this.#ledger = parts.ledger;
    const { cluster } = parts;
    cluster.onRestore((run) => {
      // Listing the sessions would load the whole disk. Gradual disks are drawn only without
      // accounts.
      if (run.isReadingGradually) return;
      for (const session of run.replica.held()) this.#heard(run, session);
    });
    cluster.onEvent((run, event) => {
      if (event.type === "session-committed" || event.type === "session-integrated") {
        this.#heard(run, event.session);
      } else if (event.type === "session-destroyed" || event.type === "session-collected") {
        this.#indexOf(run).revocations.index.forget(event.session);
      }
    });
  }

  /** The fields of a commit that logs a user in now, and whether a logout has followed. */
  login(
    run: NodePort,
    account: AccountName,
    session: SessionId,
  ): { fields: ShellFields; isCutOff: boolean } {
    const login = this.#indexOf(run).revocations.loginNow(nameOf(account));
    const { sinceMs } = login;
    this.#logins.set(session, { account, sinceMs });
    const isCutOff = sinceMs <= (this.#cutoffs.get(account) ?? -1);
    return { fields: fieldsOfLogin(login), isCutOff };
  }

  /** Ends everything that the user began until now. */
  revoke(run: NodePort, account: AccountName): void {
    const { revocations, replica: sessions } = this.#indexOf(run);
    // A revoke also ends the local sessions that a faster clock has dated after the cutoff.
    for (const [session, login] of this.#logins) {
      if (login.account === account && run.replica.describe(session)) this.#mayEnd(session);
    }
    const { cutoffMs: atMs, seq } = revocations.revoke(sessions, nameOf(account));
    this.#raise(account, atMs);
    const ticket = run.ticket(() => {
      this.#acked.push({ account, atMs, holders: this.#ledger.holders({ origin: run, seq }) });
    });
    run.input((replica) => replica.awaitAcks(ticket, { seq, acks: "all" }));
  }

  /** A node shows a session. */
  read(run: NodePort, session: SessionId): void {
    const login = this.#logins.get(session);
    // A provisional session has no user until it meets its original.
    if (!login || !run.replica.describe(session)?.fields.has("user")) return;
    const cutoffMs = this.#indexOf(run).revocations.index.cutoffOf(nameOf(login.account)) ?? -1;
    if (cutoffMs >= 0) this.#simulator.checked("P13");
    if (login.sinceMs > cutoffMs) return;
    this.#fail(run, `${session} of ${login.account} is readable after its cutoff`);
  }

  /** Processes the sessions that have arrived. Call it before each read. */
  settle(run: NodePort): void {
    const index = this.#indexOf(run);
    while (index.news.length > 0 && run.isAlive) {
      index.revocations.changed(index.replica, index.news[0] as SessionId);
      index.news.shift();
    }
  }

  /** After heal and quiet: every node knows the latest cutoff that is owed, and shows nothing before it. */
  checkAll(run: NodePort): void {
    this.settle(run);
    const { index } = this.#indexOf(run).revocations;
    for (const { account, atMs, holders } of this.#acked) {
      const isOwed = [...holders].some((holder) => holder.isAlive);
      if (isOwed) this.#simulator.checked("P13");
      if (isOwed && (index.cutoffOf(nameOf(account)) ?? -1) < atMs) {
        this.#fail(run, `the cutoff ${atMs} of ${account} is not known`);
      }
    }
    for (const session of this.#logins.keys()) {
      const { status } = run.input((replica) => replica.read(session));
      if (status === "found") this.read(run, session);
    }
  }

  #heard(run: NodePort, session: SessionId): void {
    const index = this.#indexOf(run);
    index.news.push(session);
    if (index.news.length === 1) this.#simulator.after(0, () => this.settle(run));
  }

  #mayEnd(session: SessionId): void {
    const record = this.#ledger.record(session);
    if (record) record.isDestroyTried = true;
  }

  /** Raises a user's cutoff. Any node may now destroy the sessions that began up to then. */
  #raise(account: AccountName, atMs: Millis): void {
    this.#cutoffs.set(account, Math.max(atMs, this.#cutoffs.get(account) ?? -1));
    for (const [session, login] of this.#logins) {
      if (login.account === account && login.sinceMs <= atMs) this.#mayEnd(session);
    }
  }

  #indexOf(run: NodePort): Index {
    const index = this.#indexes.get(run) ?? createIndex(run);
    this.#indexes.set(run, index);
    return index;
  }

  #fail(run: NodePort, detail: string): never {
    return this.#simulator.fail("P13", `on ${run.machine}: ${detail}`);
  }
}

function createIndex(run: NodePort): Index {
  const revocations = new Revocations({
    limits: run.config.limits,
    wallMs: () => run.wallMs(),
    cutoffIdOf: (user, day, salt = "") => sessionIdOf(`cutoff ${user} ${day} ${salt}`),
  });
  const replica: RevokedSessions = {
    get seq() {
      return run.replica.status().seq;
    },
    get(session) {
      const described = run.input((each) => each.describe(session));
      if (!described) return { status: "absent" };
      const { lifetime, fields, createdAtMs, expiresAtMs } = described;
      return { status: "held", lifetime, fields, createdAtMs, expiresAtMs };
    },
    commit: (session, change) => run.input((each) => each.commit(session, change)),
    destroy: (session) => run.input((each) => each.destroy(session)),
  };
  return { revocations, replica, news: [] };
}
