/** A node as the relay of a room: access, and limits on visitors and messages. */
import { once } from "node:events";
import type { AdminOptions } from "session-mesh/admin";
import { describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { startNode, whenOver } from "../../../kit/index.js";
import { startAdmin, TOKEN } from "../../../kit/nodes/admin-reader.js";

const PLACE = "0123456789abcdef".repeat(2);
const ELSEWHERE = "fedcba9876543210".repeat(2);

async function startRelay(options: AdminOptions = { rooms: true }): Promise<string> {
  const mesh = await startNode();
  const { origin } = await startAdmin(mesh, options);
  return origin.replace("http:", "ws:");
}

async function enter(url: string, headers: Record<string, string> = {}): Promise<WebSocket> {
  const guest = new WebSocket(url, { headers });
  whenOver(() => guest.terminate());
  await once(guest, "open");
  return guest;
}

async function next(guest: WebSocket): Promise<string> {
  const [text] = (await once(guest, "message")) as [Buffer];
  return text.toString();
}

describe("a node that relays rooms", () => {
  test("relays a message to the other guests in the same room", async () => {
    const url = await startRelay();
    const [a, b, c] = await Promise.all([1, 2, 3].map(() => enter(`${url}/rooms/${PLACE}`)));
    const apart = await enter(`${url}/rooms/${ELSEWHERE}`);
    const heardApart: unknown[] = [];
    apart.on("message", (text) => heardApart.push(text));
    const heard = Promise.all([next(b as WebSocket), next(c as WebSocket)]);
    a?.send("an offer");
    expect(await heard).toEqual(["an offer", "an offer"]);
    const back = next(a as WebSocket);
    b?.send("an answer");
    expect(await back).toBe("an answer");
    expect(heardApart).toEqual([]);
  });

  test("admits visitors without a token, and shows them nothing else", async () => {
    const url = await startRelay({ rooms: true, token: TOKEN });
    await enter(`${url}/rooms/${PLACE}`);
    await expect(enter(`${url}/events`)).rejects.toThrow("404");
  });

  test.each([
    ["let anyone in unless it was asked to", {}, {}, `/rooms/${PLACE}`],
    [
      "let in pages of another site",
      { rooms: true },
      { origin: "https://evil.example" },
      `/rooms/${PLACE}`,
    ],
    [
      "let in who came by a name that lies",
      { rooms: true },
      { host: "evil.example" },
      `/rooms/${PLACE}`,
    ],
    ["make a place of any path", { rooms: true }, {}, "/rooms/tea"],
  ])("does not %s", async (_how, options, headers, path) => {
    const url = await startRelay(options);
    await expect(enter(`${url}${path}`, headers)).rejects.toThrow("Unexpected server response");
  });

  test("admits pages from the configured origins", async () => {
    const origin = "https://play.example";
    const url = await startRelay({ rooms: true, origins: [origin] });
    await enter(`${url}/rooms/${PLACE}`, { origin });
  });

  test("refuses guests when it is full, and admits them again after others leave", async () => {
    const url = await startRelay();
    const guests = await Promise.all(
      Array.from({ length: 12 }, () => enter(`${url}/rooms/${PLACE}`)),
    );
    await expect(enter(`${url}/rooms/${PLACE}`)).rejects.toThrow("503");
    guests[0]?.close();
    await once(guests[0] as WebSocket, "close");
    await enter(`${url}/rooms/${PLACE}`);
  });

  test("disconnects a guest that sends an oversized message or too many messages", async () => {
    const url = await startRelay();
    const [large, many] = await Promise.all([1, 2].map(() => enter(`${url}/rooms/${PLACE}`)));
    const ends = Promise.all([large, many].map((guest) => once(guest as WebSocket, "close")));
    large?.send("x".repeat(30_000));
    for (let i = 0; i < 2_000; i++) many?.send("x");
    await ends;
    await enter(`${url}/rooms/${PLACE}`);
  });
});
