/**
 * @session-mesh/sim: real replicas under virtual time, on a network, machines and clocks that fail.
 *
 * A run is a function of its seed. {@link runSeed} draws a cluster and its faults and checks the
 * promises, and {@link scenario} plays a script. {@link UserView} sees only
 * requests, responses and faults, so it also judges real processes.
 */
export {
  type ComparedNode,
  type ComparedReplica,
  type Comparison,
  difference,
} from "./checks/convergence.js";
export { Cluster, type ClusterOptions, isSafeEnd } from "./world/cluster.js";
export type { Dialect } from "./world/dialect.js";
export { Network, type NetworkOptions } from "./world/network.js";
export type { NodeRun } from "./world/node-run.js";
export type { Fault } from "./faults/fault.js";
export type { TraceEvent, Recorder } from "./trace/trace-event.js";
export type { Report, SeedResult } from "./trace/report.js";
export { type ColdStart, type Idle, MembershipScale } from "./membership-scale.js";
export type { Spread } from "./news.js";
export { type Override, overridden } from "./override.js";
export {
  marksIn,
  marksInBytes,
  nextCommit,
  type NextFields,
  nextFieldsIn,
} from "./next/next-writes.js";
export { ExclusiveCommands, type RaceResult } from "./checks/exclusivity.js";
export { Scenario, scenario } from "./scenario.js";
export type { ScenarioOptions } from "./scenario-options.js";
export { sessionIdOf } from "./users/session-id.js";
export { Visitor } from "./users/visitor.js";
export { type Failure, SimulationFailure, Simulator } from "./world/simulator.js";
export {
  type AppRequest,
  type AppResponse,
  type IntegrationPromises,
  UserView,
} from "./checks/user-view.js";
export { type Circumstance, CIRCUMSTANCES } from "./checks/circumstances.js";
export { addEvidence, FAULT_KINDS, noEvidence, type Subject } from "./trace/evidence.js";
export { type Excuse, EXCUSES, Excuses } from "./checks/excuses.js";
export { FaultSchedule, SETTLED_MS } from "./model/fault-schedule.js";
export { FAULTS, Nemesis, type NemesisOptions } from "./faults/nemesis.js";
export { CODES, NEXT_MESSAGE, nextVersion, type NextVersionOptions } from "./next/next-version.js";
export { runSeed, runSeedUntil, type StoppedRun } from "./run-seed.js";
export { CONVERGENCE_MS_MAX, type RunOptions } from "./swarm.js";
export { type DayReport, playYear, type YearOptions, type YearReport } from "./year/year.js";
export { drawOptions, type SwarmOptions } from "./swarm-draw.js";
