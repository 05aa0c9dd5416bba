/**
 * What all tests share. A program that runs without Vitest imports from children, gate, links, ports,
 * sessions, tcp-link and until directly.
 */
export { type Answer, Browser, type TestCluster } from "session-mesh/testing";
export { CuttableNetwork } from "../../packages/session-mesh/src/testing/cuttable-network.js";
export * from "./apps.js";
export * from "./children.js";
export * from "./cleanup.js";
export * from "./gate.js";
export * from "./links.js";
export * from "./nodes.js";
export * from "./ports.js";
export * from "./sessions.js";
export * from "./tcp-link.js";
export * from "./until.js";
