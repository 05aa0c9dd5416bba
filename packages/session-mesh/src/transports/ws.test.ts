/** What strangers meet at the WebSocket transport, which no other transport has: HTTP. */
import { once } from "node:events";
import {
  Agent,
  createServer,
  type IncomingMessage,
  request as httpRequest,
  type RequestListener,
  type Server,
} from "node:http";
import { connect, type Socket } from "node:net";
import { describe, expect, test, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { RawClient } from "../../../../test/kit/sidecars/raw-client.js";
import { MeshError } from "../messages/mesh-error.js";
import { closedLater, listen as listenForTest } from "../../../../test/kit/index.js";
import { handlesOf } from "../../../../test/kit/processes/open-handles.js";
import type { Closing, Connection } from "./transport.js";
import { createWebSocketTransport } from "./ws.js";

const LIMITS = { frameBytesMax: 65_536 };

interface Seen {
  readonly connection: Connection;
  readonly frames: Uint8Array[];
  readonly closings: Closing[];
}

async function listen(place: Parameters<typeof createWebSocketTransport>[0]) {
  const transport = closedLater(createWebSocketTransport(place, LIMITS));
  const accepted: Seen[] = [];
  const address = await transport.listen((connection) => {
    const seen: Seen = { connection, frames: [], closings: [] };
    accepted.push(seen);
    return {
      received: (frame) => void seen.frames.push(frame),
      closed: (closing) => void seen.closings.push(closing),
    };
  });
  return { transport, accepted, address };
}

const listenAlone = () => listen({ host: "127.0.0.1", port: 0 });

async function appServer(
  app: RequestListener = (_request, response) => response.end("the app"),
): Promise<{ server: Server; port: number }> {
  const server = createServer(app);
  return { server, port: portOf(await listenForTest(server)) };
}

/** What the first line of the answer to an upgrade says. */
function upgrade(url: string, headers: Record<string, string> = {}): Promise<string> {
  return new Promise((resolve) => {
    const socket = new WebSocket(url, { headers });
    socket.on("open", () => {
      resolve("open");
      socket.terminate();
    });
    socket.on("unexpected-response", (request, response) => {
      resolve(String(response.statusCode));
      request.destroy();
    });
    socket.on("error", (error) => resolve(error.message));
  });
}

async function fetchText(url: string): Promise<string> {
  const response = await fetch(url);
  return `${response.status} ${await response.text()}`;
}

/** Sends bytes as they are, and resolves with everything that came back once the socket is closed. */
async function sendRaw(port: number, chunks: readonly (string | Buffer)[]): Promise<string> {
  const client = await RawClient.open({ port });
  for (const chunk of chunks) client.send(chunk);
  return client.untilClosed();
}

const UPGRADE =
  "GET /session-mesh HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n" +
  "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";

const portOf = (address: string): number => Number(new URL(address).port);

describe("P12: a dedicated mesh port", () => {
  test.each(["https://evil.example", "null", "http://127.0.0.1"])(
    "refuses an upgrade from a web page (Origin: %s)",
    async (origin) => {
      const { address, accepted } = await listenAlone();
      expect(await upgrade(address, { origin })).toBe("403");
      expect(accepted).toHaveLength(0);
      expect(await upgrade(address)).toBe("open");
    },
  );

  test("closes a connection that sends nothing or an incomplete request", async () => {
    const { address } = await listenAlone();
    const silent = sendRaw(portOf(address), []);
    const slow = sendRaw(portOf(address), ["GET /session-mesh HTTP/1.1\r\nHost: x\r\n"]);
    for (const answer of await Promise.all([silent, slow])) expect(answer).toMatch(/ 408 /);
  }, 12_000);

  test("drops a refused connection that the client keeps open", async () => {
    const { address } = await listenAlone();
    const socket = connect({ port: portOf(address), host: "127.0.0.1", allowHalfOpen: true });
    socket.on("error", () => {}).resume();
    socket.write(UPGRADE.replace("Host", "Origin: https://evil.example\r\nHost"));
    const isClosed = new Promise((resolve) => socket.once("close", resolve));
    await new Promise((resolve) => socket.once("end", resolve));
    // Data sent to a closed socket is answered by a reset.
    const knocking = setInterval(() => socket.write("x"), 10);
    await isClosed;
    clearInterval(knocking);
  });

  test("accepts a member regardless of how many silent connections are open", async () => {
    const { address } = await listenAlone();
    const strangers: Socket[] = [];
    const knock = (): Promise<unknown> => {
      const socket = connect(portOf(address), "127.0.0.1");
      strangers.push(socket.resume().on("error", () => {}));
      return new Promise((resolve) => socket.once("connect", resolve));
    };
    for (let i = 0; i < 11; i++) await Promise.all(Array.from({ length: 100 }, knock));
    expect(await upgrade(address)).toBe("open");
    const openCount = (sockets: Socket[]) => sockets.filter(({ closed }) => !closed).length;
    await vi.waitFor(() => expect(openCount(strangers)).toBeLessThanOrEqual(1_024));
    expect(openCount(strangers.slice(0, 100))).toBeLessThan(50);
    expect(openCount(strangers.slice(100))).toBe(1_000);
    for (const socket of strangers) socket.destroy();
  });

  test("answers a plain HTTP request with a description of itself", async () => {
    const { address } = await listenAlone();
    expect(await fetchText(address.replace("ws", "http"))).toMatch(/^426 A session-mesh node/);
  });

  test("dials only valid mesh addresses", async () => {
    const { transport, address, accepted } = await listenAlone();
    const outcome = (target: string): Promise<string> =>
      new Promise((resolve) => {
        transport.dial(target, {
          opened: () => {
            resolve("opened");
            return { received() {}, closed() {} };
          },
          failed: resolve,
        });
      });
    expect(await outcome(address.replace("ws:", "http:"))).toBe(
      "not an address that can be dialled",
    );
    expect(accepted).toHaveLength(0);
    expect(await outcome(address)).toBe("opened");
  });

  test("declines compression", async () => {
    const { address } = await listenAlone();
    const socket = new WebSocket(address);
    await new Promise((resolve) => socket.on("open", resolve));
    expect(socket.extensions).toBe("");
    socket.terminate();
  });

  test.each([
    ["nothing but noise", [Buffer.from(Array.from({ length: 4_000 }, (_, i) => (i * 37) & 0xff))]],
    ["an endless header", [`GET / HTTP/1.1\r\nX: ${"x".repeat(100_000)}\r\n\r\n`]],
    ["a TLS hello", [Buffer.from("1603010200010001fc0303", "hex"), Buffer.alloc(512, 7)]],
    ["an upgrade without a key", [UPGRADE.replace(/Sec-WebSocket-Key.*\r\n/, "")]],
    ["a frame that is not masked", [UPGRADE, Buffer.from([0x82, 0x01, 0x00])]],
    ["a frame with a reserved bit", [UPGRADE, Buffer.from([0xc2, 0x81, 0, 0, 0, 0, 0])]],
    ["an unknown opcode", [UPGRADE, Buffer.from([0x83, 0x81, 0, 0, 0, 0, 0])]],
    ["a ping that is too long", [UPGRADE, Buffer.from([0x89, 0xfe, 0x01, 0x00, 0, 0, 0, 0])]],
    [
      "a length of 2^63",
      [UPGRADE, Buffer.from([0x82, 0xff, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0])],
    ],
    [
      "a length above the limit",
      [UPGRADE, Buffer.from([0x82, 0xff, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0])],
    ],
    ["text", [UPGRADE, Buffer.from([0x81, 0x81, 0, 0, 0, 0, 0x61])]],
  ] as const)("closes on %s, and goes on serving", async (name, chunks) => {
    const { address, accepted } = await listenAlone();
    const answer = await sendRaw(portOf(address), chunks);
    const isUpgraded = answer.startsWith("HTTP/1.1 101");
    expect(isUpgraded).toBe(chunks[0] === UPGRADE);
    expect(accepted, name).toHaveLength(isUpgraded ? 1 : 0);
    await vi.waitFor(() =>
      expect(accepted.every(({ closings }) => closings[0]?.isPeerFault === true)).toBe(true),
    );
    expect(accepted.flatMap(({ frames }) => frames)).toEqual([]);
    expect(await upgrade(address)).toBe("open");
  });

  test("a taken port is refused with the remedy, and nothing stays open", async () => {
    const { address } = await listenAlone();
    const { opened, open } = await handlesOf(async () => {
      const second = listen({ host: "127.0.0.1", port: portOf(address) });
      await expect(second).rejects.toThrow(MeshError);
      await expect(second).rejects.toThrow(/port is in use.*`listen.port`/);
    });
    expect(opened).toContain("TCPSERVERWRAP");
    expect(open).toEqual([]);
  });

  test("an address that the machine does not have is refused with the remedy", async () => {
    await expect(listen({ host: "203.0.113.7", port: 0 })).rejects.toThrow(
      /does not have that address/,
    );
  });
});

describe("on a server shared with an app", () => {
  test("takes its own path and leaves the app's requests alone", async () => {
    const { server, port } = await appServer();
    const { accepted } = await listen({ server, path: "/session-mesh" });
    expect(await upgrade(`ws://127.0.0.1:${port}/session-mesh`)).toBe("open");
    expect(await upgrade(`ws://127.0.0.1:${port}/session-mesh?x=1`)).toBe("open");
    expect(accepted).toHaveLength(2);
    expect(await fetchText(`http://127.0.0.1:${port}/session-mesh`)).toBe("200 the app");
  });

  test("refuses a web page there as well", async () => {
    const { server, port } = await appServer();
    await listen({ server, path: "/session-mesh" });
    const origin = `http://127.0.0.1:${port}`;
    expect(await upgrade(`ws://127.0.0.1:${port}/session-mesh`, { origin })).toBe("403");
  });

  test.each(["h2c", "websocket"])(
    "an offer to upgrade to %s on another path is answered by the app, body and next request too",
    async (protocol) => {
      const { server, port } = await appServer(async (request, response) => {
        let body = "";
        for await (const chunk of request) body += String(chunk);
        response.end(`${request.method} ${request.url} ${body};`);
      });
      await listen({ server, path: "/session-mesh" });
      const agent = new Agent({ keepAlive: true, maxSockets: 1 });
      const headers = { Connection: "Upgrade, HTTP2-Settings", Upgrade: protocol };
      const ask = async (method: string, path: string, body = ""): Promise<string> => {
        const asked = httpRequest({ port, agent, method, path, headers });
        asked.write(body.slice(0, 5));
        setTimeout(() => asked.end(body.slice(5)), 20);
        const [response] = (await once(asked, "response")) as [IncomingMessage];
        const { reusedSocket } = asked;
        return `${reusedSocket} ${Buffer.concat(await response.toArray()).toString()}`;
      };
      expect(await ask("POST", "/a?b=1", "helloworld")).toBe("false POST /a?b=1 helloworld;");
      expect(await ask("PUT", "/next", "again")).toBe("true PUT /next again;");
      agent.destroy();
    },
  );

  test("leaves other upgrades to the app's own listener, and to the app where there is none", async () => {
    const { server, port } = await appServer();
    await listen({ server, path: "/session-mesh" });
    expect(await upgrade(`ws://127.0.0.1:${port}/chat`)).toBe("200");
    server.on("upgrade", (request, socket) => {
      if (request.url === "/chat") socket.end("HTTP/1.1 418 Chat\r\nConnection: close\r\n\r\n");
    });
    expect(await upgrade(`ws://127.0.0.1:${port}/chat`)).toBe("418");
    expect(await upgrade(`ws://127.0.0.1:${port}/session-mesh`)).toBe("open");
  });

  test.each([
    ["of any path, made before", {}, true],
    ["of any path, made later", {}, false],
    ["of its own path, made before", { path: "/chat" }, true],
    ["of its own path, made later", { path: "/chat" }, false],
  ])(
    "an app's WebSocketServer %s, keeps no peer out and is not disturbed",
    async (_, own, isFirst) => {
      const { server, port } = await appServer();
      const visited: (string | undefined)[] = [];
      const open = (): void => {
        const chat = new WebSocketServer({ server, ...own });
        chat.on("connection", (_socket, request) => visited.push(request.url));
      };
      if (isFirst) open();
      const { accepted } = await listen({ server, path: "/session-mesh" });
      if (!isFirst) open();
      expect(await upgrade(`ws://127.0.0.1:${port}/session-mesh`)).toBe("open");
      expect(await upgrade(`ws://127.0.0.1:${port}/chat`)).toBe("open");
      expect([accepted.length, visited]).toEqual([1, ["/chat"]]);
    },
  );

  test("closing leaves the app's server open", async () => {
    const { server, port } = await appServer();
    const { transport, accepted } = await listen({ server, path: "/session-mesh" });
    const socket = new WebSocket(`ws://127.0.0.1:${port}/session-mesh`);
    const isClosed = new Promise((resolve) => socket.on("close", resolve));
    await vi.waitFor(() => expect(accepted).toHaveLength(1));
    await transport.close();
    await isClosed;
    expect(await fetchText(`http://127.0.0.1:${port}/`)).toBe("200 the app");
  });
});
