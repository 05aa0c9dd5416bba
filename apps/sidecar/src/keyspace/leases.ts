/**
 * Leases let an app server use its cached copy of a session without asking the sidecar.
 *
 * The server keeps a connection for MESH.WATCH. When a leased session changes, the sidecar writes to
 * that connection at once, before the change is acknowledged to any peer or client. The server looks at
 * the connection each time it uses a lease, so it never misses a change that a user can know of.
 *
 * Only the first change after a MESH.WATCH is signalled, so the signal never queues behind others. The
 * server then trusts no lease until the next MESH.WATCH has told it which ones ended.
 */
import type { Mesh, Millis, SessionId } from "session-mesh";

/** Bounds how long a server goes on without noticing that its sidecar hangs. */
const LEASE_MS_MAX: Millis = 1_000;

/** The most leased sessions, and the most ended leases that a watcher may leave unfetched. */
const LEASES_MAX = 16_384;

/** A server's request for a lease. It numbers its leases itself. */
export interface LeaseRequest {
  /** The server's port of its MESH.WATCH connection. */
  readonly port: number;
  readonly number: number;
  /** The lease on this session that the server has given up, or 0. */
  readonly previous: number;
}

interface Watcher {
  readonly clientId: number;
  /** Undefined from a signal until the next MESH.WATCH. */
  signal: (() => void) | undefined;
  readonly ended: number[];
}

interface Lease {
  readonly watcher: Watcher;
  readonly number: number;
  /** In `performance.now()`; 0 once it has ended. */
  untilMs: Millis;
}

export class Leases {
  readonly #watchers = new Map<number, Watcher>();
  readonly #leases = new Map<SessionId, Lease>();
  readonly #durationMsMax: Millis;
  #sweptAtMs: Millis = 0;

  constructor({ records, limits }: Mesh) {
    // A stalled sidecar cannot signal, so its leases must end before peers stop waiting for it (P3).
    this.#durationMsMax = Math.min(LEASE_MS_MAX, limits.suspectFloorMs / 2);
    records.changes.listen((session) => {
      if (this.#leases.size === 0) return;
      if (session !== undefined) return end(this.#leases.get(session));
      // The members have changed. A new one may lack sessions, so responses need version cookies
      // again (P5).
      for (const lease of this.#leases.values()) end(lease);
      this.#leases.clear();
    });
  }

  /** Returns the leases that ended since the last call. Undefined if the port is another client's. */
  watch(clientId: number, port: number, signal: () => void): number[] | undefined {
    const watcher = this.#watchers.get(port) ?? { clientId, signal, ended: [] };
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
  release(session: SessionId, { port, previous }: LeaseRequest): void {
    const lease = this.#leases.get(session);
    if (lease?.number === previous && lease.watcher === this.#watchers.get(port)) lease.untilMs = 0;
  }

  /** Leases sessions for at most `wantedMs`. Returns for how long; 0 if it is refused. */
  grant(sessions: readonly SessionId[], { port, number }: LeaseRequest, wantedMs: Millis): Millis {
    const watcher = this.#watchers.get(port);
    const durationMs = Math.floor(Math.min(wantedMs, this.#durationMsMax));
    if (!watcher || watcher.ended.length >= LEASES_MAX || durationMs <= 0) return 0;
    const nowMs = performance.now();
    this.#sweep(nowMs);
    const isTaken = sessions.some((session) => (this.#leases.get(session)?.untilMs ?? 0) > nowMs);
    if (isTaken || this.#leases.size >= LEASES_MAX) return 0;
    const lease = { watcher, number, untilMs: nowMs + durationMs };
    for (const session of sessions) this.#leases.set(session, lease);
    return durationMs;
  }

  #sweep(nowMs: Millis): void {
    if (nowMs < this.#sweptAtMs + LEASE_MS_MAX) return;
    this.#sweptAtMs = nowMs;
    for (const [session, { untilMs }] of this.#leases) {
      if (untilMs <= nowMs) this.#leases.delete(session);
    }
  }
}

function end(lease: Lease | undefined): void {
  if (!lease || lease.untilMs <= performance.now()) return;
  lease.untilMs = 0;
  lease.watcher.ended.push(lease.number);
  notify(lease.watcher);
}

function notify(watcher: Watcher): void {
  watcher.signal?.();
  watcher.signal = undefined;
}
