/** Each call into ws and simple-peer fails once. That may cost the connection, and nothing else. */
import { once } from "node:events";
import type { Socket } from "node:net";
import wrtc from "@roamhq/wrtc";
import { createMesh, type Mesh, type MeshOptions } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import { createWebRtcTransport } from "session-mesh/webrtc";
import { expect, test, vi } from "vitest";
import { WebSocket } from "ws";
import { createSwitchboard } from "../../../kit/transports/switchboard.js";
import { type Failure, failEachCall, tried } from "./calls.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";

vi.mock("ws", async (load) => {
  const { failMethods, throws } = await import("./calls.js");
  const ws = await load<typeof import("ws")>();
  // These methods have no `throw` in ws 8 (lib/websocket.js). They fail by losing their socket.
  const breaks: Failure = (socket: { _socket?: Socket }, proceed) => {
    socket._socket?.destroy(new Error("ECONNRESET"));
    return proceed();
  };
  failMethods(ws.WebSocket.prototype, { send: throws, close: throws, ping: throws });
  failMethods(ws.WebSocket.prototype, { pause: breaks, resume: breaks, terminate: breaks });
  failMethods(ws.WebSocketServer.prototype, { handleUpgrade: throws });
  return failMethods({ ...ws }, { WebSocket: throws });
});

vi.mock("simple-peer/simplepeer.min.js", async (load) => {
  const { failable, failMethods, throws } = await import("./calls.js");
  const { default: Peer } = await load<{ default: { prototype: object } }>();
  const destroy: Failure = (peer: { destroy(error: Error): void }) =>
    peer.destroy(new Error("the connection failed"));
  failMethods(Peer.prototype, { signal: throws, send: throws, destroy });
  return { default: failable("SimplePeer", Peer, throws) };
});

vi.setConfig({ testTimeout: 240_000, hookTimeout: 240_000 });

const start = (options: MeshOptions = {}): Promise<Mesh> =>
  createMesh({ log: () => {}, ...options });

const failedIn = (folder: string): string[] => {
  const places = [...tried].filter((place) => place.includes(folder));
  return [...new Set(places.map((place) => place.split(" ")[1] ?? ""))].sort();
};

test("two nodes replicate and stop when any one call into ws fails", async () => {
  const problems = await failEachCall(/transports\//, async () => {
    await using first = await start();
    await using second = await start({ seeds: [first.address] });
    const session = first.sessions.create();
    // More than a connection reads in one turn, so that it is paused.
    session.value["large"] = "x".repeat(200_000);
    await session.commit();
    await vi.waitFor(() => expect(second.sessions.open(session.id).status).toBe("found"), 30_000);
    const stranger = new WebSocket(first.address).on("error", () => {});
    stranger.on("open", () => stranger.send("a text frame"));
    await new Promise((closed) => stranger.on("close", closed));
    expect([first.isAlive, second.isAlive]).toEqual([true, true]);
  });
  expect(problems).toEqual([]);
  expect(failedIn("transports/").join(" ")).toBe(
    "WebSocket close handleUpgrade pause resume send terminate",
  );
});

test("a room relays again after any one call into ws has failed", async () => {
  await using mesh = await start();
  const intervals = vi.spyOn(globalThis, "setInterval");
  const problems = await failEachCall(/room-relay/, async () => {
    const admin = createAdmin(mesh, { rooms: true });
    const room = new URL(`/rooms/${"0".repeat(32)}`, await admin.listen({ port: 0 }));
    await vi.waitFor(async () => {
      const [one, other] = [new WebSocket(room), new WebSocket(room)];
      await Promise.all([once(one, "open"), once(other, "open")]);
      one.send("an offer");
      const [heard] = await Promise.race([once(other, "message"), once(other, "close")]);
      expect(String(heard)).toBe("an offer");
    });
    const [ping] = intervals.mock.calls.findLast(([, everyMs]) => everyMs === 20_000) ?? [];
    ping?.();
    ping?.();
    await admin.close();
  });
  expect(problems).toEqual([]);
  expect(failedIn("room-relay")).toEqual(["handleUpgrade", "ping", "send", "terminate"]);
});

test(
  "a WebRTC transport delivers after any one call into simple-peer has failed",
  retryIfBusy("WebRTC gives up on a slow connection"),
  async () => {
    const problems = await failEachCall(/webrtc\//, async () => {
      const switchboard = createSwitchboard();
      const create = (): ReturnType<typeof createWebRtcTransport> =>
        createWebRtcTransport({ signalling: switchboard.createEnd(), wrtc, frameBytesMax: 100 });
      const [caller, callee] = [create(), create()];
      const listener = { received: vi.fn<() => void>(), closed: () => {} };
      const address = await callee.listen(() => listener);
      await caller.listen(() => listener);
      const dial = (): void =>
        caller.dial(address, {
          opened: (connection) => (connection.send(new Uint8Array(1)), listener),
          failed: () => {},
        });
      // One failure can end only one of the two calls.
      dial();
      dial();
      await vi.waitFor(() => expect(listener.received).toHaveBeenCalled(), 30_000);
      await Promise.all([caller.close(), callee.close()]);
    });
    expect(problems).toEqual([]);
    expect(failedIn("webrtc/")).toEqual(["SimplePeer", "destroy", "send", "signal"]);
  },
);
