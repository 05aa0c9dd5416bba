/**
 * session-mesh/internal: what the sidecar uses of the library. The published package does not have
 * this subpath, so an export that is added here makes no promise to applications.
 */
export * from "./records.js";
export { ALIASES_MAX, fieldsOfLogin, type Login, loginIn } from "@session-mesh/core";
export { unconfirmedMembers } from "./node/control-handler.js";
export { defaultReadinessDelayMs } from "./deploy/drain-on-signal.js";
export { cgroupMemoryBytes } from "./runtime/cgroup-memory.js";
export { defaultLimitsFor, processMemory } from "./runtime/process-memory.js";
export type { Users } from "./sessions/users.js";
export { END_IDLE, KEY_NAME, renewalSlackMs, withoutSecrets } from "@session-mesh/core";
export {
  APPLICATION_STATES,
  Applications,
  type AttributeCount,
} from "./health/tomcat/applications.js";
export type { TomcatFacts, TomcatKeys } from "./health/tomcat/tomcat-facts.js";
export { retiredAddresses } from "./health/machines.js";
export { areCompatible, incompatibleWith } from "./health/tomcat/tomcat-keys.js";
export {
  type ApplicationRow,
  applicationRows,
  NAMESAKE_HINT,
  placeOf,
  placesOf,
} from "./health/tomcat/application-view.js";
export { size } from "./messages/amounts.js";
export type { ClusterReport } from "./health/cluster-view.js";
export { findLocalNodes } from "./command/node-client.js";
export { askCluster } from "./command/status.js";
export { createMeshAfter, type Original } from "./node/create-mesh.js";
export { mendVariables } from "./settings/env-files.js";
export { decodeText, hasUtf16Mark } from "./settings/saved-text.js";
export { secondsOf } from "./command/line/flags.js";
export { booleanOf, variableOf, Variables } from "./settings/variables.js";
export { VERSION } from "./runtime/version.js";
