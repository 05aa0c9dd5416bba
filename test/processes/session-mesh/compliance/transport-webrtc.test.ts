/** The WebRTC transport keeps to the rules of every transport, between two ends in Node. */
import wrtc from "@roamhq/wrtc";
import type { Closing, Transport } from "session-mesh";
import { createWebRtcTransport } from "session-mesh/webrtc";
import { expect, test } from "vitest";
import { createSwitchboard } from "../../../kit/transports/switchboard.js";
import { transportSuite } from "../../../kit/transports/transport.suite.js";

transportSuite("WebRTC, Node to Node,", () => {
  const switchboard = createSwitchboard();
  return {
    create: (limits) =>
      createWebRtcTransport({ ...limits, wrtc, signalling: switchboard.createEnd() }),
    deadAddress: "webrtc://nobody",
  };
});

test("the sender of an oversized frame receives the reason and closes the channel", async () => {
  const switchboard = createSwitchboard();
  const [near, far] = [1, 2].map(() =>
    createWebRtcTransport({ frameBytesMax: 1_000, wrtc, signalling: switchboard.createEnd() }),
  ) as [Transport, Transport];
  const nothing = { received: () => {}, closed: () => {} };
  await near.listen(() => nothing);
  const address = await far.listen(() => nothing);
  const closing = await new Promise<Closing>((closed, reject) => {
    near.dial(address, {
      opened: (connection) => {
        connection.send(new Uint8Array(1_000_000));
        return { received: () => {}, closed };
      },
      failed: (detail) => reject(new Error(detail)),
    });
  });
  // Were it closed by the other end, the reason would be lost, and this process with some luck too.
  expect(closing).toEqual({
    reason: "too many bytes before the proof of the secret",
    isPeerFault: false,
  });
  await Promise.all([near.close(), far.close()]);
});
