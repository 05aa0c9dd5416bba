/** No WebRTC offer can crash a node. */
import wrtc from "@roamhq/wrtc";
import { createPrng } from "@session-mesh/core";
import type { Connection, Transport } from "session-mesh";
import { createWebRtcTransport, type Signalling } from "session-mesh/webrtc";
import { expect, test, vi } from "vitest";
import { closedLater } from "../../../kit/index.js";
import { createSwitchboard } from "../../../kit/transports/switchboard.js";

const OFFERS = 40;
const SEED = 7;

function create(signalling: Signalling): Transport {
  return closedLater(createWebRtcTransport({ signalling, wrtc, frameBytesMax: 1_000 }));
}

const nothing = { received: () => {}, closed: () => {} };

/** The offer that a real end makes. */
async function realOffer(): Promise<{ readonly sdp: string }> {
  const offered = new Promise<string>((resolve) => {
    const signalling: Signalling = {
      name: "caller",
      send: (_to, signal) => {
        resolve(signal);
        return true;
      },
      listen: () => () => {},
    };
    const caller = create(signalling);
    void caller
      .listen(() => nothing)
      .then(() => caller.dial("webrtc://callee", { opened: () => nothing, failed: () => {} }));
  });
  return JSON.parse(await offered) as { sdp: string };
}

test("damaged, repeated or invalid offers leave a node unaffected", async () => {
  const switchboard = createSwitchboard();
  const accepted: Connection[] = [];
  const callee = create(switchboard.createEnd());
  const address = await callee.listen((connection) => {
    accepted.push(connection);
    return nothing;
  });
  const name = decodeURIComponent(address.slice("webrtc://".length));
  const stranger = switchboard.createEnd();
  const { sdp } = await realOffer();
  const random = createPrng(SEED);
  for (let call = 0; call < OFFERS; call++) {
    const lines = sdp.split("\r\n");
    const index = random.range(0, lines.length);
    const line = lines[index] ?? "";
    const damaged = random.pick([
      "",
      line.slice(0, 5),
      `${line}9`,
      "m=audio 9 X 0",
      "\0".repeat(99),
    ]);
    lines.splice(index, random.range(1, 4), damaged);
    const offer = { call: `${call % 30}`, type: "offer", sdp: lines.join("\r\n") };
    stranger.send(name, JSON.stringify(offer));
  }
  for (const text of ["", "{", "null", '{"call":1}', '{"call":"x","type":"offer","sdp":""}']) {
    stranger.send(name, text);
  }

  const honest = create(switchboard.createEnd());
  await honest.listen(() => nothing);
  const failed = vi.fn<(detail: string) => void>();
  honest.dial(address, { opened: () => nothing, failed });
  await vi.waitFor(() => expect(accepted.length).toBe(1));
  expect(failed).not.toHaveBeenCalled();
});
