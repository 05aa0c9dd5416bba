/** The worker's entry point: forwards messages between the page and the desk. */
import { Desk } from "./desk.js";
import type { Ask } from "./talk.js";

const desk = new Desk(
  (answer) => postMessage(answer),
  () => performance.now(),
);
addEventListener("message", ({ data }: MessageEvent<Ask>) => desk.hear(data));
