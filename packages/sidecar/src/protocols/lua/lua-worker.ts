/** The interpreter's thread. All that a script can do beside computing is to send a command. */
import assert from "node:assert";
import { workerData } from "node:worker_threads";
import { Machine } from "./machine.js";
import { type Kind, Mailbox, MESSAGE_BYTES_MAX } from "./mailbox.js";

const mailbox = new Mailbox(workerData as SharedArrayBuffer);

/** Returns the node's next message. */
function report(kind: Kind, message: Buffer): Buffer {
  assert(message.length <= MESSAGE_BYTES_MAX, "it passes too much at once");
  mailbox.send(kind, message.copy(mailbox.space));
  return mailbox.awaitInput();
}

try {
  const machine = await Machine.start((args, protocol) => report(`call-resp${protocol}`, args));
  let input = report("ready", Buffer.alloc(0));
  for (;;) input = report("done", machine.run(input));
} catch (failure) {
  mailbox.send("crashed", mailbox.space.write(String((failure as Error).message)));
}
