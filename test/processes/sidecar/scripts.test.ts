/** Lua scripts: their replies beside Redis, their isolation, and their bounds. */
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { Interpreter } from "../../../packages/sidecar/src/protocols/lua/interpreter.js";
import {
  parseScript,
  type Script,
} from "../../../packages/sidecar/src/protocols/lua/script-cache.js";
import { OK, type Reply } from "../../../packages/sidecar/src/protocols/reply.js";
import { startRedis } from "../../kit/sidecars/redis.js";
import {
  type TestListener,
  openListener,
  openLinkedListeners,
} from "../../kit/sidecars/redis-listener.js";
import { until } from "../../kit/index.js";
import { type Address, connectTo } from "../../kit/sidecars/resp-connection.js";
import { encodeCommand, encodeFrame } from "../../kit/sidecars/resp-frame.js";
import { retryIfBusy } from "../../kit/runner/retry.js";

const redis = await startRedis();
afterAll(() => redis?.stop());

function closedAfterTest<Listeners extends TestListener[]>(...listeners: Listeners): Listeners {
  onTestFinished(async () => {
    for (const listener of listeners) await listener.close();
    expect(listeners.flatMap(({ failures }) => failures)).toEqual([]);
  });
  return listeners;
}

/** One script for each line. An indented line continues the one before it. */
const SCRIPTS = String.raw`
return {1.9, -1.9, true, false, 'a\0\255', {ok='x'}, {err='E y'}, nil, 3}
return {KEYS, ARGV, #ARGV}
return {redis.call('echo', 1e15), redis.call('echo', 2^53), redis.call('echo', 0.1)}
return string.format('%d|%5d|%s|%%|%-15i|%.2f', 1766731200123, 7, 'x', -2^40 - 0.5, 1.005)
return {redis.call('set', KEYS[1], 1), redis.call('get', 'none'), redis.call('incr', KEYS[1])}
redis.call('hset', 'h', 'a', 1) return {redis.call('hgetall', 'h'), redis.call('hmget', 'h', 'x', 'a')}
redis.setresp(3) return {redis.call('hgetall', 'h').map.a, redis.call('get', 'none') == nil, false}
return {{double=1.5}, {map={a=1}}, {set={a=true}}}
local a = 1⏎⏎redis.call('incr', 'h')⏎return a
local call = redis.call⏎call('incr', 'h')
local a = 1⏎return redis.call('incr', 'h')
return redis.pcall('incr', 'h')
return {pcall(redis.call, 'incr', 'h')}
return redis.call('nonsense')
return redis.call('get')
return redis.call()
return redis.call('get', {})
return redis.call('multi')
return redis.call('eval', 'return 1', 0)
local a = 1⏎error('boom')
error({err='MINE boom'})
return {redis.error_reply('MY_CODE boom'), redis.error_reply('boom'), redis.error_reply('-a b')}
return setmetatable({1}, {__index = function() return redis.call('del', KEYS[1]) end})
return redis.status_reply('a b')
return nothing
something = 1
redis.call = nil
return {}⏎.x
return 1 end, function()
return cjson.encode(cjson.decode('{"a":[1,2.5,null,"\\u00e4"]}'))
return {cmsgpack.unpack(cmsgpack.pack(2^40, 'x')), struct.pack('>I2', 258), bit.bxor(5, 1)}
return {redis.sha1hex('a'), redis.replicate_commands(), redis.LOG_WARNING, 10 / 2 .. ''}
return {cjson.decode('[1,null,2]'), cjson.decode('{"a":null}').a, type, {ok = 5}, 3}
redis.setresp(3) return {cjson.null, false, {map = {a = cjson.null}}}
return {('%d'):format(1700000000000), loadstring("return string.format('%u', 2^40)")()}
local all = {} for _, n in ipairs{0, 7, -1, 2^31, -2^31 - 1, 1700000000123.9, -2^53, 2^63,
  '5000000000'} do for spec in ('d i u x X o #x #o +d 020d -20x 22.18u .0d s g'):gmatch('%S+') do
  all[#all + 1] = ('%' .. spec .. '|'):format(n) end end return all
local all = {} for _, text in ipairs{'18bcfe56800', ' 0xFFFFFFFFFF ', '-1',
  'ffffffffffffffffff', '1700000000123', 'z', ''} do for _, base in ipairs{8, 10, 16, 36} do
  all[#all + 1] = ('%.17g'):format(tonumber(text, base) or 0.5) end end return all
local all = {} for _, n in ipairs{5, -5, 2^31, 1700000000123, -1700000000123, 2^63} do for
  layout in ('>I8 <i8 >i6 I5 l L T >I4 i2 B >I12 !8xl'):gmatch('%S+') do local bytes =
  struct.pack('s' .. layout .. 'd', 'ab', n, 1) all[#all + 1] = {bytes, struct.size(layout), ('%s
  %.17g %g %d'):format(struct.unpack('s' .. layout .. 'd', bytes))} end end return all
return {struct.unpack('>I8c0I8', struct.pack('>I8c0I8', 2, 'ab', 2^40))}
return {cmsgpack.unpack(cmsgpack.pack(-2^40, 2^32 - 1)), cjson.encode{2^40},
  redis.call('incrby', 'wide', 2^40)}
math.randomseed(1700000000001) local a = math.random() math.randomseed(1700000000002) return a
  ~= math.random()
local a = 1⏎local text = string.format('%d', 'x')
local a = 1⏎local text = struct.unpack('>I8', 'x')
local a = 1⏎local n = tonumber('1', 99)
local names = {} for i = 1, 7999 do names[i] = i end return redis.call('exists', unpack(names))
return #cjson.encode(cjson.decode(('['):rep(1000) .. (']'):rep(1000)))
return cjson.decode(('['):rep(1001))
local t = {} t[1] = t local text = cjson.encode(t)
local function f() string.gsub('a', 'a', f) end return {pcall(f)}
redis = 1
string.format = nil
redis.call('select', 3) return redis.call('exists', KEYS[1])
return redis.call('exists', KEYS[1])
#!lua flags=no-writes⏎return redis.call('del', KEYS[1])`
  .trim()
  .replaceAll("\n  ", " ")
  .split("\n")
  .map((script) => script.replaceAll("⏎", "\n"));

describe.skipIf(!redis)(`beside Redis${redis ? "" : ", skipped: needs redis-server"}`, () => {
  test.each(["2", "3"])("scripts get the same replies in RESP%s", async (protocol) => {
    const [listener] = closedAfterTest(await openListener());
    const replies = async (address: Address): Promise<string[][]> => {
      const client = await connectTo(address);
      await client.call("HELLO", protocol);
      await client.call("FLUSHALL");
      const commands = SCRIPTS.map((script) => encodeCommand(["EVAL", script, "1", "k", "", "v"]));
      const frames = await client.send(Buffer.concat(commands), commands.length);
      return frames.map((frame, at) => [SCRIPTS[at] as string, encodeFrame(frame).toString()]);
    };
    const port = Number(new URL(redis?.url as string).port);
    expect(await replies(listener)).toEqual(await replies({ port }));
  });
});

test("the other machine has a script's writes when it answers, undeclared keys included", async () => {
  const [a, b] = closedAfterTest(...(await openLinkedListeners()));
  const [here, there] = [await connectTo(a), await connectTo(b)];
  await there.call("SET", "from", "5");
  const script = "return redis.call('incrby', ARGV[1], redis.call('getdel', 'from'))";
  expect(await here.call("EVAL", script, "0", "to")).toBe(5);
  expect(await there.call("MGET", "from", "to")).toEqual([null, "5"]);
});

test("concurrent scripts and transactions lose no update, in whichever order they take keys", async () => {
  const [listener] = closedAfterTest(await openListener());
  const script = `for _, key in ipairs(ARGV) do
    local count = redis.call('get', key) or 0
    for i = 1, 3e5 do end
    redis.call('set', key, count + 1)
  end`;
  const rounds = [
    [["EVAL", script, "1", "x", "x", "y"]],
    [["EVAL", script, "1", "y", "y", "x"]],
    [["MULTI"], ["INCR", "y"], ["EVAL", script, "0", "x"], ["EXEC"]],
    [
      ["INCR", "x"],
      ["INCR", "y"],
    ],
  ];
  await Promise.all(
    rounds.map(async (round) => {
      const client = await connectTo(listener);
      for (let i = 0; i < 10; i++) for (const command of round) await client.call(...command);
    }),
  );
  expect(await (await connectTo(listener)).call("MGET", "x", "y")).toEqual(["40", "40"]);
});

test.each([
  "while true do pcall(function() while true do end end) end",
  "return string.find(string.rep('a', 300), '.-.-.-.-.-.-.-b')",
])(
  "stops %s at the deadline, and runs the next script",
  retryIfBusy("the next script has one second"),
  async (script) => {
    const [listener] = closedAfterTest(await openListener({ scriptDeadlineMs: 1_000 }));
    const client = await connectTo(listener);
    await expect(client.call("EVAL", script, "0")).rejects.toThrow("scriptDeadlineMs");
    expect(await client.call("EVAL", "return 1", "0")).toBe(1);
  },
);

test(
  "stops a script that never ends its commands, and runs the next script",
  retryIfBusy("the next script has 400 ms"),
  async () => {
    const [listener] = closedAfterTest(await openListener({ scriptDeadlineMs: 400 }));
    const client = await connectTo(listener);
    const stopped = client.call("EVAL", "while true do redis.call('ping') end", "0");
    await expect(stopped).rejects.toThrow("scriptDeadlineMs");
    expect(await client.call("EVAL", "return 1", "0")).toBe(1);
  },
);

test("does not count the time for which a command waits against the deadline", () => {
  const interpreter = new Interpreter(2_000);
  onTestFinished(() => interpreter.close());
  const script = parseScript(Buffer.from("redis.call('ping') return redis.call('ping')")) as Script;
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now");
  const runWithCommandsOf = (commandMs: number): Reply => {
    let lateMs = 0;
    clock.mockImplementation(() => now() + lateMs);
    const steps = interpreter.run(script, { keys: [], args: [] }, function* () {
      lateMs += commandMs;
      yield;
      return OK;
    });
    for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
  };
  expect(runWithCommandsOf(5_000)).toEqual(OK);
  expect(runWithCommandsOf(25_000)).toMatchObject({ text: expect.stringContaining("12 times") });
});

test("a script sees nothing of those before it, and draws other random numbers", async () => {
  const [listener] = closedAfterTest(await openListener({ scriptDeadlineMs: 12_000 }));
  const client = await connectTo(listener);
  const innocent = `return {cjson.encode{1 / 3}, redis.sha1hex(''), gcinfo(), tostring({}), 10^2}`;
  const expected = await client.call("EVAL", innocent, "0");
  for (const script of [
    "cjson.encode_number_precision(2) cjson.encode_max_depth(1)",
    "rawset(redis, 'sha1hex', type)",
    "collectgarbage('stop') for i = 1, 1e5 do local t = {} end",
    "local t = {} t[1] = t cjson.encode_max_depth(1e9) cjson.encode(t)",
    "cjson.decode_max_depth(1e9) cjson.decode(('['):rep(1e6))",
    "cmsgpack.unpack(('\\145'):rep(1e6))",
    "return bit.tohex(65535, -2147483648)",
    ...[400, 510, 520, 999].map((n) => `cjson.decode(('['):rep(${n}) .. (']'):rep(${n}))`),
  ]) {
    await client.call("EVAL", script, "0").catch((error: Error) => {
      expect(error.message, script).not.toContain("scriptDeadlineMs");
    });
    expect(await client.call("EVAL", innocent, "0"), script).toEqual(expected);
  }
  const draw = () => client.call("EVAL", "return {math.random(1e9), math.random(1e9)}", "0");
  expect(await draw()).not.toEqual(await draw());
});

test("refuses scripts that need too much memory or reach outside, and runs the next", async () => {
  const [listener] = closedAfterTest(await openListener({ scriptDeadlineMs: 12_000 }));
  const client = await connectTo(listener);
  for (const [script, reason] of [
    ["local s = 'x' while true do s = s .. s end", "64 MiB"],
    ["local function f() string.gsub('a', 'a', f) end f()", "stack overflow"],
    ["return ('a'):rep(1e6):find(('a?'):rep(1e6))", "nests too deeply"],
    [
      "redis.call('setrange', 'k', 1e6, 'x') local t = {} for i = 1, 300 do t[i] = 'k' end " +
        "return #redis.call('mget', unpack(t))",
      "read fewer keys",
    ],
    [
      "redis.call('hset', 'h', 'f', ('x'):rep(1e6)) return redis.call('hrandfield', 'h', -300, 'withvalues')",
      "bytes at once",
    ],
    [
      "local name = ('k'):rep(65000) for i = 1, 2000 do redis.call('exists', i .. name) end",
      "use fewer keys",
    ],
    ["local t = {} t[1] = t return t", "128 levels"],
    ["local t = {} for i = 1, 40 do t = {t, t} end return t", "262144 values"],
    ["return loadstring(string.dump(function() end))()", "attempt to call a nil value"],
    ["getmetatable('').__index = nil", "readonly table"],
    ["return redis.call('mesh.idkey')", "not allowed"],
    ...["os", "io", "require", "dofile", "loadfile", "debug", "package", "getfenv"].map((name) => [
      `return ${name}`,
      "nonexistent global",
    ]),
  ] as [string, string][]) {
    await expect(client.call("EVAL", script, "0"), script).rejects.toThrow(reason);
    expect(await client.call("EVAL", "return 1", "0")).toBe(1);
  }
});

test("serves clients while a script loops, and merges a peer's write to its key afterwards", async () => {
  const [a, b] = closedAfterTest(...(await openLinkedListeners()));
  const [looper, other, there] = [await connectTo(a), await connectTo(a), await connectTo(b)];
  const script = "redis.call('set', 'k', 1) while redis.call('get', 'k') == '1' do end";
  const stopped = looper.call("EVAL", script, "0").catch((error: Error) => error.message);
  await until("the script has written", async () => (await there.call("GET", "k")) === "1");
  const written = there.call("SET", "k", "2");
  const observer = await connectTo(b);
  await until("the peer has written", async () => (await observer.call("GET", "k")) === "2");
  expect(await other.call("SET", "other", "1")).toBe("OK");
  expect(await other.call("SCRIPT", "KILL")).toBe("OK");
  expect(await stopped).toContain("killed by user");
  expect(await written).toBe("OK");
  expect(await other.call("GET", "k")).toBe("2");
  await expect(other.call("SCRIPT", "KILL")).rejects.toThrow("NOTBUSY");
});

test("loads only scripts that compile, and drops the least recently used beyond its bound", async () => {
  const [listener] = closedAfterTest(await openListener());
  const client = await connectTo(listener);
  await expect(client.call("SCRIPT", "LOAD", "return (")).rejects.toThrow("Error compiling");
  const shas: string[] = [];
  for (let n = 0; n < 9; n++) {
    shas.push((await client.call("SCRIPT", "LOAD", `return ${n} --`.padEnd(4e6))) as string);
    expect(await client.call("EVALSHA", shas[0] as string, "0")).toBe(0);
  }
  expect(await client.call("SCRIPT", "EXISTS", ...shas.slice(0, 3))).toEqual([1, 0, 1]);
});
