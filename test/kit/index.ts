/**
 * What most tests share. Sidecars, Redis clients and bundles are imported from their own modules, so
 * that other tests do not load them. Only apps, cleanup, nodes and linked-sidecars need Vitest.
 */
export { type Answer, Browser, type TestCluster } from "session-mesh/testing";
export { CuttableNetwork } from "../../packages/session-mesh/src/testing/cuttable-network.js";
export * from "./nodes/apps.js";
export * from "./processes/children.js";
export * from "./cleanup.js";
export * from "./folders.js";
export * from "./nodes/gate.js";
export * from "./nodes/links.js";
export * from "./nodes/nodes.js";
export * from "./networks/ports.js";
export * from "./processes/program.js";
export * from "./nodes/sessions.js";
export * from "./networks/tcp-link.js";
export * from "./until.js";
