/** The worker's entry point: passes the page's requests to the room's host. */
import { RoomHost } from "./room-host.js";
import type { Answer, Ask } from "./messages.js";

let host: RoomHost | undefined;
let isStarted: Promise<void> | undefined;
const say = (answer: Answer): void => postMessage(answer);

addEventListener("message", ({ data: ask }: MessageEvent<Ask>) => {
  if (ask.ask === "enter") {
    host = new RoomHost(ask, say);
    isStarted = host.start();
  } else if (ask.ask === "met") host?.met(ask.address);
  else if (ask.ask === "act") void isStarted?.then(() => host?.act(ask.action));
  else {
    const { number, session } = ask;
    void host?.look(session).then((copies) => say({ answer: "look", number, copies }));
  }
});
