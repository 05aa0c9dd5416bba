/** A room that uses a relay node, and what that node can see. */
import { once } from "node:events";
import { sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { WebSocket } from "ws";
import { passOf } from "../../../../apps/visualizer/src/room/pass.js";
import { startAdmin } from "../../../kit/nodes/admin-reader.js";
import { startNode, whenOver } from "../../../kit/index.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";
import { enterRoom } from "../../../kit/transports/room-visitor.js";

const ROOM = { name: "tea", key: "a-key-that-nobody-may-see" };
const SESSION = sessionIdOf("ada");
const PATIENCE = { timeout: 60_000, interval: 200 };

test(
  "visitors converge after a partition, and the relay node sees no value, key or session",
  retryIfBusy("WebRTC gives up on a slow connection"),
  async () => {
    const mesh = await startNode();
    const { origin } = await startAdmin(mesh, { rooms: true });
    const place = `${origin.replace("http", "ws")}/rooms/${passOf(ROOM).meeting}`;
    const eavesdropper = new WebSocket(place);
    whenOver(() => eavesdropper.terminate());
    let overheard = "";
    eavesdropper.on("message", (text) => (overheard += String(text)));
    await once(eavesdropper, "open");

    const room = { ...ROOM, via: `${origin}/` };
    const [a, b] = [await enterRoom("a-1", room), await enterRoom("b-1", room)];
    const values = async () => (await a.look(SESSION)).map(({ value }) => value);
    const born = { user: "Ada", city: "Paris" };
    await expect.poll(values, PATIENCE).toEqual([born, born]);

    a.act({ do: "mute", node: "a" });
    a.act({ do: "write", node: "a", session: SESSION, patch: { city: "written-on-a" } });
    b.act({ do: "write", node: "b", session: SESSION, patch: { note: "written-on-b" } });
    const noted = { ...born, note: "written-on-b" };
    const parted = [{ ...born, city: "written-on-a" }, noted];
    await expect.poll(values, PATIENCE).toEqual(parted);
    // Once a new visitor has the write from b, a would have it too without the cut.
    const c = await enterRoom("c-1", room);
    const valueOnC = async () => (await c.look(SESSION))[0]?.value;
    await expect.poll(valueOnC, PATIENCE).toEqual(noted);
    expect((await values()).slice(0, 2)).toEqual(parted);

    a.act({ do: "unmute", node: "a" });
    const one = { user: "Ada", city: "written-on-a", note: "written-on-b" };
    await expect.poll(values, PATIENCE).toEqual([one, one, one]);

    expect(overheard).toContain("fingerprint:sha-256");
    for (const secret of ["written-on", "Paris", ROOM.key]) expect(overheard).not.toContain(secret);
    expect(mesh.status().sessions).toMatchObject({ hot: 0, cold: 0, tombstones: 0 });
  },
);
