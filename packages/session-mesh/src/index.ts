/**
 * session-mesh: HTTP sessions shared by app servers, with no server to run.
 *
 * `createMesh` starts a node; `session-mesh/express` puts its sessions on `req.session`.
 */
export {
  type AckOutcome,
  atomic,
  type Bytes,
  DEFAULT_LIMITS,
  type DrainOutcome,
  type Event,
  type EventBody,
  type Law,
  type Limits,
  type MemberState,
  type MemberStatus,
  type Millis,
  type RefusalCode,
  type ReplicaHealth,
  type ReplicaStatus,
  type SessionId,
  type StorageBatch,
  type StoredRecord,
  type Unshared,
  UnsupportedValueError,
  type VersionVector,
} from "@session-mesh/core";
export type { CounterHandle } from "./sessions/counter-handle.js";
export { createMesh } from "./node/create-mesh.js";
export { meshFromEnv } from "./node/mesh-from-env.js";
export type { MeshOrPromise } from "./node/require-mesh.js";
export type { DiscoveryOptions } from "./transports/discovery.js";
export {
  type Door,
  type DrainOnSignalOptions,
  drainOnSignal,
} from "./lifecycle/drain-on-signal.js";
export { liveness, type ProbeHandler, readiness } from "./lifecycle/http-probes.js";
export type { CloseOptions, Mesh } from "./node/mesh.js";
export { MeshError, type MeshErrorCode } from "./messages/mesh-error.js";
export type { Problem, ProblemId } from "./messages/finding.js";
export type { ListenOptions, MeshOptions } from "./settings/options.js";
export type { Readiness } from "./health/readiness.js";
export type { AckResult, CommitOutcome } from "./sessions/acks.js";
export type { CommitOptions, DestroyOptions } from "./sessions/write-session.js";
export type { ExpiredSession, ExpiryListener } from "./sessions/expiry-listeners.js";
export type { WatchEvent, WatchListener } from "./sessions/session-watchers.js";
export type { LoadResult, OpenResult, SessionHandle } from "./sessions/session-handle.js";
export type {
  LoadOptions,
  RevokeOptions,
  RevokeResult,
  Sessions,
  Staleness,
  UserSession,
} from "./sessions/sessions.js";
export type { DialTls, ListenTls } from "./transports/tls-options.js";
export { createMemoryStorage } from "./storage/memory.js";
export type { OpenStorage, SessionStorage } from "./storage/session-storage.js";
export { createMemoryNetwork, type MemoryNetwork } from "./transports/memory.js";
export type {
  Closing,
  Connection,
  ConnectionListener,
  Dial,
  Transport,
} from "./transports/transport.js";
