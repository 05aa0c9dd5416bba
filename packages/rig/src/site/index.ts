/** The Tomcat site of the demo, which the benchmarks use too. */
export * from "./apache.js";
export * from "./haproxy.js";
export * from "./machines.js";
export * from "./session-managers.js";
export * from "./site.js";
export * from "./webapps.js";
