/** The worker's entry point: forwards messages between the page and the desk. */
import { Desk } from "./simulation-host.js";
import type { Ask } from "./messages.js";

const desk = new Desk(
  (answer) => postMessage(answer),
  () => performance.now(),
);
addEventListener("message", ({ data }: MessageEvent<Ask>) => desk.hear(data));
