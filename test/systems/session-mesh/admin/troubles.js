// Loaded before a node: injects the faults that a test asks for, in TROUBLES and then on standard
// input. Each line is JSON with some fields of `Troubles` in troubled-cluster.ts.
import { Cipheriv } from "node:crypto";
import dns from "node:dns";
import { closeSync, openSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { isMainThread, Worker } from "node:worker_threads";

const troubles = { blockedPorts: [], ...JSON.parse(process.env.TROUBLES) };

const { now } = Date;
Date.now = () => now() + (troubles.clockAheadMs ?? 0);

// A firewall for outgoing connections, by port.
const dialled = new Map();
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const port = Number([args[0]].flat()[0].port);
  dialled.set(this, port);
  this.once("close", () => dialled.delete(this));
  if (troubles.blockedPorts.includes(port))
    process.nextTick(() => this.destroy(new Error("blocked")));
  return connect.apply(this, args);
};

// Every name is this machine, while DNS works.
dns.promises.lookup = async (name) => {
  if (!troubles.isDnsDown) return [{ address: "127.0.0.1", family: 4 }];
  throw Object.assign(new Error(`getaddrinfo EAI_AGAIN ${name}`), { code: "EAI_AGAIN" });
};
dns.lookup = (name, options, done = options) => {
  const answer = ([first]) => (options.all ? done(null, [first]) : done(null, first.address, 4));
  dns.promises.lookup.call(null, name).then(answer, (error) => {
    if (name === "127.0.0.1") answer([{ address: name, family: 4 }]);
    else done(error);
  });
};
syncBuiltinESMExports();

// The storage writes in a thread.
const heldWrites = [];
const { postMessage } = Worker.prototype;
Worker.prototype.postMessage = function (...args) {
  if (troubles.disk === "hung") heldWrites.push(() => postMessage.apply(this, args));
  else if (troubles.disk === "full")
    setImmediate(() => this.emit("message", { problem: "ENOSPC" }));
  else postMessage.apply(this, args);
};

// A frame can only be changed before it is encrypted.
const inNewerForm = troubles.isNewer && isMainThread ? await newerForm() : (frame) => frame;
const { update } = Cipheriv.prototype;
Cipheriv.prototype.update = function (frame) {
  const sent = Buffer.from(inNewerForm(frame));
  const at = troubles.damagedWord ? sent.indexOf(troubles.damagedWord) : -1;
  if (at !== -1) sent[at] ^= 1;
  return update.call(this, sent);
};

async function newerForm() {
  const { CODES } = await import("@session-mesh/sim");
  const { pack, unpack } = await import("msgpackr");
  const placesOfItems = { [CODES.push]: 3, [CODES.sync]: 2 };
  return (frame) => {
    // A message is a short array that begins with its code. The names of keys are encrypted too.
    const at = frame[0] >> 4 === 0x9 ? placesOfItems[frame[1]] : undefined;
    if (at === undefined) return frame;
    const message = unpack(frame);
    const items = message[at].map((item) => item.with(2, { envelope: item[2] }));
    return pack(message.with(at, items));
  };
}

function plantBug() {
  const { min } = Math;
  Error.stackTraceLimit = 50;
  Math.min = (...numbers) => {
    if (!/Replica\.fire/.test(new Error().stack)) return min(...numbers);
    Math.min = min;
    throw new Error("a planted bug");
  };
}

const files = [];
function useUpFiles() {
  try {
    for (;;) files.push(openSync("/dev/null"));
  } catch {
    // None is left.
  }
}

if (isMainThread) {
  setInterval(() => {
    if (troubles.isStarved) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    if (troubles.isOutOfFiles) useUpFiles();
  }, 50).unref();
  createInterface({ input: process.stdin }).on("line", (line) => {
    const { number } = Object.assign(troubles, JSON.parse(line));
    for (const [socket, port] of dialled)
      if (troubles.blockedPorts.includes(port)) socket.destroy();
    if (troubles.disk !== "hung") for (const write of heldWrites.splice(0)) write();
    if (!troubles.isOutOfFiles) for (const file of files.splice(0)) closeSync(file);
    if (troubles.hasBug) plantBug();
    process.stdout.write(`trouble ${number} is set\n`);
  });
  process.stdin.unref();
}
