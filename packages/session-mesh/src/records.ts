/**
 * session-mesh/records: the building blocks for servers that offer sessions to other languages,
 * such as the sidecar's Redis port. Applications import `session-mesh` instead.
 *
 * Every export here is public for good. What only the sidecar needs belongs in internal.ts.
 */
export {
  beyond,
  type Birth,
  type CommitResult,
  compareEntries,
  EXACT_END,
  type Content,
  fieldKey,
  type FreshnessOutcome,
  joinVectors,
  type LocalCommit,
  type LocalDestroy,
  type LookResult,
  type Opened,
  type Operation,
  PARTITION_COUNT,
  type ReadDepth,
  type Reader,
  type SessionLookup,
  type SessionState,
  sizeOfView,
  toReadResult,
  type View,
  type WantedAcks,
} from "@session-mesh/core";
export { type ErrorId, errorMessage, type ErrorValues } from "./messages/errors.js";
export { hostPort, parseAddress } from "./values/addresses.js";
export { KeyedHash } from "./sessions/keyed-hash.js";
export { logLine } from "./messages/log-lines.js";
export { packagedPage } from "./observe/page-files.js";
export { processMemory } from "./runtime/process-memory.js";
export { VERSION } from "./runtime/version.js";
export { beginLine, type Finding, finding } from "./messages/finding.js";
export { type Machine, parseMachines } from "./health/machines.js";
export { RecentMap } from "./sessions/recent-map.js";
export { type SessionRecords, shownSince } from "./sessions/session-records.js";
export { falseSecrets, isComment } from "./settings/false-secrets.js";
export { bare } from "./settings/variables.js";
export { limitProblem, optionProblem } from "./settings/options.js";
export { candidatesOf } from "./values/own-address.js";
export { quantityOf, withoutUnit } from "./values/units.js";
export { checkPaths, type PathCheck } from "./command/path-check.js";
export { SECRETS_MAX } from "./transports/handshake.js";
export {
  type IssuedCookies as IssuedTokens,
  isVersionCookieName as isTokenName,
  type Shown,
  type VersionCookie as TokenCookie,
  ProcessCookieSlots as TokenSlots,
  SignedVersionCookies as VersionTokens,
} from "./request/version-cookies.js";
