/**
 * Users: each carries one session from node to node, with several requests at once, and knows what was
 * acknowledged and what the user has seen.
 *
 * A request reads, thinks, and commits on one node; so requests of one user overlap, on one node and
 * on several.
 */
import type { LocalCommit, Prng, SessionId } from "@session-mesh/core";
import { hasSurelyEnded, meshMs, timesOf } from "../checks/expiry.js";
import type { SessionRecord } from "../model/ledger.js";
import { type ActionParts, Actions, NO_INTENTS } from "./actions.js";
import { Jar } from "./jar.js";
import type { Draft } from "./mutations.js";
import type { NodePort } from "./node-port.js";
import type { Miss, Visit } from "./requests.js";
import { hostileSessionId, neighbourly, sessionIdFrom } from "./session-id.js";
import type { WorkloadOptions } from "./workload-draw.js";

interface User {
  /** Several users may share one account. */
  readonly account: string | undefined;
  session: SessionId | undefined;
  /** Earlier sessions whose cookie is still in one of the user's browsers. */
  readonly former: SessionId[];
  jar: Jar;
  run: NodePort | undefined;
  isLoggingIn: boolean;
  /** When a waiting user comes back. */
  comesBackMs: number | undefined;
}

const HOSTILE_ID_RATE = 0.05;

/** The age of a cookie after a long absence. */
const OLD_MS = 7 * 86_400_000;

/** How close to the session's end a user comes back. */
const BOUNDARY_MS = 300;

export class Workload {
  readonly #parts: ActionParts;
  readonly #options: WorkloadOptions;
  readonly #random: Prng;
  readonly #actions: Actions;
  readonly #users: User[] = [];
  #isRunning = false;

  constructor(parts: ActionParts, options: WorkloadOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#random = parts.simulator.fork();
    this.#actions = new Actions(parts, options);
  }

  start(): void {
    this.#isRunning = true;
    const { users, tabs, accounts, versionCookiesMax } = this.#options;
    for (let i = 0; i < users; i++) {
      const account = accounts > 0 ? `account ${i % accounts}` : undefined;
      const nobody = { session: undefined, run: undefined, comesBackMs: undefined };
      const user: User = {
        account,
        former: [],
        jar: new Jar(versionCookiesMax),
        isLoggingIn: false,
        ...nobody,
      };
      this.#users.push(user);
      for (let tab = 0; tab < tabs; tab++) this.#nextRequest(user);
    }
  }

  /** Lets no more requests begin; those under way end. */
  stop(): void {
    this.#isRunning = false;
  }

  #nextRequest(user: User): void {
    const pauseMs = user.comesBackMs ?? this.#random.range(1, this.#options.pauseMs * 2);
    user.comesBackMs = undefined;
    this.#parts.simulator.after(pauseMs, () => {
      if (!this.#isRunning) return;
      this.#request(user);
      this.#nextRequest(user);
    });
  }

  #request(user: User): void {
    const run = this.#pickRun(user);
    if (!run) return;
    user.run = run;
    const { counts, requests } = this.#parts;
    const { session, jar } = user;
    counts.requests += 1;
    if (session === undefined) {
      this.#login(user, run);
      return;
    }
    requests.open(run, session, jar, (opened) => {
      if (typeof opened === "string") this.#missed(user, run, { session, jar, miss: opened });
      else this.#act(user, opened);
    });
  }

  #pickRun(user: User): NodePort | undefined {
    const serving = this.#parts.cluster.runs().filter((run) => run.isServing);
    if (serving.length === 0) return undefined;
    const stays = user.run !== undefined && serving.includes(user.run);
    if (stays && !this.#random.chance(this.#options.roamRate)) return user.run;
    return this.#random.pick(serving);
  }

  #missed(user: User, run: NodePort, request: { session: SessionId; jar: Jar; miss: Miss }): void {
    const { counts, ledger } = this.#parts;
    const { session, jar, miss } = request;
    counts.misses += 1;
    const record = ledger.record(session);
    if (miss !== "unknown") {
      this.#leave(user, session);
      return;
    }
    // The session is unknown, so the user keeps the id and gets an empty session, which merges
    // later (P9).
    if (!record) return;
    if (this.#random.chance(this.#options.logoutRate)) {
      this.#logout(user, { run, session });
    } else if (this.#random.chance(this.#options.unknownWriteRate)) {
      this.#beginProvisional(run, this.#renewed(run, record), jar);
    }
  }

  /** Writes to the empty session that stands in for one which may live elsewhere. */
  #beginProvisional(run: NodePort, record: SessionRecord, jar: Jar): void {
    const { session } = record;
    const snapshot = run.input((replica) => replica.blank());
    const mutation = this.#actions.mutate(snapshot.value as Draft);
    const { idleMs, absoluteMs } = this.#options;
    const read = run.input((replica) => replica.describe(session))?.revisions ?? [];
    const commit = { birth: { idleMs, absoluteMs, isProvisional: true } };
    const change = { snapshot, read, view: undefined, mutation, commit };
    // The user was shown nothing, and gets a version cookie for the write.
    const cookies = this.#parts.requests.cookiesFor(run, jar);
    const shown = { run, session, jar, cookies, found: { revisions: [] }, lost: [] };
    this.#actions.make(run, record, change, (made) => {
      this.#parts.requests.respond(shown, made.wrote);
    });
  }

  /** The record of a new session under an id whose earlier session was dropped. */
  #renewed(run: NodePort, record: SessionRecord): SessionRecord {
    const { session, times, bornAtMs } = record;
    if (!times.isCollected || record.isDestroyTried) return record;
    // Its commits are counted from one again, so the model cannot tell them from those before.
    this.#parts.history.drop(session);
    if (!hasSurelyEnded(times, meshMs(run), run.config.limits.clockMarginMs)) return record;
    const { idleMs, absoluteMs } = this.#options;
    const { createdAtMsMin, createdAtMsMax } = times;
    // A remaining expired copy still carries the old creation time.
    const renewed = { ...timesOf(idleMs, absoluteMs), createdAtMsMin, createdAtMsMax };
    return this.#parts.ledger.open(session, renewed, bornAtMs);
  }

  #act(user: User, visit: Visit): void {
    const options = this.#options;
    const draw = this.#random.range(0, 10_000) / 10_000;
    this.#parts.simulator.after(this.#random.range(0, options.thinkMs + 1), () => {
      if (!visit.run.isAlive || visit.run.isPaused) return;
      const acts: readonly (readonly [number, () => void])[] = [
        [options.logoutRate, () => this.#logout(user, visit)],
        [options.regenerateRate, () => this.#regenerate(user, visit)],
        [options.touchRate, () => this.#actions.touch(visit)],
        [options.viewRate, () => this.#actions.view(visit)],
        [options.idleChangeRate, () => this.#actions.changeIdle(visit)],
        [options.draftsRate, () => this.#actions.drafts(visit)],
        [options.burstRate, () => this.#actions.burst(visit)],
        [options.revokeRate, () => this.#revoke(user, visit.run)],
      ];
      const writes = this.#parts.ledger.record(visit.session)?.writes.length ?? 0;
      if (writes > options.retiredAfterWrites) return this.#logout(user, visit);
      let at = 0;
      const act =
        acts.find(([rate]) => draw < (at += rate))?.[1] ?? (() => this.#actions.change(visit));
      act();
      this.#aimAtTheEnd(user, visit);
      this.#stayAway(user, visit);
    });
  }

  /** Lets the user come back when the session is about to end, or has just ended. */
  #aimAtTheEnd(user: User, { run, found }: Visit): void {
    if (!this.#random.chance(this.#options.boundaryRate)) return;
    const leftMs = found.expiresAtMs - meshMs(run);
    const aimMs = leftMs + this.#random.range(-BOUNDARY_MS, BOUNDARY_MS + 1);
    if (aimMs <= 0 || aimMs > 60_000) return;
    this.#parts.counts.boundaries += 1;
    user.comesBackMs = aimMs;
  }

  /** Keeps the user away for longer than the session's idle time. */
  #stayAway(user: User, { found: { idleMs } }: Visit): void {
    const { absenceRate } = this.#options;
    if (absenceRate === 0 || !this.#random.chance(absenceRate)) return;
    this.#parts.counts.absences += 1;
    user.comesBackMs = idleMs + this.#random.range(0, idleMs);
  }

  #login(user: User, run: NodePort): void {
    if (user.isLoggingIn || this.#joins(user) || this.#comesBack(user, run)) return;
    user.isLoggingIn = true;
    this.#parts.counts.logins += 1;
    const name = `u${this.#parts.counts.logins}`;
    this.#create(user, run, { name, created: (session) => this.#enter(user, session) });
    // The node may crash before it answers; the user then tries again.
    this.#parts.simulator.after(1_000, () => (user.isLoggingIn = false));
  }

  /** Sometimes shares the session of another user of the same account. Returns whether it did. */
  #joins(user: User): boolean {
    const { companionRate } = this.#options;
    if (companionRate === 0 || !this.#random.chance(companionRate)) return false;
    const others = this.#users.filter(({ account, session }) => {
      return session !== undefined && account === user.account;
    });
    if (others.length === 0) return false;
    this.#parts.counts.companions += 1;
    this.#enter(user, this.#random.pick(others).session as SessionId);
    return true;
  }

  /** Sometimes sends the cookie of a session that has ended, or that no node has held for long. */
  #comesBack(user: User, run: NodePort): boolean {
    if (!this.#random.chance(this.#options.oldCookieRate)) return false;
    this.#parts.counts.oldCookies += 1;
    const former = user.former.length > 0 && this.#random.chance(0.5);
    this.#enter(user, former ? this.#random.pick(user.former) : this.#oldSession(run));
    return true;
  }

  /** The id of a session that was over long ago. */
  #oldSession(run: NodePort): SessionId {
    const { idleMs, absoluteMs, modelRate, datedIdRate } = this.#options;
    const session = sessionIdFrom(this.#random);
    const bornAtMs = this.#random.chance(datedIdRate) ? meshMs(run) - OLD_MS : undefined;
    this.#parts.history.open(session, this.#random.chance(modelRate));
    this.#parts.ledger.open(session, timesOf(idleMs, absoluteMs), bornAtMs);
    return session;
  }

  #enter(user: User, session: SessionId): void {
    user.isLoggingIn = false;
    user.session = session;
    user.jar = new Jar(this.#options.versionCookiesMax);
  }

  #create(
    user: User,
    run: NodePort,
    { name, created }: { name: string; created: (session: SessionId) => void },
  ): void {
    const { ledger, history, accounts } = this.#parts;
    const { idleMs, absoluteMs, modelRate, areNeighbours, datedIdRate } = this.#options;
    const idFrom = this.#random.chance(HOSTILE_ID_RATE) ? hostileSessionId : sessionIdFrom;
    const drawn = idFrom(this.#random);
    const session = areNeighbours ? neighbourly(drawn) : drawn;
    history.open(session, this.#random.chance(modelRate));
    const bornAtMs = this.#random.chance(datedIdRate) ? meshMs(run) : undefined;
    const record = ledger.open(session, timesOf(idleMs, absoluteMs), bornAtMs);
    const login =
      user.account === undefined ? undefined : accounts.login(run, user.account, session);
    if (login?.isCutOff === true) record.isDestroyTried = true;
    const snapshot = run.input((replica) => replica.blank());
    Object.assign(snapshot.value, { user: name });
    const commit: Omit<LocalCommit, "operations"> = {
      birth: { idleMs, absoluteMs },
      ...(login && { fields: login.fields }),
    };
    const mutation = { traces: [{ kind: "touch" as const }], intents: NO_INTENTS };
    const change = { snapshot, read: [], view: undefined, mutation, commit };
    this.#actions.make(run, record, change, () => created(session));
  }

  #logout(user: User, { run, session }: Pick<Visit, "run" | "session">): void {
    this.#parts.counts.logouts += 1;
    this.#parts.requests.destroy(run, session, { regenerated: false });
    this.#leave(user, session);
  }

  #regenerate(user: User, { run, session, found }: Visit): void {
    this.#parts.counts.regenerations += 1;
    const name = String(found.value["user"] ?? "");
    this.#create(user, run, {
      name,
      created: (fresh) => {
        if (user.session === session) this.#enter(user, fresh);
      },
    });
    this.#parts.requests.destroy(run, session, { regenerated: true });
  }

  /** Logs a person out everywhere. */
  #revoke(user: User, run: NodePort): void {
    const { account } = user;
    if (account === undefined) return;
    this.#parts.counts.revokes += 1;
    this.#parts.accounts.revoke(run, account);
  }

  #leave(user: User, session: SessionId): void {
    if (user.session !== session) return;
    user.session = undefined;
    user.former.push(session);
  }
}
