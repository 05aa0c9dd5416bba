/**
 * session-mesh/browser: what a replica needs around it on a web page or in a worker.
 *
 * `createBrowserNode` puts the parts together. A `SystemRuntime`
 * runs the replica of `@session-mesh/core` on real time, and `Links` prove the
 * cluster's secret and seal frames over any transport, as a node in Node does at the other end. A page
 * lends its transport to the worker in which its replica runs.
 */
export { BrowserNode, type BrowserNodeOptions, createBrowserNode } from "./browser-node.js";
export { borrowTransport } from "./borrowed-transport.js";
export { lendTransport } from "./lent-transport.js";
export type { Port } from "./port-messages.js";
export { deriveNamingKeys, type NamingKeys } from "../transports/naming-keys.js";
export { browserCrypto } from "../transports/browser-crypto.js";
export { createCredentials, type Credentials } from "../transports/handshake.js";
export { Links, type LinksObserver, type Refusal } from "../transports/links.js";
export { type RuntimeOutputs, SystemRuntime } from "../runtime/system-runtime.js";
export type {
  Closing,
  Connection,
  ConnectionListener,
  Dial,
  Transport,
} from "../transports/transport.js";
