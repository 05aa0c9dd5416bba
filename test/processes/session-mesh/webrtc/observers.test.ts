/** Observers see a node that they cannot reach, by a token that opens nothing else. */
import { createServer } from "node:http";
import wrtc from "@roamhq/wrtc";
import type { Mesh } from "session-mesh";
import { createObservers, type Observers } from "session-mesh/observers";
import { observe, webRtc } from "session-mesh/webrtc";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { listen, startNode, stored, untilLinked, whenOver } from "../../../kit/index.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";

const SECRET = "a secret that all nodes share";
const TOKEN = "an-observers-own-token";
const OTHER_TOKEN = "another-observers-token";

interface Seen {
  readonly told: { readonly id: number; readonly status?: object; readonly event?: object }[];
  readonly closings: string[];
}

let hidden: Mesh;
let observers: Observers;
/** Where the public node takes offers. */
let via: string;

beforeEach(async () => {
  const options = { secret: SECRET };
  const hub = await startNode({ node: "hub", ...options });
  const seeds = [hub.address];
  hidden = await startNode({ node: "hidden", seeds, webRtc: webRtc({ wrtc }), ...options });
  const desk = await createObservers(hub, {
    tokens: [TOKEN, OTHER_TOKEN, "known-to-the-hub-alone"],
  });
  observers = await createObservers(hidden, {
    tokens: [TOKEN, OTHER_TOKEN],
    wrtc,
    streamBytesMax: 65_536,
  });
  via = `${await listen(createServer(desk.handler))}/`;
  await untilLinked(hub, hidden);
  whenOver(() => Promise.all([desk.close(), observers.close()]));
});

async function watch(token = TOKEN): Promise<Seen> {
  const seen: Seen = { told: [], closings: [] };
  const stop = await observe(
    { via, node: "hidden", token, wrtc },
    {
      told: (what) => seen.told.push(what as never),
      closed: (reason) => seen.closings.push(reason),
    },
  );
  whenOver(stop);
  return seen;
}

const write = (written: string) => stored(hidden, { written }, { acks: 0 });

describe("an observer", () => {
  test(
    "is told what a node holds, then each event, and neither ids nor values",
    retryIfBusy("WebRTC gives up on a slow connection"),
    async () => {
      await write("before");
      const { told } = await watch();
      await vi.waitFor(() => expect(told[0]?.status).toMatchObject({ node: "hidden" }));
      const id = await write("a value to be kept");
      const name = hidden.sessions.nameOf(id);
      await vi.waitFor(() =>
        expect(told.map(({ event }) => event)).toContainEqual(
          expect.objectContaining({ type: "session-committed", session: name }),
        ),
      );
      const ids = told.map((each) => each.id);
      expect(ids).toEqual(ids.map((_, i) => (ids[0] ?? 0) + i));
      expect(JSON.stringify(told)).not.toMatch(new RegExp(`before|to be kept|${id}|${SECRET}`));
    },
  );

  test("is cut off when its token is revoked, and does not come back; others stay", async () => {
    const [revoked, other] = [await watch(), await watch(OTHER_TOKEN)];
    await vi.waitFor(() => expect(observers.count).toBe(2));
    observers.revoke(TOKEN);
    await vi.waitFor(() => expect(revoked.closings).toEqual(["the token was revoked"]));
    const again = await watch();
    await vi.waitFor(() => expect(again.closings).toEqual(["the token is not known here"]));
    expect(again.told).toEqual([]);
    expect(other.closings).toEqual([]);
    expect(observers.count).toBe(1);
  });

  test("is refused without a token, or with one that only the signaller knows", async () => {
    const stranger = await watch("a-token-that-nobody-knows");
    const { closings, told } = await watch("known-to-the-hub-alone");
    await vi.waitFor(() => expect(closings).toEqual(["the token is not known here"]));
    expect(told).toEqual([]);
    await vi.waitFor(() => expect(stranger.closings[0]).toMatch(/^401/));
  });

  test(
    "is dropped when it does not keep up",
    retryIfBusy("WebRTC gives up on a slow connection"),
    async () => {
      const { closings } = await watch();
      await vi.waitFor(() => expect(observers.count).toBe(1));
      await Promise.all(Array.from({ length: 1_000 }, (_, i) => write(`${i}`)));
      await vi.waitFor(() => expect(observers.droppedCount).toBe(1));
      // Why it was closed stands behind all that waits, and may not get through any more.
      await vi.waitFor(() => expect(closings).toHaveLength(1));
      expect(observers.count).toBe(0);
    },
  );
});
