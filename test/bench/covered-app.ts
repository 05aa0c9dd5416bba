/** The Express app of the benchmarks under V8's precise coverage. Asked, it reports what has run since. */
import { Session } from "node:inspector/promises";

const inspector = new Session();
inspector.connect();
await inspector.post("Profiler.enable");
await inspector.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
process.on("message", async (message) => {
  if (message !== "coverage") return;
  process.send?.((await inspector.post("Profiler.takePreciseCoverage")).result);
});
await import("./page-app.js");
