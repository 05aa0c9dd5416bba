/** P7: leaving on a signal, with a real server and clients that keep their connections. */
import { hasSubscribers } from "node:diagnostics_channel";
import { once } from "node:events";
import { stat } from "node:fs/promises";
import { Agent, createServer, get, type IncomingMessage } from "node:http";
import { connect as connectHttp2, createServer as createHttp2Server } from "node:http2";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeEach, describe, expect, test, vi } from "vitest";
import {
  listen,
  listenOnLoopback,
  SECRET,
  startNode,
  untilLinked,
  whenOver,
} from "../../../../test/kit/index.js";
import { tapped } from "../../../../test/kit/transports/tap.js";
import { type DrainOnSignalOptions, drainOnSignal } from "./drain-on-signal.js";
import { liveness, readiness } from "./http-probes.js";
import type { Mesh } from "../node/mesh.js";
import type { MeshOptions } from "../settings/options.js";
import { createMemoryStorage } from "../storage/memory.js";
import { createMemoryNetwork, type MemoryNetwork } from "../transports/memory.js";

const SIGNAL = "SIGUSR2";

let network: MemoryNetwork;

beforeEach(() => {
  network = createMemoryNetwork();
});

async function node(name: string, seeds: string[] = [], options: MeshOptions = {}): Promise<Mesh> {
  const transport = network.transport(name);
  const own = { node: name, transport, seeds, ...options };
  return startNode({ acks: 0, ...own });
}

async function app(mesh: Mesh, options: DrainOnSignalOptions = {}) {
  const slow: (() => void)[] = [];
  const ready = readiness(mesh);
  const server = createServer((request, response) => {
    if (request.url === "/ready") ready(request, response);
    else if (request.url === "/slow") slow.push(() => response.end("slow"));
    else response.end("quick");
  });
  const url = await listen(server);
  const lines: string[] = [];
  const exits: number[] = [];
  const exited = new Promise<number>((resolve) => {
    const exit = (code: number): void => {
      exits.push(code);
      resolve(code);
    };
    const log = (line: string): void => void lines.push(line);
    const timing = { readinessDelayMs: 200, deadlineMs: 3_000 };
    whenOver(drainOnSignal(mesh, server, { ...timing, signals: [SIGNAL], exit, log, ...options }));
  });
  /** Finishes the requests to /slow. */
  const finishSlow = (): void => {
    for (const finish of slow.splice(0)) finish();
  };
  return { mesh, server, url, lines, exits, exited, finishSlow };
}

function keepAliveAgent(): Agent {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  whenOver(() => agent.destroy());
  return agent;
}

async function fetchFrom(url: string, agent?: Agent) {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, agent ? { agent } : {}, resolve).on("error", reject);
  });
  let text = "";
  for await (const chunk of response) text += String(chunk);
  return { status: response.statusCode, text, connection: response.headers.connection };
}

const send = (): void => void process.emit(SIGNAL);

async function pair(): Promise<[Mesh, Mesh]> {
  const a = await node("a");
  const b = await node("b", ["memory://a"]);
  await vi.waitFor(() => expect(a.status().members[1]?.isLinked).toBe(true));
  return [a, b];
}

describe("draining on a signal with a peer", () => {
  test("the node turns unready at once, accepts requests during the delay, and exits 0", async () => {
    const [a, b] = await pair();
    const session = a.sessions.create();
    await session.commit();
    const { url, exited, lines } = await app(a);
    expect((await fetchFrom(`${url}/ready`)).status).toBe(200);
    send();
    const ready = await fetchFrom(`${url}/ready`);
    expect(ready.status).toBe(503);
    expect(JSON.parse(ready.text)).toEqual({
      filled: 1,
      warnings: [],
      node: "a",
      ready: false,
      message: "Not ready: the node is leaving. Restart it once it has drained.",
      reasons: ["the node is leaving"],
    });
    expect((await fetchFrom(url)).text).toBe("quick");
    expect(await exited).toBe(0);
    expect(lines).toEqual([]);
    await expect(fetchFrom(url)).rejects.toThrow(/ECONNREFUSED/);
    expect(b.sessions.open(session.id).status).toBe("found");
    expect(b.status().members.find(({ node: id }) => id === "a")?.state).toBe("left");
  });

  test.each([
    ["at once", () => undefined],
    ["after other promises", () => Promise.resolve().then(() => {})],
  ])("the port stays open for a delay that the app's listener begins %s", async (_, prepare) => {
    const [a] = await pair();
    const { url, server, exited } = await app(a, { deadlineMs: 60_000 });
    const seen: unknown[] = [];
    process.once(SIGNAL, async () => {
      await prepare();
      await sleep(1_500);
      seen.push((await fetchFrom(url)).text);
      server.close();
    });
    await sleep(0);
    send();
    expect([await exited, seen]).toEqual([0, ["quick"]]);
  });

  test("the port closes while the app's listener waits for input and output, as for a database", async () => {
    const [a] = await pair();
    const { server, exited } = await app(a, { deadlineMs: 60_000 });
    const seen: boolean[] = [];
    process.once(SIGNAL, async () => {
      for (let count = 0; count < 100; count++) await stat(".");
      seen.push(server.listening);
    });
    await sleep(0);
    send();
    expect([await exited, seen]).toEqual([0, [false]]);
  });

  test("the port closes although the app's listener waits for that", async () => {
    const [a] = await pair();
    const { server, exited } = await app(a, { deadlineMs: 600_000 });
    process.once(SIGNAL, () => once(server, "close"));
    await sleep(0);
    send();
    expect(await exited).toBe(0);
  });

  test("a keep-alive client is never reset: its connection ends with a response", async () => {
    const [a] = await pair();
    const { url, exited } = await app(a, { readinessDelayMs: 400 });
    const agent = keepAliveAgent();
    expect((await fetchFrom(url, agent)).connection).toBe("keep-alive");
    send();
    const connections: (string | undefined)[] = [];
    // As long as a balancer may take that has not noticed yet.
    for (const untilMs = performance.now() + 350; performance.now() < untilMs;) {
      const { connection, text } = await fetchFrom(url, agent);
      expect(text).toBe("quick");
      connections.push(connection);
    }
    expect(connections[0]).toBe("keep-alive");
    expect(connections.at(-1)).toBe("close");
    expect(await exited).toBe(0);
  });

  test("a request under way is finished before the mesh leaves, and ends its connection", async () => {
    const [a, b] = await pair();
    const { url, exited, exits, finishSlow } = await app(a, { readinessDelayMs: 50 });
    const slow = fetchFrom(`${url}/slow`, keepAliveAgent());
    await vi.waitFor(async () => expect((await fetchFrom(url)).text).toBe("quick"));
    send();
    await vi.waitFor(() => expect(fetchFrom(url)).rejects.toThrow(/ECONNREFUSED/));
    expect(exits).toEqual([]);
    expect(b.status().members.find(({ node: id }) => id === "a")?.state).toBe("alive");
    const late = a.sessions.create();
    await late.commit();
    finishSlow();
    expect(await slow).toMatchObject({ text: "slow", connection: "close" });
    expect(await exited).toBe(0);
    expect(b.sessions.open(late.id).status).toBe("found");
  });

  test("HTTP/2: a request under way is finished, idle clients are let go, and the mesh drains", async () => {
    const [a, b] = await pair();
    const waiting: (() => void)[] = [];
    const server = createHttp2Server((_, response) => {
      waiting.push(() => response.end("slow"));
    });
    const port = await listenOnLoopback(server);
    const exited = new Promise<number>((exit) => {
      const timing = { readinessDelayMs: 50, deadlineMs: 20_000 };
      whenOver(drainOnSignal(a, server, { ...timing, signals: [SIGNAL], exit, log: () => {} }));
    });
    const [idle, busy] = [1, 2].map(() => connectHttp2(`http://127.0.0.1:${port}`));
    const isLetGo = once(idle!, "close");
    const slow = busy!.request({ ":path": "/" });
    await vi.waitFor(() => expect(waiting).toHaveLength(1));
    send();
    await isLetGo;
    const late = a.sessions.create();
    await late.commit();
    for (const finish of waiting) finish();
    expect(Buffer.concat(await slow.toArray()).toString()).toBe("slow");
    expect(await exited).toBe(0);
    expect(b.sessions.open(late.id).status).toBe("found");
  });

  test("a request that never ends, and a client that never asks, are cut at the deadline", async () => {
    const [a] = await pair();
    const { url, exited } = await app(a, { readinessDelayMs: 10, deadlineMs: 500 });
    const isCut = expect(fetchFrom(`${url}/slow`)).rejects.toThrow(/socket hang up|ECONNRESET/);
    const silent = connect(Number(new URL(url).port), "127.0.0.1");
    silent.on("error", () => {});
    await vi.waitFor(async () => expect((await fetchFrom(url)).text).toBe("quick"));
    send();
    await isCut;
    expect(await exited).toBe(0);
    silent.destroy();
  });

  test("the node exits 1 and counts the sessions at risk when a peer does not confirm in time", async () => {
    const a = await node("a");
    // It stops hearing while its connections stay open, as a frozen process does.
    let isDeaf = false;
    const ear = tapped(network.transport("b"), (frame, pass) => isDeaf || pass(frame));
    const b = await startNode({ node: "b", transport: ear, seeds: ["memory://a"], log: () => {} });
    await vi.waitFor(() => expect(a.status().members[1]?.isLinked).toBe(true));
    isDeaf = true;
    for (let i = 0; i < 3; i++) await a.sessions.create().commit();
    const { exited, lines } = await app(a, { readinessDelayMs: 10, deadlineMs: 400 });
    send();
    expect(await exited).toBe(1);
    expect(lines.join()).toMatch(/not every node confirmed in time.* 3 sessions may be lost/);
    expect(b.isAlive).toBe(true);
  });
});

test("P7: nodes with storage that are told to stop at once all exit 0", async () => {
  const storage = () => ({ storage: createMemoryStorage() });
  const a = await node("a", [], storage());
  const others = [
    await node("b", ["memory://a"], storage()),
    await node("c", ["memory://a"], storage()),
  ];
  const all = [a, ...others];
  await untilLinked(...all);
  for (const mesh of all) await mesh.sessions.create().commit();
  const apps = await Promise.all(all.map((mesh) => app(mesh)));
  send();
  expect(await Promise.all(apps.map(({ exited }) => exited))).toEqual([0, 0, 0]);
});

describe("draining on a signal without peers", () => {
  test("the node skips the delay, finishes its requests, and exits 1 with its session count", async () => {
    const a = await node("a");
    await a.sessions.create().commit();
    const longerThanTheTest = { readinessDelayMs: 300_000, deadlineMs: 600_000 };
    const { url, exited, exits, lines, finishSlow } = await app(a, longerThanTheTest);
    const slow = fetchFrom(`${url}/slow`);
    await vi.waitFor(async () => expect((await fetchFrom(url)).text).toBe("quick"));
    send();
    await vi.waitFor(() => expect(fetchFrom(url)).rejects.toThrow(/ECONNREFUSED/));
    expect(exits).toEqual([]);
    finishSlow();
    expect((await slow).text).toBe("slow");
    expect(await exited).toBe(1);
    expect(lines.join()).toMatch(
      /\[session-mesh\] a: .*no other node was reached.* 1 session may be lost\./,
    );
  });

  test("the node exits 0 and logs it when all sessions are on its disk", async () => {
    const a = await node("a", [], { storage: createMemoryStorage() });
    await a.sessions.create().commit();
    const { exited, lines } = await app(a);
    send();
    expect(await exited).toBe(0);
    expect(lines).toEqual([
      expect.stringMatching(
        /^\[session-mesh\] a: Stopped as the last node. Its disk has 1 session\./,
      ),
    ]);
  });

  test("the node exits 0 when it has no sessions", async () => {
    const { exited } = await app(await node("a"));
    send();
    expect(await exited).toBe(0);
  });

  test("a second signal exits at once", async () => {
    const { url, exits, finishSlow } = await app(await node("a"));
    const slow = fetchFrom(`${url}/slow`);
    await vi.waitFor(async () => expect((await fetchFrom(url)).text).toBe("quick"));
    send();
    expect(exits).toEqual([]);
    send();
    expect(exits).toEqual([1]);
    finishSlow();
    await slow;
  });
});

test("nothing stays subscribed after the node has closed", async () => {
  const server = createServer();
  const subscriptions = (): unknown[] => [
    hasSubscribers("http.server.request.start"),
    server.listenerCount("request"),
    process.listenerCount(SIGNAL),
    process.listenerCount("newListener"),
  ];
  const before = subscriptions();
  const starting = node("a");
  whenOver(drainOnSignal(starting, { signals: [SIGNAL] }));
  whenOver(drainOnSignal(await starting, server, { signals: [SIGNAL] }));
  expect(subscriptions()).not.toEqual(before);
  await (await starting).close();
  expect(subscriptions()).toEqual(before);
});

test("options that leave no time for requests are refused with the remedy", async () => {
  const a = await node("a");
  const server = createServer();
  const withDeadline = (deadlineMs: number) => () => drainOnSignal(a, server, { deadlineMs });
  expect(withDeadline(5_000)).toThrow(/`deadlineMs` \(5000\).*`readinessDelayMs` \(5000\)/);
  expect(withDeadline(Number.POSITIVE_INFINITY)).toThrow(/Set a finite value/);
});

test("liveness does not ask the peers, and answers HEAD-like probes without a body to cache", async () => {
  const a = await node("a", ["memory://nobody"]);
  const alive = liveness(a);
  const url = await listen(createServer((request, response) => alive(request, response)));
  expect(await fetchFrom(url)).toMatchObject({ status: 200, text: '{"node":"a","alive":true}' });
  expect(a.readiness().ready).toBe(false);
});

describe("P7: the last pod", () => {
  beforeEach(() => void vi.stubEnv("KUBERNETES_SERVICE_HOST", "127.0.0.1"));
  const patient = { deadlineMs: 60_000 };
  /** The name is never looked up, since the network is in memory. */
  const ofService = { seeds: ["ws://shop.test:7946"], secret: SECRET, joinGraceMs: 0 };

  async function holder(options: MeshOptions = {}): Promise<Mesh> {
    const mesh = await node("a", [], options);
    await mesh.sessions.create().commit();
    return mesh;
  }

  test.each([1, 2])("drains to a later successor, when %i stop at once", async (count) => {
    const meshes = [await holder()];
    if (count > 1) meshes.push(await node("b", [meshes[0]!.address]));
    await untilLinked(...meshes);
    const pods = await Promise.all(
      meshes.map((mesh) => app(mesh, { ...patient, awaitSuccessor: true })),
    );
    send();
    const log = (): string => pods.flatMap(({ lines }) => lines).join();
    await vi.waitFor(() => expect(log()).toContain("SM_AWAITING_SUCCESSOR"), 10_000);
    expect(meshes[0]!.readiness().ready).toBe(count === 1);
    const next = await node(
      "c",
      meshes.map(({ address }) => address),
    );
    for (const { exited } of pods) expect(await exited).toBe(0);
    const { hot, cold } = next.health().sessions;
    expect(hot + cold).toBe(1);
  });

  test("gives up at its deadline", async () => {
    const pod = await app(await holder(ofService), { deadlineMs: 500 });
    send();
    expect(await pod.exited).toBe(1);
    expect(pod.lines.at(-1)).toContain("For a slow successor");
  });

  test.each([
    ["without seeds", []],
    ["with seeds in its own pod", ["ws://127.0.0.1:7946"]],
  ])("does not wait %s, since no other pod can find it", async (_name, seeds) => {
    const pod = await app(await holder({ seeds }), patient);
    send();
    expect(await pod.exited).toBe(1);
    expect(pod.lines).toEqual([expect.not.stringContaining("deadlineMs")]);
  });

  test("does not wait if that is switched off, nor advise a longer deadline", async () => {
    vi.stubEnv("SESSION_MESH_DRAIN_AWAIT_SUCCESSOR", "false");
    const pod = await app(await holder(ofService), patient);
    send();
    expect(await pod.exited).toBe(1);
    expect(pod.lines).toEqual([expect.not.stringContaining("deadlineMs")]);
  });

  test.each([
    ["with storage", () => holder({ ...ofService, storage: createMemoryStorage() })],
    ["without sessions", () => node("a", [], ofService)],
  ])("does not wait %s", async (_name, start) => {
    const pod = await app(await start(), patient);
    send();
    expect(await pod.exited).toBe(0);
    expect(pod.lines.join()).not.toContain("SM_AWAITING_SUCCESSOR");
  });
});
