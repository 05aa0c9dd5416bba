/**
 * Nodes that find each other by one DNS name, as pods behind a headless service do: same port, an
 * address each, and records that come and go.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import type { Mesh, MeshOptions } from "session-mesh";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { verdictOf } from "../../../../packages/session-mesh/src/health/verdict.js";
import { Discovery } from "../../../../packages/session-mesh/src/transports/discovery.js";
import { createNameLookup } from "../../../../packages/session-mesh/src/transports/discovery-lookup.js";
import { checkOptions } from "../../../../packages/session-mesh/src/settings/options.js";
import { createAuthority } from "../../../kit/networks/certificates.js";
import {
  closedLater,
  freePort,
  peersOf,
  SECRET,
  startNode,
  stored,
  until,
  untilLinked,
  whenOver,
} from "../../../kit/index.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";
import { DnsServer } from "./dns-server.js";

let dns: DnsServer;
let port: number;

beforeEach(async () => {
  dns = await new DnsServer().start();
  port = 0;
  whenOver(() => dns.stop());
});

/** A pod: of the loopback network each has an address of its own, and all the same port. */
async function startPod(host: string, options: MeshOptions = {}): Promise<Mesh> {
  const node = await startNode({
    node: host,
    secret: SECRET,
    listen: { host, port },
    seeds: port === 0 ? [] : [`dns:mesh.test:${port}`],
    discovery: { servers: [dns.address], intervalMs: 100 },
    ...options,
  });
  port = Number(new URL(node.address).port);
  return node;
}

/** Chooses the port that all pods have. */
async function choosePort(): Promise<void> {
  port = await freePort();
}

describe("a name that stands for this node too", retryIfBusy("the grace is short"), () => {
  const NAME = "mesh.shop.svc";
  const options = (): MeshOptions => ({ seeds: [`${NAME}:${port}`] });

  test("a new node is not ready while DNS gives only an answer from before its start", async () => {
    await choosePort();
    dns.set(NAME, "127.0.0.1");
    const old = await startPod("127.0.0.1", options());
    await until("the first node is ready", () => old.readiness().ready);
    // Nothing listens there, which by itself would let a node be ready alone at once.
    dns.set(NAME, "127.0.0.9");
    const fresh = await startPod("127.0.0.2", options());
    const control = await startPod("127.0.0.3", { seeds: [`127.0.0.9:${port}`] });
    await until("a node without such a name is ready", () => control.readiness().ready);
    expect(fresh.readiness().reasons).toEqual([
      expect.stringContaining("no other node was reached"),
    ]);
    dns.set(NAME, "127.0.0.1", "127.0.0.2");
    await until("the new node is ready", () => fresh.readiness().ready);
    await untilLinked(old, fresh);
  });

  test("the grace outlasts a DNS cache, unless it is set", () => {
    const graceOf = (more: MeshOptions): number =>
      checkOptions({ seeds: ["mesh:1"], ...more }).joinGraceMs;
    vi.stubEnv("KUBERNETES_SERVICE_HOST", "");
    expect([graceOf({}), graceOf({ advertise: "app-0.mesh:1" })]).toEqual([10_000, 45_000]);
    vi.stubEnv("KUBERNETES_SERVICE_HOST", "10.96.0.1");
    expect([graceOf({}), graceOf({ joinGraceMs: 5 })]).toEqual([45_000, 5]);
  });

  test("a node that listens on IPv4 and is dialled by IPv6 is not ready, and says why", async () => {
    await choosePort();
    const seeds = [`[::1]:${await freePort()}`];
    const node = await startPod("127.0.0.1", { advertise: `[::1]:${port}`, seeds, joinGraceMs: 0 });
    expect(node.readiness().message).toMatch(/listens only on IPv4\. Set `listen.host`/);
  });
});

describe("seeds by DNS name", retryIfBusy("lookups have short intervals and time-outs"), () => {
  test("every record is a seed: nodes that start together find one another", async () => {
    await choosePort();
    const hosts = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
    dns.set("mesh.test", ...hosts);
    const pods = await Promise.all(hosts.map((host) => startPod(host)));
    await untilLinked(...pods);
  });

  test("status names a host without a node, but no spare address, scale-down or forgotten seed", async () => {
    await choosePort();
    dns.set("a.test", "127.0.0.1", "::1");
    for (const [at, name] of ["b", "c", "d"].entries())
      dns.set(`${name}.test`, `127.0.0.${at + 2}`);
    const seeds = ["a", "b", "c", "d"].map((name) => `${name}.test:${port}`);
    const start = (host: number) => startPod(`127.0.0.${host}`, { seeds });
    const headline = (node: Mesh) =>
      expect.poll(async () => verdictOf(await node.inspector.cluster()).headline, {
        timeout: 15_000,
      });
    const [a, b, c] = await Promise.all([start(1), start(2), start(3)]);
    await headline(a).toBe(
      `3 nodes run and are connected. No node answers at the seed ws://127.0.0.4:${port}, so a machine may be missing.`,
    );
    expect(a.problems.forget(`ws://127.0.0.4:${port}`)).toBe("forgotten");
    await headline(b).toMatch(/^No problem found: 3 /);

    await c.close();
    await b.close();
    const next = await start(2);
    await until("both seeds have failed", () => {
      return (
        next.health().seeds.filter(({ isEmpty, address }) => isEmpty && address.includes("127."))
          .length === 2
      );
    });
    await headline(next).toMatch(/^No problem found: 2 /);
  });

  test("a plain host name works like dns:, also beside seeds that are addresses", async () => {
    await choosePort();
    dns.set("mesh.test", "127.0.0.2");
    const a = await startPod("127.0.0.1", { seeds: [] });
    const b = await startPod("127.0.0.2", { seeds: [] });
    const seeds = [a.address, `mesh.test:${port}`];
    const c = await startPod("127.0.0.3", { seeds });
    await untilLinked(a, b, c);
  });

  test("a lookup interval of two months does not overflow into constant lookups", async () => {
    const servers = [dns.address];
    dns.set("seldom.test", "127.0.0.9");
    dns.set("often.test", "127.0.0.9");
    const startAsking = (name: string, intervalMs: number): Promise<Mesh> =>
      startNode({ secret: SECRET, seeds: [`dns:${name}:1`], discovery: { servers, intervalMs } });
    await startAsking("seldom.test", 60 * 86_400_000);
    await startAsking("often.test", 20);
    await vi.waitFor(() => expect(dns.questionsAbout("often.test")).toBeGreaterThan(20));
    // One for each type of address.
    expect(dns.questionsAbout("seldom.test")).toBe(2);
  });

  test("a repeated lookup finds a new node and drops one that left", async () => {
    await choosePort();
    const dialled = new Set<string>();
    const onEvent: MeshOptions["onEvent"] = (event) => {
      if (event.type === "link-opened") dialled.add(event.address);
    };
    dns.set("mesh.test", "127.0.0.1");
    const a = await startPod("127.0.0.1", { onEvent });
    await vi.waitFor(() => expect(dns.questionsAbout("mesh.test")).toBeGreaterThan(4));
    // It has no seeds, so the others find it only by repeating the lookup.
    const b = await startPod("127.0.0.2", { seeds: [] });
    expect(peersOf(a)).toEqual([]);
    dns.set("mesh.test", "127.0.0.1", "127.0.0.2");
    await untilLinked(a, b);
    expect([...dialled]).toEqual([b.address]);
  });

  test("AAAA records count beside A records, each with the port and the path of the seed", async () => {
    dns.set("mesh.test", "127.0.0.1", "::1", "127.0.0.2");
    const lookup = createNameLookup([dns.address]);
    const seed = "wss://mesh.test:7946/other";
    const discovery = new Discovery([seed], { lookup, intervalMs: 60_000, log: () => {} });
    expect(discovery.seeds()).toEqual([seed]);
    const found = await new Promise((resolve) => {
      discovery.start("wss://127.0.0.2:7946/other", resolve);
    });
    discovery.stop();
    const addresses = ["wss://127.0.0.1:7946/other", "wss://[::1]:7946/other"];
    expect(found).toEqual(addresses);
    expect(discovery.seeds()).toEqual(addresses);
    expect(discovery.nameOf("wss://[::1]:7946/other")).toBe("mesh.test");
    expect(discovery.nameOf("wss://127.0.0.9:7946/other")).toBeUndefined();
  });

  test("the machine's own resolver finds names of its hosts file", async () => {
    expect(await createNameLookup(undefined).addressesOf("localhost")).toContain("127.0.0.1");
  });

  test("a node keeps the last known addresses and warns once while DNS fails", async () => {
    await choosePort();
    const lines: string[] = [];
    const log = (line: string): void => void lines.push(line);
    dns.set("mesh.test", "127.0.0.1", "127.0.0.2");
    const a = await startPod("127.0.0.1", { log });
    const b = await startPod("127.0.0.2");
    await untilLinked(a, b);
    dns.isFailing = true;
    const asked = dns.questionsAbout("mesh.test");
    await vi.waitFor(() => expect(lines).toHaveLength(1));
    await vi.waitFor(
      () => expect(dns.questionsAbout("mesh.test")).toBeGreaterThan(asked + 8),
      5_000,
    );
    expect(lines).toEqual([
      expect.stringContaining("127.0.0.1: Cannot look up mesh.test (ESERVFAIL)."),
    ]);
    // Without its seed the node would not look for a peer that it has forgotten.
    await b.close({ drain: false });
    const again = await startPod("127.0.0.2", { seeds: [] });
    await untilLinked(a, again);
    dns.isFailing = false;
    await vi.waitFor(() => expect(lines.at(-1)).toMatch(/mesh.test can be looked up again/), 5_000);
    expect(lines).toHaveLength(2);
  });

  test("a name without records is retried, and keeps the node unready", async () => {
    await choosePort();
    const a = await startPod("127.0.0.1", { joinGraceMs: 60_000 });
    await vi.waitFor(() => expect(dns.questionsAbout("mesh.test")).toBeGreaterThan(3));
    expect(a.readiness().reasons).toEqual([
      expect.stringMatching(/^no other node was reached yet/),
    ]);
    const b = await startPod("127.0.0.2", { seeds: [] });
    dns.set("mesh.test", "127.0.0.2");
    await untilLinked(a, b);
    // A link opens before the list of members that comes over it.
    await vi.waitFor(
      () => expect(a.readiness()).toMatchObject({ ready: true, reasons: [] }),
      5_000,
    );
  });

  test("a node that discovers only itself is ready and runs standalone", async () => {
    await choosePort();
    dns.set("mesh.test", "127.0.0.1");
    const a = await startPod("127.0.0.1", { joinGraceMs: 60_000 });
    await vi.waitFor(() => expect(a.readiness()).toMatchObject({ ready: true, reasons: [] }));
    expect(peersOf(a)).toEqual([]);
  });

  test("a node that is advertised by name knows its own addresses, and its own name among the seeds", async () => {
    dns.set("mesh.test", "127.0.0.1", "127.0.0.2");
    dns.set("app-0.mesh.test", "127.0.0.1");
    const lookup = createNameLookup([dns.address]);
    const named = ["ws://mesh.test:7946", "ws://app-0.mesh.test:7946"];
    const discovery = new Discovery(named, { lookup, intervalMs: 60_000, log: () => {} });
    const found = await new Promise((resolve) => {
      discovery.start("ws://app-0.mesh.test:7946", resolve);
    });
    discovery.stop();
    expect(found).toEqual(["ws://127.0.0.2:7946"]);
  });

  test("P12: with TLS a node found by a name must have a certificate for that name", async () => {
    const authority = createAuthority("mesh authority");
    const ca = authority.cert;
    const named = { tls: { ...authority.issue("mesh.test"), ca } };
    const a = await startPod("127.0.0.1", { listen: { host: "127.0.0.1", port: 0, ...named } });
    const astray = await startPod("127.0.0.2", {
      seeds: [],
      listen: { host: "127.0.0.2", port, tls: { ...authority.issue("other.test"), ca } },
    });
    dns.set("mesh.test", "127.0.0.1", "127.0.0.2");
    const b = await startPod("127.0.0.3", { listen: { host: "127.0.0.3", port, ...named } });
    await untilLinked(a, b);
    expect(peersOf(astray)).toEqual([]);
  });

  test("closing ends the lookups", async () => {
    await choosePort();
    const a = await startPod("127.0.0.1");
    await vi.waitFor(() => expect(dns.questionsAbout("mesh.test")).toBeGreaterThan(2));
    await a.close();
    const asked = dns.questionsAbout("mesh.test");
    await startPod("127.0.0.2", { seeds: [`dns:clock.test:${port}`] });
    await vi.waitFor(() => expect(dns.questionsAbout("clock.test")).toBeGreaterThan(8), 5_000);
    expect(dns.questionsAbout("mesh.test")).toBe(asked);
  });
});

test("P7: a job that closes before its first lookup has ended delivers its logout", async () => {
  dns.set("mesh.test", "127.0.0.2");
  const server = await startPod("127.0.0.2");
  const id = await stored(server, { user: "ada" });
  const job = await startPod("127.0.0.3");
  await job.sessions.destroy(id);
  expect(await job.close()).toMatchObject({ confirmed: true });
  expect(server.sessions.open(id).status).not.toBe("found");
});

/** `waits` records each wait of a close for its answer. */
async function startSilentDns() {
  const silent = closedLater(createSocket("udp4").bind(0, "127.0.0.1"));
  await once(silent, "listening");
  const waits = vi.spyOn(Discovery.prototype, "awaitFirstLookup");
  return { discovery: { servers: [`127.0.0.1:${silent.address().port}`] }, waits };
}

test("a job that has a peer does not wait for a silent DNS", async () => {
  const { discovery, waits } = await startSilentDns();
  const server = await startPod("127.0.0.1");
  const job = await startPod("127.0.0.3", {
    seeds: [server.address, "dns:mesh.test:7946"],
    discovery,
  });
  await untilLinked(server, job);
  await job.sessions.destroy("an-id");
  expect(await job.close()).toMatchObject({ confirmed: true });
  expect(waits).not.toHaveBeenCalled();
});

test.each(["its deadline", "a second close"])(
  "%s ends a job's wait for a silent DNS",
  async (how) => {
    const { discovery, waits } = await startSilentDns();
    const job = await startPod("127.0.0.3", { seeds: ["dns:mesh.test:7946"], discovery });
    await job.sessions.destroy("an-id");
    const closing = job.close(how === "its deadline" ? { deadlineMs: 1 } : {});
    if (how === "a second close") await job.close({ drain: false });
    expect(await closing).toMatchObject({ confirmed: false });
    expect(waits.mock.contexts).toMatchObject([{ isStarting: true }]);
  },
);
