/** Several browsers and a Node process share a room through a relay node. */
import { fileURLToPath } from "node:url";
import { sessionIdOf } from "@session-mesh/sim";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { startAdmin } from "../../../kit/nodes/admin-reader.js";
import { enterRoom } from "../../../kit/transports/room-visitor.js";
import { startNode } from "../../../kit/index.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";
import { hasChromium, startChromium } from "./chromium.js";
import { DRAWN_SELDOM } from "./room-tab.js";
import { startVisit } from "./visit.js";

/** For a machine that is busy with other tests. */
const TIMEOUT_MS = 400_000;
const ROOM = { name: "tea", key: "a-key-that-nobody-may-see" };
const PAGE = fileURLToPath(new URL("../../../../apps/visualizer/dist", import.meta.url));
const SESSION = sessionIdOf("ada");

const OPTIONS = { timeout: TIMEOUT_MS, ...retryIfBusy("WebRTC gives up on a slow connection") };

describe.skipIf(!hasChromium)("a room of several browsers", OPTIONS, () => {
  test("browsers and a Node process converge after a partition without exposing their data", async () => {
    const { browser, url } = await startVisit();
    const mesh = await startNode();
    const { origin: via } = await startAdmin(mesh, {
      rooms: true,
      origins: [new URL(url).origin],
    });
    const captured: string[] = [];
    const open = async (): Promise<Page> => {
      const context = await browser.newContext({ viewport: { width: 1_280, height: 900 } });
      await context.addInitScript({ content: DRAWN_SELDOM + CAPTURE_CHANNELS });
      const page = await context.newPage();
      page.setDefaultTimeout(TIMEOUT_MS / 3);
      page.on("websocket", (socket) => {
        for (const event of ["framesent", "framereceived"] as const) {
          socket.on(event as "framesent", ({ payload }) => void captured.push(String(payload)));
        }
      });
      const place = `?room=${ROOM.name}#key=${ROOM.key}&via=${encodeURIComponent(via)}`;
      await page.goto(new URL(place, url).href);
      return page;
    };
    const [here, there] = [await open(), await open()];
    const peer = await enterRoom("server-1", { ...ROOM, via: `${via}/` });
    const write = (patch: Record<string, string>): void =>
      peer.act({ do: "write", node: "server", session: SESSION, patch });
    for (const page of [here, there]) await page.getByText("3 nodes", { exact: true }).waitFor();

    await here.getByRole("button", { name: "Mute this tab" }).click();
    await here.getByRole("button", { name: "Unmute this tab" }).waitFor();
    write({ note: "written-by-the-node" });
    const noted = there.getByLabel(/^note on/).first();
    await noted.waitFor();
    expect(await noted.inputValue()).toBe("written-by-the-node");
    await here
      .getByLabel(/^city on/)
      .first()
      .fill("written-in-a-browser");
    await here
      .getByLabel(/^city on/)
      .first()
      .press("Enter");
    await here.locator(".verdict", { hasText: "diverged" }).waitFor();

    await here.getByRole("button", { name: "Unmute this tab" }).click();
    const all = { user: "Ada", city: "written-in-a-browser", note: "written-by-the-node" };
    const copies = async () => (await peer.look(SESSION)).map(({ value }) => value);
    await expect.poll(copies, { timeout: TIMEOUT_MS / 3 }).toEqual([all, all, all]);

    // How they met, and what they then said to each other.
    expect(captured.join()).toContain("fingerprint:sha-256");
    const sent = await Promise.all([here, there].map((page) => page.evaluate<string[]>("sent")));
    expect(sent.flat().length).toBeGreaterThan(50);
    const traffic = [...captured, ...sent.flat()].join("\n");
    for (const secret of ["written-", ROOM.key]) expect(traffic).not.toContain(secret);
    expect(mesh.status().sessions).toMatchObject({ hot: 0, cold: 0, tombstones: 0 });
  });

  test("a second browser joins by the address that `#via` shows on a node's own page", async () => {
    const { origin } = await startAdmin(await startNode(), { rooms: true, visualizer: PAGE });
    const open = async (address: string): Promise<Page> => {
      const browser = await startChromium();
      const page = await browser.newPage();
      await page.addInitScript({ content: DRAWN_SELDOM });
      page.setDefaultTimeout(TIMEOUT_MS / 3);
      await page.goto(address);
      await page
        .getByLabel(/^city on/)
        .first()
        .waitFor();
      return page;
    };
    const here = await open(`${origin}/visualizer/?room=tea#via`);
    const there = await open(here.url());
    for (const page of [here, there]) await page.getByText("2 nodes", { exact: true }).waitFor();
    const cityOn = (page: Page) => page.getByLabel(/^city on/).first();
    await cityOn(there).fill("Lima");
    await cityOn(there).press("Enter");
    await expect.poll(() => cityOn(here).inputValue(), { timeout: TIMEOUT_MS / 3 }).toBe("Lima");
  });
});

/** Tells what is handed to data channels, before they encrypt it once more. */
const CAPTURE_CHANNELS = `
  const { send } = RTCDataChannel.prototype;
  globalThis.sent = [];
  RTCDataChannel.prototype.send = function (bytes) {
    const view = new Uint8Array(bytes.buffer ?? bytes, bytes.byteOffset ?? 0, bytes.byteLength);
    sent.push(Array.from(view, (octet) => String.fromCharCode(octet)).join(""));
    return send.call(this, bytes);
  };
`;
