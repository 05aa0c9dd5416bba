/**
 * Links over WebRTC beside links over WebSockets: from commit to confirmed between two nodes, and bytes
 * a second between two transports; all in this process, with a secret.
 */
import wrtc from "@roamhq/wrtc";
import { createMesh, type Mesh, type Transport } from "session-mesh";
import { createWebRtcTransport, webRtc } from "session-mesh/webrtc";
import { createWebSocketTransport } from "../../packages/session-mesh/src/transports/ws.js";
import { createSwitchboard } from "../quick/session-mesh/compliance/switchboard.js";
import { informative, quantile, type Result } from "./result.js";

const SECRET = "a secret for the benchmark";
const COMMITS = 300;
/** Before them, so that what is measured runs compiled. */
const WARM_UP_COMMITS = 200;

const FRAME_BYTES = 500_000;
const FRAMES = 100;
/** So many are on their way at once; a node cuts a peer that is further behind. */
const FRAMES_WAITING = 4;

/** All figures of this file. */
export async function webRtcBench(): Promise<Result[]> {
  const webSocketMs = await commitsMs(false);
  const webRtcMs = await commitsMs(true);
  const latency = (q: number): Result =>
    informative({
      name: `commit to visible over WebRTC, p${q * 100}`,
      unit: "ms",
      ours: quantile(webRtcMs, q),
      peer: { name: "ws", value: quantile(webSocketMs, q) },
    });
  const limits = { frameBytesMax: FRAME_BYTES };
  const place = { host: "127.0.0.1", port: 0 };
  const switchboard = createSwitchboard();
  const ws = await megabytesPerSecond(() => createWebSocketTransport(place, limits));
  const rtc = await megabytesPerSecond(() =>
    createWebRtcTransport({ ...limits, wrtc, signalling: switchboard.createEnd() }),
  );
  const peer = { name: "ws", value: ws };
  const throughput = { name: "throughput over WebRTC", unit: "MB/s", ours: rtc, peer };
  return [latency(0.5), latency(0.99), informative(throughput)];
}

async function commitsMs(isWebRtc: boolean): Promise<number[]> {
  const shared = { secret: SECRET, log: () => {} };
  const hub = await createMesh({ node: "hub", ...shared });
  const options = {
    ...shared,
    seeds: [hub.address],
    ...(isWebRtc && { webRtc: webRtc({ wrtc }) }),
  };
  const near = await createMesh({ node: "near", ...options });
  const far = await createMesh({ node: "far", ...options });
  await untilLinked(near, 2);
  await hub.close({ drain: false });
  await untilLinked(near, 1);
  const session = near.sessions.create();
  const times: number[] = [];
  for (let index = -WARM_UP_COMMITS; index < COMMITS; index++) {
    session.value["index"] = index;
    const startedAtMs = performance.now();
    await session.commit({ acks: 1, deadlineMs: 5_000 });
    if (index >= 0) times.push(performance.now() - startedAtMs);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  for (const mesh of [near, far]) await mesh.close({ drain: false });
  return times;
}

async function untilLinked(mesh: Mesh, count: number): Promise<void> {
  const isThere = (): boolean =>
    mesh.status().members.filter((member) => member.isLinked).length === count;
  while (!isThere()) await new Promise((resolve) => setTimeout(resolve, 20));
}

async function megabytesPerSecond(create: () => Transport): Promise<number> {
  const [near, far] = [create(), create()];
  const nothing = { received: () => {}, closed: () => {} };
  const tookMs = await new Promise<number>((resolve, reject) => {
    let startedAtMs = 0;
    let count = 0;
    let send = (): void => {};
    const listening = far.listen((connection) => {
      connection.trust();
      const received = (): void => {
        count += 1;
        if (count === FRAMES) resolve(performance.now() - startedAtMs);
        else if (count <= FRAMES - FRAMES_WAITING) send();
      };
      return { ...nothing, received };
    });
    const opened: Parameters<Transport["dial"]>[1]["opened"] = (connection) => {
      send = () => connection.send(new Uint8Array(FRAME_BYTES));
      startedAtMs = performance.now();
      for (let index = 0; index < FRAMES_WAITING; index++) send();
      return nothing;
    };
    const dial = { opened, failed: (detail: string) => reject(new Error(detail)) };
    void near.listen(() => nothing).then(async () => near.dial(await listening, dial));
  });
  await Promise.all([near.close(), far.close()]);
  return (FRAMES * FRAME_BYTES) / 1_000 / tookMs;
}
