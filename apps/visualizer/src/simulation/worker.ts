/** The worker's entry point: forwards messages between the page and the host. */
import { SimulationHost } from "./simulation-host.js";
import type { Ask } from "./messages.js";

const host = new SimulationHost(
  (answer) => postMessage(answer),
  () => performance.now(),
);
addEventListener("message", ({ data }: MessageEvent<Ask>) => host.receive(data));
