/**
 * Leases let an app server use its cached copy of a session without asking the sidecar.
 *
 * The server keeps a connection for MESH.WATCH. When a leased session changes, the sidecar writes to
 * that connection at once, before the change is acknowledged to any peer or client. The server looks at
 * the connection each time it uses a lease, so it never misses a change that a user can know of.
 *
 * Only the first change after a MESH.WATCH is signalled, so the signal never queues behind others. The
 * server then trusts no lease until the next MESH.WATCH has told it which ones ended.
 *
 * A stalled sidecar cannot signal. So the server trusts its connection only for `trustMs` after it
 * asked for a lease that was granted, and a sidecar that may have missed changes grants none.
 */
import type { Mesh, Millis, SessionId } from "session-mesh";
import { renewalSlackMs } from "session-mesh/internal";
import type { Copy } from "./expiry.js";
import type { KeySession } from "./key-session.js";

/** Bounds how long a server goes on without noticing that its sidecar hangs. */
const TRUST_MS_MAX: Millis = 1_000;

/** Frees the lease of a session that is no longer used, however long its idle time is. */
const LEASE_MS_MAX: Millis = 300_000;

/** The most leases of all servers, including ended ones that a server has not fetched. */
const LEASES_MAX = 65_536;

const SWEEP_MS: Millis = 10_000;

/** A server's request for a lease. It numbers its leases itself. */
export interface LeaseRequest {
  /** The app server's local port, which identifies its MESH.WATCH connection. */
  readonly port: number;
  readonly number: number;
  /** The lease on this session that the server has given up, or 0. */
  readonly previous: number;
}

interface Watcher {
  readonly clientId: number;
  /** Notifies the app server. Undefined after one notification, until the next MESH.WATCH. */
  signal: (() => void) | undefined;
  readonly leases: Map<SessionId, Lease>;
  readonly ended: number[];
}

interface Lease {
  readonly number: number;
  readonly session: SessionId;
  readonly version: string;
  /** The lease relies on the session living until then, in the cluster's time. */
  endMs: Millis;
  /** In `performance.now()`; 0 once it has ended. */
  untilMs: Millis;
}

export class Leases {
  /**
   * How long an app server may trust a silent sidecar: at most half of the time after which peers
   * confirm a logout without this sidecar (P3).
   */
  readonly trustMs: Millis;
  readonly #records: Mesh["records"];
  readonly #watchers = new Map<number, Watcher>();
  #sweptAtMs: Millis = 0;

  constructor({ records, limits }: Mesh) {
    const awaitedMs = Math.min(limits.ackDeadlineMs, limits.suspectFloorMs);
    this.trustMs = Math.min(TRUST_MS_MAX, Math.floor(awaitedMs / 2));
    this.#records = records;
    records.changes.listen((session) => {
      for (const watcher of this.#watchers.values()) this.#onChange(watcher, session);
    });
  }

  #onChange(watcher: Watcher, session: SessionId | undefined): void {
    if (session === undefined) {
      // The members have changed. A new one may lack sessions, so responses need version cookies
      // again (P5).
      for (const lease of watcher.leases.values()) end(watcher, lease);
      return watcher.leases.clear();
    }
    const lease = watcher.leases.get(session);
    if (isRunning(lease) && !this.#isOnlyRenewed(lease, session)) end(watcher, lease);
  }

  #isOnlyRenewed(lease: Lease, session: SessionId): boolean {
    const copy = this.#records.get(session, "envelope");
    if (session !== lease.session || copy.status !== "held") return false;
    return copy.contentVersion === lease.version && endOf(copy) >= lease.endMs;
  }

  /** Returns the leases that ended since the last call. Undefined if the port is another client's. */
  watch(clientId: number, port: number, signal: () => void): number[] | undefined {
    const watcher = this.#watchers.get(port) ?? { clientId, signal, leases: new Map(), ended: [] };
    if (watcher.clientId !== clientId) return undefined;
    this.#watchers.set(port, watcher);
    watcher.signal = signal;
    return watcher.ended.splice(0);
  }

  /** Forgets a connection that is closing. */
  unwatch(clientId: number): void {
    for (const [port, watcher] of this.#watchers) {
      if (watcher.clientId !== clientId) continue;
      notify(watcher);
      this.#watchers.delete(port);
    }
  }

  /** Ends the caller's previous lease without a signal, before it changes the session itself. */
  endPrevious(session: SessionId, { port, previous }: LeaseRequest): void {
    const lease = this.#watchers.get(port)?.leases.get(session);
    if (lease?.number === previous) lease.untilMs = 0;
  }

  /** Leases a live session. Returns for how long; 0 if it is refused. */
  grant(key: KeySession, { port, number }: LeaseRequest): Millis {
    const watcher = this.#watchers.get(port);
    const { copy, session, validity } = key;
    if (!watcher || !copy || !validity) return 0;
    const durationMs = this.#durationMs(key);
    if (durationMs === 0 || !this.#hasSpace(watcher, session)) return 0;
    const untilMs = performance.now() + durationMs;
    const lease = { number, session, version: copy.contentVersion, endMs: endOf(copy), untilMs };
    for (const each of new Set(validity.sessions)) {
      end(watcher, watcher.leases.get(each));
      watcher.leases.set(each, lease);
    }
    return durationMs;
  }

  /** Extends a lease whose session was renewed. Returns how long it lasts; 0 if it is not extended. */
  extend(key: KeySession, { port, number }: Omit<LeaseRequest, "previous">): Millis {
    const watcher = this.#watchers.get(port);
    const lease = watcher?.leases.get(key.session);
    if (!watcher || !key.copy || !isRunning(lease) || lease.number !== number) return 0;
    const durationMs = this.#durationMs(key);
    lease.endMs = endOf(key.copy);
    lease.untilMs = Math.max(lease.untilMs, performance.now() + durationMs);
    return durationMs;
  }

  /** A lease lasts until a use would have to renew the session at once (P4). */
  #durationMs({ copy, validity, nowMs }: KeySession): Millis {
    if (!copy || !validity) return 0;
    const renewalDueMs = endOf(copy) - copy.idleMs + renewalSlackMs(copy.idleMs);
    const untilMs = Math.min(validity.untilMs, renewalDueMs);
    return Math.max(0, Math.floor(Math.min(untilMs - nowMs, LEASE_MS_MAX)));
  }

  #hasSpace(watcher: Watcher, session: SessionId): boolean {
    this.#sweep();
    if (watcher.leases.has(session)) return watcher.ended.length < LEASES_MAX;
    let count = 0;
    for (const { leases, ended } of this.#watchers.values()) count += leases.size + ended.length;
    return count < LEASES_MAX;
  }

  #sweep(): void {
    const nowMs = performance.now();
    if (nowMs < this.#sweptAtMs + SWEEP_MS) return;
    this.#sweptAtMs = nowMs;
    for (const { leases } of this.#watchers.values()) {
      for (const [session, { untilMs }] of leases) if (untilMs <= nowMs) leases.delete(session);
    }
  }
}

function endOf({ exactEndMs, expiresAtMs }: Copy): Millis {
  return exactEndMs === undefined ? Infinity : Math.min(exactEndMs, expiresAtMs);
}

function isRunning(lease: Lease | undefined): lease is Lease {
  return lease !== undefined && lease.untilMs > performance.now();
}

function end(watcher: Watcher, lease: Lease | undefined): void {
  if (!isRunning(lease)) return;
  lease.untilMs = 0;
  watcher.ended.push(lease.number);
  notify(watcher);
}

function notify(watcher: Watcher): void {
  watcher.signal?.();
  watcher.signal = undefined;
}
