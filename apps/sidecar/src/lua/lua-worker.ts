/**
 * The interpreter's thread: Lua 5.1 in WebAssembly, with 64 MiB of memory that cannot grow. All that
 * a script can do beside computing is to send a command to the node.
 */
import { workerData } from "node:worker_threads";
import { load, type LuaEngine, type ReplyValue } from "lua-redis-wasm";
import { bulk, type Protocol, type Reply } from "../reply.js";
import { Channel, type ChannelEnd, type Job, type Report } from "./channel.js";
import { bytesOf, replyOfResult, textOf, valueOfReply } from "./conversions.js";
import { COMPILE, PRELUDE } from "./prelude.js";

const channel = new Channel<Report, Job | Reply>(workerData as ChannelEnd);
const prelude = Buffer.from(PRELUDE);
let protocol: Protocol = 2;

function next(): Job | Reply {
  for (;;) {
    const message = channel.receive(Infinity);
    if (message) return message;
  }
}

function call(args: Buffer[]): ReplyValue {
  channel.send({ kind: "call", args: args.map(textOf) });
  return valueOfReply(next() as Reply, protocol);
}

async function createEngine(): Promise<LuaEngine> {
  const module = await load({
    profile: "redis-7.0",
    // A script can catch the error at this bound, so the node bounds its time instead.
    limits: { maxFuel: 2 ** 31 - 1 },
    redisProps: {
      REDIS_VERSION: { value: "7.0.0" },
      REDIS_VERSION_NUM: { value: 0x07_00_00 },
      REPL_NONE: { value: 0 },
      REPL_AOF: { value: 1 },
      REPL_SLAVE: { value: 2 },
      REPL_REPLICA: { value: 2 },
      REPL_ALL: { value: 3 },
      replicate_commands: { returns: true },
      set_repl: { returns: null },
    },
  });
  const onSetResp = (version: Protocol): void => void (protocol = version);
  return module.create({ redisCall: call, redisPcall: call, log: () => {}, onSetResp });
}

function run(engine: LuaEngine, { sha, body, input }: Job): Reply {
  const { keys = [], args = [] } = input ?? {};
  protocol = 2;
  const program = input ? prelude : COMPILE;
  const result = engine.evalWithArgs(program, keys.map(bytesOf), [...args, body].map(bytesOf));
  const reply = replyOfResult(result, sha);
  return input || reply.kind === "error" ? reply : bulk(sha);
}

try {
  const engine = await createEngine();
  channel.send({ kind: "ready" });
  for (;;) channel.send({ kind: "done", reply: run(engine, next() as Job) });
} catch (failure) {
  channel.send({ kind: "crashed", reason: (failure as Error).message });
}
