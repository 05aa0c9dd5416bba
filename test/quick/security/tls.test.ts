/** P12: TLS between nodes, with an authority of one's own and certificates on both sides. */
import { createServer } from "node:https";
import { connect } from "node:net";
import { describe, expect, test, vi } from "vitest";
import type { DialTls } from "../../../packages/session-mesh/src/transports/tls-options.js";
import { createWebSocketTransport } from "../../../packages/session-mesh/src/transports/ws.js";
import {
  closedLater,
  listen as serve,
  peersOf,
  portOf,
  SECRET,
  startNode,
  untilLinked,
} from "../../kit/index.js";
import { createAuthority } from "../../kit/networks/certificates.js";

const authority = createAuthority("mesh authority");
const stranger = createAuthority("another authority");
const ca = authority.cert;

/** Why a dial with these TLS options fails; "opened" when it does not. */
function dialOutcome(address: string, tls: DialTls): Promise<string> {
  const place = { host: "127.0.0.1", port: 0 };
  const transport = closedLater(createWebSocketTransport(place, { frameBytesMax: 1_000, tls }));
  return new Promise((resolve) => {
    const opened = () => (resolve("opened"), { received() {}, closed() {} });
    transport.dial(address, { opened, failed: resolve });
  });
}

describe("P12: nodes that speak TLS", () => {
  test("find each other by addresses without a scheme, and know each other's as wss://", async () => {
    const listen = { tls: { ...authority.issue("127.0.0.1"), ca } };
    const a = await startNode({ node: "a", secret: SECRET, listen });
    expect(a.address).toMatch(/^wss:\/\/127\.0\.0\.1:\d+$/);
    const seed = a.address.replace("wss://", "");
    const b = await startNode({ node: "b", secret: SECRET, listen, seeds: [seed] });
    const c = await startNode({ node: "c", secret: SECRET, listen, seeds: [seed] });
    await untilLinked(a, b, c);
    const known = c.status().members.map(({ address }) => address);
    expect(known.sort()).toEqual([a.address, b.address, c.address].sort());
  });

  test("admit only nodes signed by the authority when client certificates are required", async () => {
    const own = (): { key: string; cert: string } => authority.issue("127.0.0.1");
    const listen = { tls: { ...own(), ca, requestCert: true } };
    const a = await startNode({ node: "a", secret: SECRET, listen });
    const b = await startNode({ node: "b", secret: SECRET, listen, seeds: [a.address] });
    await untilLinked(a, b);
    expect(await dialOutcome(a.address, { ca, ...own() })).toBe("opened");
    expect(await dialOutcome(a.address, { ca })).toMatch(/certificate required|hang up|RESET/);
    const foreign = { ca, ...stranger.issue("127.0.0.1") };
    expect(await dialOutcome(a.address, foreign)).toMatch(/unknown ca|hang up|RESET/);
    expect(peersOf(a)).toEqual(["b"]);
  });

  test.each([
    ["of another authority", stranger.issue("127.0.0.1"), /certificate/],
    ["for another address", authority.issue("10.0.0.1"), /does not match certificate's altnames/],
    ["for a name only", authority.issue("mesh.test"), /does not match certificate's altnames/],
  ])("refuse a node with a certificate %s", async (_name, identity, reason) => {
    const a = await startNode({ secret: SECRET, listen: { tls: identity } });
    expect(await dialOutcome(a.address, { ca })).toMatch(reason);
  });

  test("a shared certificate name works when nodes are dialled by address", async () => {
    const listen = { tls: { ...authority.issue("mesh.test"), ca } };
    const a = await startNode({ node: "a", secret: SECRET, listen });
    const tls = { ca, servername: "mesh.test" };
    const b = await startNode({ node: "b", secret: SECRET, listen, tls, seeds: [a.address] });
    await untilLinked(a, b);
  });

  test("link through an app's own TLS server", async () => {
    const server = createServer(authority.issue("127.0.0.1"));
    const port = portOf(await serve(server));
    const a = await startNode({ node: "a", secret: SECRET, listen: { server }, tls: { ca } });
    expect(a.address).toBe(`wss://127.0.0.1:${port}`);
    const seeds = [a.address];
    const b = await startNode({ node: "b", secret: SECRET, tls: { ca }, seeds });
    await untilLinked(a, b);
  });

  test("workers of one app find each other, and advertise the port that each took", async () => {
    vi.stubEnv("pm_id", "0");
    const tls = { ...authority.issue("127.0.0.1"), ca, requestCert: true };
    const port = 25_000 + (process.pid % 900);
    const options = {
      node: "web",
      secret: SECRET,
      advertise: `127.0.0.1:${port}`,
      listen: { host: "0.0.0.0", port, tls },
    };
    const [a, b] = [await startNode(options), await startNode(options)];
    await untilLinked(a, b);
    expect([a, b].map(({ node }) => node)).toEqual(["web", `web-${port + 1}`]);
    expect(b.address).toBe(`wss://127.0.0.1:${port + 1}`);
  });

  test("still refuse a node with the wrong secret", async () => {
    const listen = { tls: { ...authority.issue("127.0.0.1"), ca } };
    const a = await startNode({ node: "a", secret: SECRET, listen });
    const wrong = "another secret, long enough";
    const b = await startNode({ node: "b", secret: wrong, listen, seeds: [a.address] });
    const refusal = { address: a.address, code: "proof", byPeer: true };
    await vi.waitFor(() => expect(b.status().refusals).toMatchObject([refusal]));
    expect(peersOf(a)).toEqual([]);
  });

  test("a plaintext or stalled client does not block other connections", async () => {
    const listen = { tls: { ...authority.issue("127.0.0.1"), ca } };
    const a = await startNode({ node: "a", secret: SECRET, listen });
    const { hostname, port } = new URL(a.address);
    const silent = Array.from({ length: 50 }, () => connect(Number(port), hostname));
    for (const socket of silent.slice(25)) socket.write(Buffer.from("16030102000100", "hex"));
    try {
      expect(await dialOutcome(`ws://${hostname}:${port}`, {})).toMatch(/hang up|RESET/);
      const b = await startNode({ node: "b", secret: SECRET, listen, seeds: [a.address] });
      await untilLinked(a, b);
    } finally {
      for (const socket of silent) socket.destroy();
    }
  });
});
