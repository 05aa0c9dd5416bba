/**
 * What most tests share. Sidecars, Redis clients and bundles are imported from their own modules, so
 * that other tests do not load them. Only apps, cleanup, nodes and linked-sidecars need Vitest.
 */
export * from "@session-mesh/rig";
export { type Answer, Browser, type TestCluster } from "session-mesh/testing";
export { CuttableNetwork } from "../../packages/session-mesh/src/testing/cuttable-network.js";
export * from "./nodes/apps.js";
export * from "./cleanup.js";
export * from "./nodes/gate.js";
export * from "./nodes/links.js";
export * from "./nodes/nodes.js";
export * from "./nodes/sessions.js";
