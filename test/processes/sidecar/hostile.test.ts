/** P12: nothing that a client sends crashes the sidecar, or makes it grow without bound. */
import { afterEach, describe, expect, test, vi } from "vitest";
import { command } from "../../../packages/sidecar/src/protocols/resp/command.js";
import { bulk, OK } from "../../../packages/sidecar/src/protocols/reply.js";
import type { Connection } from "../../../packages/sidecar/src/protocols/resp/connection.js";
import { type TestListener, openListener } from "../../kit/sidecars/redis-listener.js";
import { retryIfBusy } from "../../kit/runner/retry.js";
import { frame, RawClient } from "../../kit/sidecars/raw-client.js";

const MEBIBYTE = 1024 * 1024;

let listener: TestListener;
let clients: RawClient[] = [];

afterEach(async () => {
  for (const client of clients) client.close();
  clients = [];
  await listener.close();
});

async function join(): Promise<RawClient> {
  const client = await RawClient.open({ port: listener.port });
  clients.push(client);
  return client;
}

async function answers(): Promise<string> {
  const client = await join();
  client.send(frame("PING"));
  return client.until("+PONG\r\n");
}

describe("frames", () => {
  test("the header of 512 MB is refused before a byte of it is held", async () => {
    listener = await openListener();
    const client = await join();
    client.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$536870912\r\n");
    expect(await client.untilClosed()).toBe("-ERR Protocol error: invalid bulk length\r\n");
    expect(listener.server.counts.closedByBound.frame).toBe(1);
  });

  test("a list that announces a million arguments costs nothing until they come", async () => {
    listener = await openListener();
    const before = process.memoryUsage().heapUsed;
    for (let count = 0; count < 100; count++) (await join()).send("*1048576\r\n$1\r\na\r\n");
    await vi.waitFor(() => expect(listener.server.clients.size).toBe(100));
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(50 * MEBIBYTE);
    expect(await answers()).toBe("+PONG\r\n");
  });

  test("thousands of mangled frames: every connection ends or goes on, and others are served", async () => {
    listener = await openListener({ clientsMax: 64 });
    const random = seeded(20_261_123);
    for (let round = 0; round < 300; round++) {
      const client = await join();
      client.send(mangled(random));
      client.socket.end();
      await client.untilClosed();
    }
    expect(listener.failures).toEqual([]);
    await vi.waitFor(() => expect(listener.server.clients.size).toBe(0));
    expect(await answers()).toBe("+PONG\r\n");
  });

  test("before AUTH not even a long value can be sent", async () => {
    listener = await openListener({ password: "sesame-open-sesame" });
    const client = await join();
    client.send("*2\r\n$4\r\nECHO\r\n$20000\r\n");
    expect(await client.untilClosed()).toBe("-ERR Protocol error: unauthenticated bulk length\r\n");
  });
});

describe("commands with many keys and fields", () => {
  const names = (count: number): string[] => Array.from({ length: count }, (_, i) => `k${i}`);

  test.each([
    ["del", ["DEL", ...names(11)], "11 keys", "redis.keysMax"],
    ["mset", ["MSET", ...names(22)], "11 keys", "redis.keysMax"],
    ["hset", ["HSET", "h", ...names(10)], "5 fields", "redis.fieldsMax"],
    ["hdel", ["HDEL", "h", ...names(5)], "5 fields", "redis.fieldsMax"],
    ["hset", ["HSET", "h", ...names(1_000)], "500 fields", "redis.fieldsMax"],
  ])("%s with more than the bound gets an error that names it", async (name, args, what, bound) => {
    listener = await openListener({ keysMax: 10, fieldsMax: 4 });
    const client = await join();
    client.send(frame(...args) + frame("EXISTS", "h", "k0") + frame("PING"));
    const [refusal, existing] = (await client.until("+PONG\r\n")).split("\r\n");
    expect(refusal).toContain(`ERR '${name}' with ${what} is above \`${bound}\` of`);
    expect(existing).toBe(":0");
  });

  test("a key's name of more than 64 KiB is refused, whatever is done with it", async () => {
    listener = await openListener();
    const client = await join();
    const long = "k".repeat(65_537);
    const said = [
      ["SET", long, "v"],
      ["GET", long],
      ["DEL", "a", long],
      ["MSET", "a", "v", long, "v"],
    ];
    said.push(
      ["COPY", "a", long],
      ["MESH.SAVE", long, "0", "create"],
      ["OBJECT", "REFCOUNT", long],
    );
    client.send(`${said.map((command) => frame(...command)).join("")}${frame("EXISTS", "a")}`);
    const replies = (await client.until(":0\r\n")).split("\r\n").slice(0, -2);
    expect(replies).toHaveLength(said.length);
    for (const reply of replies) expect(reply).toMatch(/^-ERR the name of a key has 65537 bytes/);
    expect(listener.failures).toEqual([]);
  });

  test("arguments of a command that is not whole count among the bytes of clients", async () => {
    listener = await openListener();
    (await join()).send(`*100000\r\n${"$1\r\na\r\n".repeat(20_000)}`);
    await vi.waitFor(() => expect(listener.server.clientsBytes()).toBeGreaterThan(2_000_000));
  });

  test("other clients are served while a command works on many keys", async () => {
    listener = await openListener();
    const [client, other] = [await join(), await join()];
    client.send(frame("DEL", ...names(20_000)));
    let answered = 0;
    for (; client.received === ""; answered++) {
      other.send(frame("PING"));
      await other.until("+PONG\r\n".repeat(answered + 1));
    }
    expect(client.received).toBe(":0\r\n");
    expect(answered).toBeGreaterThan(10);
  });

  test("other clients are served during a long pipeline", async () => {
    const order: string[] = [];
    const slow = command<Connection>("slow", 1, {
      flags: [],
      run: () => {
        for (const end = performance.now() + 5; performance.now() < end;);
        order.push("slow");
        return OK;
      },
    });
    const quick = command<Connection>("quick", 1, {
      flags: [],
      run: () => (order.push("quick"), OK),
    });
    listener = await openListener({}, [slow, quick]);
    const [client, other] = [await join(), await join()];
    client.send(frame("SLOW").repeat(100));
    other.send(frame("QUICK"));
    expect(await client.until("+OK\r\n".repeat(100))).toBe("+OK\r\n".repeat(100));
    expect(order.indexOf("quick")).toBeLessThan(50);
  });

  test("others see all that a command does to many keys, or nothing", async () => {
    listener = await openListener();
    const [writer, reader] = [await join(), await join()];
    const keys = names(1_500);
    let reads = 0;
    for (let round = 1; round <= 3; round++) {
      writer.send(frame("MSET", ...keys.flatMap((key) => [key, `${round}`])));
      while (!writer.received.endsWith("+OK\r\n".repeat(round))) {
        const before = reader.received.length;
        const end = `read ${reads++}`;
        reader.send(frame("MGET", "k1499", "k0") + frame("GET", "k0") + frame("GET", "k1499"));
        reader.send(frame("ECHO", end));
        const replies = (await reader.until(`${end}\r\n`)).slice(before);
        const [last, first, ...later] = replies.match(/(?<=\$1\r\n)\d|\$-1/g) ?? [];
        expect(last).toBe(first);
        expect(later).toEqual([...later].sort());
      }
    }
    expect(reads).toBeGreaterThan(3);
  });
});

describe("deadlines", retryIfBusy("the deadlines are 100 to 300 ms"), () => {
  test("a client that needs no password may stay silent", async () => {
    listener = await openListener({ handshakeDeadlineMs: 100, frameDeadlineMs: 100 });
    const [silent, stuck] = [await join(), await join()];
    stuck.send("*1\r\n");
    await stuck.untilClosed();
    silent.send(frame("PING"));
    expect(await silent.until("\r\n")).toBe("+PONG\r\n");
  });

  test("a silent client that needs a password is disconnected after `handshakeDeadlineMs`", async () => {
    listener = await openListener({ handshakeDeadlineMs: 200, password: "sesame-open-sesame" });
    const client = await join();
    expect(await client.untilClosed()).toBe("");
    expect(listener.server.counts.closedByBound.handshakeDeadlineMs).toBe(1);
  });

  test("a client that never authenticates is disconnected even if it keeps sending", async () => {
    listener = await openListener({ handshakeDeadlineMs: 200, password: "sesame-open-sesame" });
    const client = await join();
    client.send(frame("PING"));
    expect(await client.untilClosed()).toBe("-NOAUTH Authentication required.\r\n");
    expect(listener.server.counts.closedByBound.handshakeDeadlineMs).toBe(1);
  });

  test("half a command is closed after `frameDeadlineMs`, however slowly it goes on", async () => {
    listener = await openListener({ frameDeadlineMs: 300 });
    const client = await join();
    client.send(`${frame("PING")}*2\r\n$4\r\nECHO\r\n$1000\r\n`);
    const trickle = setInterval(() => client.send("x"), 50);
    expect(await client.untilClosed()).toBe("+PONG\r\n");
    clearInterval(trickle);
    expect(listener.server.counts.closedByBound.frameDeadlineMs).toBe(1);
  });

  test("no client is disconnected when the sidecar itself stalls", async () => {
    listener = await openListener({ handshakeDeadlineMs: 200, frameDeadlineMs: 200 });
    const [first, second] = [await join(), await join()];
    second.send(frame("PING"));
    await second.until("+PONG\r\n");
    await vi.waitFor(() => expect(listener.server.clients.size).toBe(2));
    first.send(frame("PING"));
    second.send("*1\r\n$4\r\nPI");
    await new Promise((resolve) => setImmediate(resolve));
    second.send("NG\r\n");
    for (const end = performance.now() + 1_500; performance.now() < end;);
    expect(await first.until("+PONG\r\n")).toBe("+PONG\r\n");
    expect(await second.until("+PONG\r\n+PONG\r\n")).toBe("+PONG\r\n+PONG\r\n");
  });
});

describe("clients that do not read", () => {
  const value = Buffer.alloc(64 * 1024, "v");
  const large = command<Connection>("large", 1, { flags: [], run: () => bulk(value) });

  test("are paused once their backlog exceeds `replyBacklogBytesMax` by one reply", async () => {
    listener = await openListener({ replyBacklogBytesMax: MEBIBYTE }, [large]);
    const client = await join();
    client.socket.pause();
    client.send(frame("LARGE").repeat(20_000));
    const [seen] = [...listener.server.clients.values()];
    await vi.waitFor(() => expect(seen?.backlogBytes).toBeGreaterThan(MEBIBYTE));
    expect(listener.server.clientsBytes()).toBeLessThan(4 * MEBIBYTE);
    expect(await answers()).toBe("+PONG\r\n");
    const before = listener.server.counts.commandCount;
    expect(before).toBeLessThan(2_000);
    client.socket.resume();
    await vi.waitFor(() =>
      expect(listener.server.counts.commandCount).toBeGreaterThan(before + 1_000),
    );
  });

  test("the client with the largest backlog is closed when the total exceeds the limit", async () => {
    listener = await openListener(
      { replyBacklogBytesMax: 4 * MEBIBYTE, clientsBytesMax: 8 * MEBIBYTE },
      [large],
    );
    const readers = await Promise.all(Array.from({ length: 6 }, join));
    for (const reader of readers) {
      reader.socket.pause();
      reader.send(frame("LARGE").repeat(400));
    }
    await vi.waitFor(() =>
      expect(listener.server.counts.closedByBound.clientsBytesMax).toBeGreaterThan(0),
    );
    await vi.waitFor(() => expect(listener.server.clientsBytes()).toBeLessThan(8 * MEBIBYTE));
    expect(await answers()).toBe("+PONG\r\n");
  });

  test.each(["being received", "queued", "running"])(
    "a long command is refused while another one that is %s takes the memory",
    async (state) => {
      let release = (): void => undefined;
      const gate = new Promise<void>((resolve) => (release = resolve));
      const slow = command<Connection>("slow", -1, { flags: [], run: () => gate.then(() => OK) });
      listener = await openListener({}, [slow]);
      Object.assign(listener.server, { heldArgumentsMax: 3_000 });
      const names = Array.from({ length: 2_000 }, (_, n) => `m${n}`);
      const [first, second] = [await join(), await join()];
      const long = frame("SLOW", ...names);
      const [before = "", after = ""] = {
        "being received": [long.slice(0, 100), long.slice(100)],
        queued: [frame("MULTI") + long, frame("DISCARD")],
      }[state] ?? [long, ""];
      first.send(before);
      const begun = { "being received": 0, queued: 2, running: 1 }[state];
      await vi.waitFor(() => {
        expect(listener.server.counts.commandCount).toBe(begun);
        expect(begun || listener.server.clientsBytes()).toBeGreaterThan(0);
      });

      second.send(frame("SADD", "k", ...names) + frame("SCARD", "k") + frame("PING"));
      expect(await second.until("+PONG\r\n")).toMatch(/^-ERR too little memory.*\r\n:0\r\n/);

      release();
      first.send(after + frame("ECHO", "done"));
      expect(await first.until("done\r\n")).not.toContain("-ERR");
      second.send(frame("SADD", "k", ...names) + frame("ECHO", "done"));
      expect(await second.until("done\r\n")).toContain(":2000\r\n");
    },
  );

  test("a pipeline pauses for earlier replies when `repliesWaitingMax` is reached", async () => {
    let release = (): void => undefined;
    const gate = new Promise<void>((resolve) => (release = resolve));
    const slow = command<Connection>("slow", 1, {
      flags: [],
      run: () => ({ kind: "deferred", reply: gate.then(() => OK) }),
    });
    listener = await openListener({ repliesWaitingMax: 10 }, [slow]);
    const client = await join();
    client.send(frame("SLOW").repeat(50));
    await vi.waitFor(() => expect(listener.server.counts.commandCount).toBe(10));
    expect(await answers()).toBe("+PONG\r\n");
    release();
    expect(await client.until("+OK\r\n".repeat(50))).toBe("+OK\r\n".repeat(50));
  });
});

describe("clients with pending commands", () => {
  test("read-ahead is bounded while a command queries peers", async () => {
    let release = (): void => undefined;
    const gate = new Promise<void>((resolve) => (release = resolve));
    const asking = command<Connection>("asking", 1, {
      flags: [],
      run: () => gate.then(() => OK),
    });
    listener = await openListener({}, [asking]);
    const client = await join();
    client.send(frame("ASKING"));
    await vi.waitFor(() => expect(listener.server.counts.commandCount).toBe(1));
    const [seen] = [...listener.server.clients.values()];
    client.send(frame("PING").repeat(400_000));
    await vi.waitFor(() => expect(seen?.receivedBytes).toBeGreaterThan(256 * 1024));
    expect(await answers()).toBe("+PONG\r\n");
    expect(seen?.receivedBytes).toBeLessThan(2 * MEBIBYTE);
    release();
    await vi.waitFor(() => expect(listener.server.counts.commandCount).toBe(400_002), 30_000);
  }, 60_000);

  test("replies queued behind a pending one count towards the backlog limit", async () => {
    let release = (): void => undefined;
    const gate = new Promise<void>((resolve) => (release = resolve));
    const slow = command<Connection>("slow", 1, {
      flags: [],
      run: () => ({ kind: "deferred", reply: gate.then(() => OK) }),
    });
    const large = command<Connection>("large", 1, {
      flags: [],
      run: () => bulk(Buffer.alloc(64 * 1024)),
    });
    listener = await openListener({}, [slow, large]);
    const client = await join();
    client.send(frame("SLOW") + frame("LARGE").repeat(1_000));
    await vi.waitFor(() => expect(listener.server.clientsBytes()).toBeGreaterThan(MEBIBYTE));
    expect(listener.server.counts.commandCount).toBeLessThan(20);
    release();
    await vi.waitFor(() => expect(listener.server.counts.commandCount).toBe(1_001));
  });
});

describe("`clientsMax`", () => {
  test("a client over the limit gets Redis' error, and a freed slot is reused", async () => {
    listener = await openListener({ clientsMax: 2 });
    const [first] = [await join(), await join()];
    await vi.waitFor(() => expect(listener.server.clients.size).toBe(2));
    const third = await join();
    third.send(frame("SET", "k", "v".repeat(10_000)));
    expect(await third.untilClosed()).toBe("-ERR max number of clients reached\r\n");
    expect(listener.server.counts.closedByBound.clientsMax).toBe(1);
    first.close();
    await vi.waitFor(() => expect(listener.server.clients.size).toBe(1));
    expect(await answers()).toBe("+PONG\r\n");
  });

  test("5,000 connections are held at once, each is answered", { timeout: 60_000 }, async () => {
    listener = await openListener({ handshakeDeadlineMs: 60_000 });
    for (let batch = 0; batch < 50; batch++) await Promise.all(Array.from({ length: 100 }, join));
    await vi.waitFor(() => expect(listener.server.clients.size).toBe(5_000));
    for (const client of clients) client.send(frame("PING"));
    await Promise.all(clients.map((client) => client.until("+PONG\r\n")));
    expect(clients.every(({ received }) => received === "+PONG\r\n")).toBe(true);
    expect(listener.server.counts.closedByBound.clientsMax).toBe(0);
  });
});

test("a command that throws is answered with an error, and the next one is run", async () => {
  const broken = command<Connection>("broken", 1, {
    flags: [],
    run: () => {
      throw new Error("a bug");
    },
  });
  listener = await openListener({}, [broken]);
  const client = await join();
  client.send(frame("BROKEN") + frame("PING"));
  expect(await client.until("+PONG\r\n")).toMatch(/^-ERR internal error/);
  expect(listener.failures).toHaveLength(1);
});

/** Commands with bytes changed, taken away and added, as a seed says. */
function mangled(random: () => number): Buffer {
  const words = ["SET", "GET", "HELLO", "3", "CLIENT", "LIST", "key", "EX", "", "\0\r\n", "CONFIG"];
  const pick = (): string => words[Math.floor(random() * words.length)] ?? "";
  const frames = Array.from({ length: 1 + Math.floor(random() * 8) }, () =>
    frame(...Array.from({ length: 1 + Math.floor(random() * 5) }, pick)),
  );
  const bytes = Buffer.from(frames.join(""), "latin1");
  for (let times = Math.floor(random() * 12); times > 0; times--) {
    const at = Math.floor(random() * bytes.length);
    if (random() < 0.5) bytes[at] = Math.floor(random() * 256);
    else bytes.copyWithin(at, Math.floor(random() * bytes.length));
  }
  return bytes;
}

function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}
