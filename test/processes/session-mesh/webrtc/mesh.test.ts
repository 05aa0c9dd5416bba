/** Nodes that cannot dial each other are linked by WebRTC, with one that both can dial as signaller. */
import wrtc from "@roamhq/wrtc";
import { createMesh, type Mesh, type MeshOptions } from "session-mesh";
import { webRtc } from "session-mesh/webrtc";
import { expect, test, vi } from "vitest";
import { peersOf, SECRET, startNode, stored } from "../../../kit/index.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";

const WITHIN_MS = 30_000;

const start = (node: string, options: MeshOptions = {}): Promise<Mesh> =>
  startNode({ node, secret: SECRET, ackDeadlineMs: WITHIN_MS, ...options });

test(
  "two nodes connect through a third one, and stay connected without it",
  retryIfBusy("WebRTC gives up on a slow connection"),
  async () => {
    const hub = await start("hub");
    const options = { seeds: [hub.address], webRtc: webRtc({ wrtc }) };
    const [near, far] = [await start("near", options), await start("far", options)];
    expect(far.address).toBe("webrtc://far");
    await vi.waitFor(() => expect(peersOf(near)).toEqual(["far", "hub"]), WITHIN_MS);
    await vi.waitFor(() => expect(peersOf(far)).toEqual(["hub", "near"]), WITHIN_MS);

    await hub.close({ drain: false });
    await vi.waitFor(() => expect(peersOf(near)).toEqual(["far"]), WITHIN_MS);
    const session = near.sessions.create();
    session.value["cart"] = ["tea"];
    expect(await session.commit()).toMatchObject({ acks: 1, degraded: false });
    const { status, ...found } = await far.sessions.load(session.id);
    expect({ status, found }).toMatchObject({
      status: "found",
      found: { session: { value: { cart: ["tea"] } } },
    });
  },
);

test(
  "two nodes whose WebRTC is blocked say so, and advise neither waiting nor forgetting",
  retryIfBusy("WebRTC gives up on a slow connection"),
  async () => {
    // With this policy and no TURN server, there is no candidate.
    const RTCPeerConnection = function (config: object) {
      return new wrtc.RTCPeerConnection({ ...config, iceTransportPolicy: "relay" });
    };
    const hub = await start("hub");
    const options = {
      seeds: [hub.address],
      webRtc: webRtc({ wrtc: { ...wrtc, RTCPeerConnection } }),
    };
    const [, far] = [await start("near", options), await start("far", options)];
    const blocked = { id: "link-cut", node: "near", remedy: expect.stringContaining("TURN") };
    await vi.waitFor(() => expect(far.problems.list()).toMatchObject([blocked]), WITHIN_MS);
    expect(far.readiness().message ?? "").not.toContain("Wait");
  },
);

test(
  "two nodes find each other although the first channel closes as it opens",
  retryIfBusy("WebRTC gives up on a slow connection"),
  async () => {
    const send = vi.spyOn(wrtc.RTCDataChannel.prototype, "send").mockImplementationOnce(() => {
      throw new Error("RTCDataChannel.readyState is not 'open'");
    });
    const hub = await start("hub");
    const options = { seeds: [hub.address], webRtc: webRtc({ wrtc }) };
    const [near] = [await start("near", options), await start("far", options)];
    await vi.waitFor(() => expect(peersOf(near)).toEqual(["far", "hub"]), WITHIN_MS);
    expect(send.mock.results[0]).toMatchObject({ type: "throw" });
    send.mockRestore();
  },
);

test("P12: neither values nor the secret can be read on the data channel", async () => {
  const send = vi.spyOn(wrtc.RTCDataChannel.prototype, "send");
  const hub = await start("hub");
  const options = { seeds: [hub.address], webRtc: webRtc({ wrtc }) };
  const [near, far] = [await start("near", options), await start("far", options)];
  await vi.waitFor(() => expect(peersOf(near)).toEqual(["far", "hub"]), WITHIN_MS);
  const id = await stored(near, { secretly: "a value that nobody may see" }, { acks: "all" });
  expect((await far.sessions.load(id)).status).toBe("found");

  const traffic = Buffer.concat(send.mock.calls.map(([bytes]: [Uint8Array]) => Buffer.from(bytes)));
  send.mockRestore();
  // What each handshake begins with stands there in clear: the search does find things.
  expect(traffic.includes("smsh")).toBe(true);
  for (const hidden of ["secretly", "nobody may see", SECRET, near.sessions.nameOf(id)]) {
    expect({ hidden, isSeen: traffic.includes(hidden) }).toEqual({ hidden, isSeen: false });
  }
});

test("a node that WebRTC reaches from anywhere needs a secret", async () => {
  await expect(createMesh({ node: "open", webRtc: webRtc({ wrtc }) })).rejects.toThrow(/`secret`/);
});
