// Loaded before a node: does the harm that a test asks for, in TROUBLES and then on standard input.
// Each line is JSON with some of { clockAheadMs, blockedPorts, disk, isStarved, isOutOfFiles, isDnsDown }.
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
    process.stdout.write(`trouble ${number} is set\n`);
  });
  process.stdin.unref();
}
