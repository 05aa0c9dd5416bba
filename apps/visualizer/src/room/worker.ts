/** The worker's shell: what the page asks goes to the desk of its room. */
import { RoomDesk } from "./room-host.js";
import type { Answer, Ask } from "./messages.js";

let desk: RoomDesk | undefined;
let isStarted: Promise<void> | undefined;
const say = (answer: Answer): void => postMessage(answer);

addEventListener("message", ({ data: ask }: MessageEvent<Ask>) => {
  if (ask.ask === "enter") {
    desk = new RoomDesk(ask, say);
    isStarted = desk.start();
  } else if (ask.ask === "met") desk?.met(ask.address);
  else if (ask.ask === "act") void isStarted?.then(() => desk?.act(ask.deed));
  else {
    const { number, session } = ask;
    void desk?.look(session).then((copies) => say({ answer: "look", number, copies }));
  }
});
