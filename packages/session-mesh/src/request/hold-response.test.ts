/**
 * Responses held on bare node:http: what a client gets, when, and what a handler sees meanwhile.
 */
import { once } from "node:events";
import { createServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import http2 from "node:http2";
import { connect } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { expect, test } from "vitest";
import { listenOnLoopback, until, whenOver } from "../../../../test/kit/index.js";
import { holdResponse } from "./hold-response.js";
import type { HeadVerdict } from "./running-request.js";
import type { SessionFailure } from "./session-adapter.js";

type Handler = (res: ServerResponse, req: IncomingMessage) => unknown;

const SEND: HeadVerdict = { send: true, setCookies: ["sid=1; Path=/"] };
const UNSURE: HeadVerdict = {
  send: false,
  answer: { status: 503, headers: { "Content-Type": "text/plain" }, body: "unsure" },
};
/** The paths whose head is decided without a wait. */
const AT_ONCE: Record<string, HeadVerdict> = { "/open": SEND, "/refused": UNSURE };

function deferred<T>(): { promise: Promise<T>; resolve: (value: T) => void } {
  let resolve!: (value: T) => void;
  const promise = new Promise<T>((settle) => (resolve = settle));
  return { promise, resolve };
}

/** A server whose `/held…` responses wait for `acknowledge`, and a client that reads raw bytes. */
async function start(handler: Handler, options: { heldBytesMax?: number } = {}) {
  const gate = deferred<HeadVerdict>();
  const tail = deferred<SessionFailure | void>();
  const asked = { head: 0, end: 0 };
  const server = createServer((req, res) => {
    if (req.url === "/plain") return res.end("plain");
    holdResponse(
      res,
      {
        beforeHead: () => ((asked.head += 1), AT_ONCE[req.url!] ?? gate.promise),
        beforeEnd: () => ((asked.end += 1), req.url === "/tail" ? tail.promise : undefined),
      },
      options,
    );
    return handler(res, req);
  });
  const port = await listenOnLoopback(server);
  whenOver(() => (server.close(), server.closeAllConnections()));
  return {
    server,
    asked,
    port,
    acknowledge: (verdict: HeadVerdict = SEND) => gate.resolve(verdict),
    acknowledgeTail: () => tail.resolve(),
    failTail: (status: number) => tail.resolve({ status } as SessionFailure),
    /** A whole request on another connection: whatever was under way has reached its socket. */
    settle: async () => {
      for (let count = 0; count < 3; count += 1) await fetch(`http://127.0.0.1:${port}/plain`);
    },
    send: (text: string) => raw(port, text),
  };
}

function raw(port: number, text: string) {
  const socket = connect(port, "127.0.0.1");
  let received = "";
  socket.setEncoding("latin1").on("data", (chunk) => (received += String(chunk)));
  socket.on("error", () => {});
  whenOver(() => socket.destroy());
  socket.write(text);
  return {
    socket,
    text: () => received,
    until: (pattern: RegExp) =>
      until(`the client has ${pattern}`, () => pattern.test(received) && received),
  };
}

const get = (path: string, method = "GET"): string =>
  `${method} ${path} HTTP/1.1\r\nHost: a\r\n\r\n`;

const firsts: [string, Handler, RegExp][] = [
  ["end", (res) => res.end("body"), /Content-Length: 4\r\n[^]*\r\nbody$/],
  ["writeHead", (res) => res.writeHead(201, "Made").end("body"), /^HTTP\/1.1 201 Made[^]*body/],
  ["write", (res) => (res.write("body"), res.end()), /chunked[^]*4\r\nbody\r\n0\r\n\r\n$/],
  ["flushHeaders", (res) => (res.flushHeaders(), res.end("body")), /chunked[^]*body/],
];

for (const [first, handler, answer] of firsts) {
  test(`P1: ${first} sends no header before the acknowledgement`, async () => {
    const app = await start(handler);
    const client = app.send(get("/held"));
    await app.settle();
    expect(client.text()).toBe("");
    app.acknowledge();
    const text = await client.until(answer);
    expect(text).toContain("Set-Cookie: sid=1; Path=/");
    expect(app.asked).toEqual({ head: 1, end: first === "end" ? 0 : 1 });
  });

  test(`a gate with nothing to wait for lets ${first} through in the same call`, async () => {
    let sentAtOnce = false;
    const app = await start((res, req) => {
      handler(res, req);
      sentAtOnce = res.writableEnded && res.headersSent && res.finished;
    });
    const text = await app.send(get("/open")).until(answer);
    expect(sentAtOnce).toBe(true);
    expect(text).toContain("Set-Cookie: sid=1; Path=/");
  });
}

test("a held response looks like a sent one to its handler", async () => {
  const seen: Record<string, unknown> = {};
  const codeOf = (call: () => unknown): unknown => {
    try {
      return call();
    } catch (error) {
      return (error as { code: string }).code;
    }
  };
  const app = await start((res) => {
    seen.before = [res.headersSent, res.writableEnded];
    seen.writeHead = res.writeHead(200, { "X-A": "1" }) === res;
    seen.after = [res.headersSent, res.writableEnded, res.getHeader("x-a")];
    seen.set = codeOf(() => res.setHeader("x", "1"));
    seen.head = codeOf(() => res.writeHead(200));
    seen.remove = codeOf(() => res.removeHeader("x-a"));
    seen.nothing = codeOf(() => res.write(null as unknown as string));
    seen.number = codeOf(() => res.end(7 as unknown as string));
    seen.end = res.end("x") === res;
    seen.ended = [res.writableEnded, res.writableFinished];
    res.on("error", (error: NodeJS.ErrnoException) => (seen.late = error.code));
    seen.lateWrite = res.write("y");
  });
  const client = app.send(get("/held"));
  await app.settle();
  app.acknowledge();
  await client.until(/0\r\n\r\n$/);
  expect(seen).toEqual({
    before: [false, false],
    writeHead: true,
    after: [true, false, "1"],
    set: "ERR_HTTP_HEADERS_SENT",
    head: "ERR_HTTP_HEADERS_SENT",
    remove: "ERR_HTTP_HEADERS_SENT",
    nothing: "ERR_STREAM_NULL_VALUES",
    number: "ERR_INVALID_ARG_TYPE",
    end: true,
    ended: [true, false],
    late: "ERR_STREAM_WRITE_AFTER_END",
    lateWrite: false,
  });
});

test("an invalid writeHead call commits nothing and can be retried", async () => {
  const app = await start((res) => {
    expect(() => res.writeHead(42)).toThrow(/Invalid status code/);
    expect(() => res.writeHead(200, { "x-bad": "a\nb" })).toThrow(/Invalid character/);
    expect(res.headersSent).toBe(false);
    res.writeHead(204).end();
  });
  app.acknowledge();
  expect(await app.send(get("/held")).until(/\r\n\r\n/)).toMatch(/^HTTP\/1.1 204 No Content/);
});

test("the cookies of writeHead stay beside the session's, in every form of headers", async () => {
  const forms = [
    { "Set-Cookie": ["a=1", "b=2"] },
    ["Set-Cookie", "a=1", "Set-Cookie", "b=2"],
    [
      ["Set-Cookie", "a=1"],
      ["Set-Cookie", "b=2"],
    ],
  ] as unknown as Record<string, string>[];
  const app = await start((res, req) => {
    res.writeHead(200, forms[Number(req.headers["x-form"])]).end();
  });
  app.acknowledge();
  for (const index of forms.keys()) {
    const answer = await fetch(`http://127.0.0.1:${app.port}/held`, {
      headers: { "x-form": String(index) },
    });
    expect(answer.headers.getSetCookie()).toEqual(["a=1", "b=2", "sid=1; Path=/"]);
  }
});

test("callbacks and encodings of write and end are kept, in order", async () => {
  const order: string[] = [];
  const app = await start((res) => {
    res.write("61", "hex", () => order.push("first"));
    res.write("b", () => order.push("second"));
    res.on("finish", () => order.push("finish"));
    res.end("Yw==", "base64", () => order.push("end"));
  });
  const client = app.send(get("/held"));
  await app.settle();
  expect(order).toEqual([]);
  app.acknowledge();
  const [, body = ""] = (await client.until(/0\r\n\r\n$/)).split("\r\n\r\n");
  // A length and a chunk in turn. Since Node 26 one chunk has all that is written at once.
  const chunks = body.split("\r\n").filter((_, i) => i % 2 === 1);
  expect(chunks.join("")).toBe("abc");
  await app.settle();
  expect(order.slice(0, 2)).toEqual(["first", "second"]);
  // Node 26 calls back before it emits 'finish', older versions after it.
  expect(order.slice(2).sort()).toEqual(["end", "finish"]);
});

test("a piped stream is held at the bound and goes on by itself", async () => {
  const heldBytesMax = 32_768;
  const total = 4_000_000;
  let produced = 0;
  const body = new Readable({
    read() {
      produced += 8_000;
      this.push(produced > total ? null : Buffer.alloc(8_000, "x"));
    },
  });
  const app = await start((res) => body.pipe(res), { heldBytesMax });
  const answer = fetch(`http://127.0.0.1:${app.port}/held`);
  await app.settle();
  expect(produced).toBeGreaterThan(heldBytesMax);
  // Beyond the bound: the chunk that reached it and what a Readable reads ahead.
  expect(produced).toBeLessThan(heldBytesMax + 8_000 + body.readableHighWaterMark + 8_000);
  app.acknowledge();
  expect((await (await answer).arrayBuffer()).byteLength).toBe(total);
});

test("write says false at the bound, and 'drain' comes once after the acknowledgement", async () => {
  const writes: boolean[] = [];
  let drains = 0;
  const app = await start(
    (res) => {
      res.on("drain", () => ((drains += 1), res.end()));
      writes.push(res.write("x".repeat(9)), res.write("x"), res.write("y"));
      writes.push(res.writableNeedDrain, res.writableLength === 11);
    },
    { heldBytesMax: 10 },
  );
  const client = app.send(get("/held"));
  await app.settle();
  expect({ writes, drains }).toEqual({ writes: [true, false, false, true, true], drains: 0 });
  app.acknowledge();
  await client.until(/0\r\n\r\n$/);
  expect(drains).toBe(1);
});

test("HEAD, 204 and 304 have no body, held or not", async () => {
  const app = await start((res, req) => {
    res.statusCode = Number(req.headers["x-status"]);
    res.end(res.statusCode === 200 ? "body" : undefined);
  });
  app.acknowledge();
  for (const path of ["/held", "/open"]) {
    for (const status of [200, 204, 304]) {
      const head = `HEAD ${path} HTTP/1.1\r\nHost: a\r\nX-Status: ${status}\r\n\r\n`;
      const client = app.send(head + get("/plain"));
      const text = await client.until(/plain$/);
      expect(text.slice(0, text.indexOf("\r\n\r\n") + 16)).toMatch(/\r\n\r\nHTTP\/1.1 200$/);
    }
  }
});

test("pipelined requests are answered in their order, one held, one not", async () => {
  const app = await start((res, req) => res.end(`answer to ${req.url}`));
  const client = app.send(get("/held?1") + get("/open") + get("/plain"));
  await app.settle();
  expect(client.text()).toBe("");
  app.acknowledge();
  const text = await client.until(/plain$/);
  expect(text.match(/answer to \S+?(?=HTTP)/g)).toEqual(["answer to /held?1", "answer to /open"]);
});

test("a server that stops does not cut a held response off", async () => {
  const app = await start((res) => res.end("kept"));
  const client = app.send(get("/held"));
  await app.settle();
  app.server.close();
  app.server.closeIdleConnections();
  app.acknowledge();
  expect(await client.until(/kept$/)).toContain("HTTP/1.1 200 OK");
});

test("early hints are not held", async () => {
  const app = await start((res) => {
    res.writeEarlyHints({ link: "</style.css>; rel=preload" });
    res.end("later");
  });
  const client = app.send(get("/held"));
  expect(await client.until(/\r\n\r\n/)).toMatch(/^HTTP\/1.1 103 [^]*preload\r\n\r\n$/);
  app.acknowledge();
  await client.until(/later$/);
});

test("a client that goes away frees what was held, and the handler learns of it", async () => {
  const app = await start((res) => {
    res.write("x".repeat(100_000));
    res.once("close", () => closed.resolve());
    res.end("x", () => {});
  });
  const closed = deferred<void>();
  const client = app.send(get("/held"));
  await app.settle();
  client.socket.destroy();
  await closed.promise;
  app.acknowledge();
  await app.settle();
  expect(app.asked).toEqual({ head: 1, end: 1 });
});

test("the end gate runs when the client of a stream disconnects", async () => {
  const app = await start((res) => res.write("data: 1\n\n"));
  app.acknowledge();
  const client = app.send(get("/held"));
  await client.until(/data: 1/);
  client.socket.destroy();
  while (app.asked.end === 0) await app.settle();
  expect(app.asked).toEqual({ head: 1, end: 1 });
});

test("end() waits for the end gate when the headers were already sent", async () => {
  const app = await start((res) => (res.write("first"), res.end("last")));
  app.acknowledge();
  const client = app.send(get("/tail"));
  await app.settle();
  expect(client.text()).not.toContain("last");
  app.acknowledgeTail();
  await client.until(/last\r\n0\r\n\r\n$/);
});

test("a substitute answer replaces status, headers and body, and frees writers", async () => {
  const ends: string[] = [];
  const app = await start(
    async (res) => {
      res.setHeader("X-Secret", "1");
      res.writeHead(200, "Fine", { "Content-Type": "application/json" });
      res.write("x", () => ends.push("write"));
      const body = Readable.from(Array.from({ length: 100 }, () => Buffer.alloc(1_000)));
      await pipeline(body, res).catch(() => {});
      ends.push("pipeline");
    },
    { heldBytesMax: 5_000 },
  );
  const client = app.send(get("/held"));
  await app.settle();
  app.acknowledge(UNSURE);
  const text = await client.until(/unsure$/);
  expect(text).toMatch(/^HTTP\/1.1 503 Service Unavailable\r\nContent-Type: text\/plain\r\n/);
  expect(text).not.toMatch(/X-Secret|json|Set-Cookie/);
  await app.settle();
  expect(ends).toEqual(["write", "pipeline"]);
});

test("a length that Node finds wrong after the hold breaks the response, not the process", async () => {
  const app = await start((res) => {
    res.strictContentLength = true;
    res.setHeader("Content-Length", 3);
    res.end("four");
  });
  app.acknowledge();
  const failed = new Promise<string>((done) => {
    request({ port: app.port, path: "/held" })
      .on("error", (error: NodeJS.ErrnoException) => done(error.code ?? ""))
      .end();
  });
  expect(await failed).toBe("ECONNRESET");
});

test("a response is held and looks sent even if its runtime ignores `_header`", async () => {
  let looksSent = false;
  const app = await start((res) => {
    let head: string | null = null;
    Object.defineProperty(res, "_header", {
      get: () => head,
      set(text: string | null) {
        if (text?.startsWith("HTTP/")) head = text;
      },
    });
    looksSent = res.writeHead(201).headersSent;
    res.end("body");
  });
  const client = app.send(get("/held"));
  await app.settle();
  expect([looksSent, client.text()]).toEqual([true, ""]);
  app.acknowledge();
  expect(await client.until(/body/)).toMatch(/^HTTP\/1.1 201[^]*Set-Cookie: sid=1/);
});

test("flushHeaders sends the head without a body, through a middleware's writeHead", async () => {
  let wrapped = 0;
  const app = await start((res) => {
    const { writeHead } = res;
    res.writeHead = (status: number) => ((wrapped += 1), writeHead.call(res, status));
    res.flushHeaders();
    res.flushHeaders();
  });
  const client = app.send(get("/held"));
  await until("the response is held", () => app.asked.head);
  expect(wrapped).toBe(1);
  app.acknowledge();
  expect(await client.until(/\r\n\r\n$/)).toContain("Set-Cookie: sid=1");
});

test("a response that is refused at once drops the handler's calls, and calls back", async () => {
  const seen: unknown[] = [];
  const app = await start((res) => {
    res.on("error", (error) => seen.push(error));
    seen.push(res.write("secret", (error) => seen.push(error ?? "written")));
    seen.push(res.end("secret", () => seen.push("ended")) === res);
  });
  expect(await app.send(get("/refused")).until(/unsure$/)).toMatch(/^HTTP\/1.1 503/);
  await app.settle();
  expect([seen, app.asked]).toEqual([[true, true, "written", "ended"], { head: 1, end: 0 }]);
});

test("a writer that waits for 'drain' goes on after a substitute answer", async () => {
  const drained = deferred<void>();
  const app = await start((res) => res.once("drain", drained.resolve).write("xx"), {
    heldBytesMax: 1,
  });
  app.acknowledge(UNSURE);
  await app.send(get("/held")).until(/unsure$/);
  await drained.promise;
});

test("P1: end with nothing but a callback is held too", async () => {
  const app = await start((res) => res.end(() => {}));
  const client = app.send(get("/held"));
  await app.settle();
  expect(client.text()).toBe("");
  app.acknowledge();
  await client.until(/Set-Cookie: sid=1/);
});

test("a second end of a held response fails at once, as in Node", async () => {
  const codes: unknown[] = [];
  const app = await start((res) => {
    res.on("error", (error: NodeJS.ErrnoException) => codes.push(error.code));
    res.end("first").end("second");
  });
  const client = app.send(get("/held"));
  await until("the error has come", () => codes.length);
  expect([codes, app.asked.end]).toEqual([["ERR_STREAM_WRITE_AFTER_END"], 0]);
  app.acknowledge();
  await client.until(/first$/);
});

test.each<[string, Handler]>([
  ["is below the bound", (res) => res.writeHead(200).write("61".repeat(9), "hex")],
  ["has ended", (res) => (res.write("a".repeat(10)), res.end())],
])("a held response that %s needs no 'drain', and gets none", async (_name, handler) => {
  const seen: unknown[] = [];
  const app = await start(
    (res, req) => {
      res.on("drain", () => seen.push("drain"));
      handler(res, req);
      seen.push(res.writableNeedDrain);
    },
    { heldBytesMax: 10 },
  );
  app.acknowledge();
  await app.send(get("/held")).until(/a{9}/);
  expect(seen).toEqual([false]);
});

test("after the hold, a client that does not read keeps the writer waiting", async () => {
  const responded = deferred<ServerResponse>();
  const app = await start((res) => {
    // More than the buffers of both sockets hold.
    res.write(Buffer.alloc(64 * 2 ** 20));
    responded.resolve(res);
  });
  app.send(get("/held")).socket.pause();
  const res = await responded.promise;
  let drains = 0;
  res.on("drain", () => (drains += 1));
  app.acknowledge();
  await app.settle();
  expect([drains, res.writableNeedDrain]).toEqual([0, true]);
});

test.each([
  { own: 200, failure: 503, sent: /^HTTP\/1.1 503[^]*Content-Length: 0\r\n\r\n$/ },
  { own: 200, failure: 413, sent: /^HTTP\/1.1 500[^]*Content-Length: 0\r\n\r\n$/ },
  { own: 400, failure: 503, sent: /^HTTP\/1.1 400[^]*page/ },
])("P1: a late failure with $failure turns an unsent $own into an error", async (row) => {
  const app = await start((res) => res.writeHead(row.own).end("page"));
  app.acknowledge();
  app.failTail(row.failure);
  await app.send(get("/tail")).until(row.sent);
});

test("P1: a late failure aborts a success that has partly left", async () => {
  const app = await start((res) => res.write("first", () => res.end("last")));
  app.acknowledge();
  const client = app.send(get("/tail"));
  await client.until(/first/);
  app.failTail(503);
  await until("the connection has closed", () => client.socket.closed);
  expect(client.text()).toMatch(/first\r\n$/);
});

test("P1: over HTTP/2, a late failure resets the stream of a success", async () => {
  const server = http2.createServer((_req, res) => {
    holdResponse(res as never, {
      beforeHead: () => SEND,
      beforeEnd: async () => ({ status: 503 }) as SessionFailure,
    });
    res.writeHead(200).end("page");
  });
  const client = http2.connect(`http://127.0.0.1:${await listenOnLoopback(server)}`);
  whenOver(() => (client.destroy(), server.close()));
  await expect(once(client.request().resume(), "close")).rejects.toThrow("NGHTTP2_INTERNAL_ERROR");
});

test("a close of the connection, as by Express, waits until the response has left", async () => {
  const app = await start((res, req) => (res.end("page"), req.socket.destroy()));
  const client = app.send(get("/held"));
  await until("the response is held", () => app.asked.head);
  app.acknowledge();
  await until("the connection has closed", () => client.socket.closed);
  expect(client.text()).toMatch(/page$/);
});

test.each<[string, Handler]>([
  ["an error of the socket", (_res, req) => req.socket.destroy(new Error("broken"))],
  ["destroying the response", (res) => res.destroy()],
])("%s closes the connection of a held response at once", async (_name, close) => {
  const app = await start((res, req) => (res.end("page"), close(res, req)));
  const client = app.send(get("/held"));
  await until("the connection has closed", () => client.socket.closed);
  expect(client.text()).toBe("");
});

test("restores `socket.destroy` of a keep-alive connection after a held response", async () => {
  const methods = new Set<unknown>();
  const app = await start((res, req) => (methods.add(req.socket.destroy), res.end("page")));
  app.acknowledge();
  const client = app.send(get("/held"));
  await client.until(/page$/);
  client.socket.write(get("/held"));
  await client.until(/page[^]*page$/);
  expect(methods.size).toBe(1);
});

test.each<[unknown[], string]>([
  [[1_000], "Invalid status code"],
  [[200, "a\nb"], "Invalid character"],
  [[200, ["x-alone"]], "SM_WRITE_HEAD_PAIRS"],
])("writeHead with %j throws to its caller, and saves nothing", async (args, message) => {
  const responded = deferred<ServerResponse>();
  const app = await start(responded.resolve);
  app.send(get("/held"));
  const res = await responded.promise;
  expect(() => Reflect.apply(res.writeHead, res, args)).toThrow(message);
  expect(app.asked.head).toBe(0);
});

test.each([[{ "": "x", "x-a": "new" }], [["", "x", "x-a", "new"]]])(
  "writeHead with %j replaces an earlier header, and skips an empty name",
  async (headers) => {
    const app = await start((res) => res.setHeader("x-a", "old").writeHead(200, headers).end());
    const answer = await fetch(`http://127.0.0.1:${app.port}/open`);
    expect(answer.headers.get("x-a")).toBe("new");
  },
);
