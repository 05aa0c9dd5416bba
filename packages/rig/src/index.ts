/** What the demos, the benchmarks and the tests start their processes, networks and servers with. */
export * from "./folders.js";
export * from "./http/balancer.js";
export * from "./http/http-client.js";
export * from "./http/upstream.js";
export * from "./in-parallel.js";
export * from "./network/namespaces.js";
export * from "./network/network.js";
export * from "./network/port-block.js";
export * from "./network/ports.js";
export * from "./network/tcp-link.js";
export * from "./processes/children.js";
export * from "./processes/daemon.js";
export * from "./processes/program.js";
export * from "./processes/reaper.js";
export * from "./servers/catalina.js";
export * from "./servers/debian.js";
export * from "./until.js";
