/** The live page on nodes that a browser cannot reach: over WebRTC, with one that it can as signaller. */
import { createServer } from "node:http";
import wrtc from "@roamhq/wrtc";
import type { MeshOptions } from "session-mesh";
import { createObservers } from "session-mesh/observers";
import { webRtc } from "session-mesh/webrtc";
import { describe, expect, test } from "vitest";
import { closedLater, listen, startNode } from "../../../kit/index.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";
import { hasChromium } from "./chromium.js";
import { startVisit } from "./visit.js";

const TIMEOUT_MS = 120_000;
const TOKEN = "an-observers-own-token";

const OPTIONS = { timeout: TIMEOUT_MS, ...retryIfBusy("WebRTC gives up on a slow connection") };

describe.skipIf(!hasChromium)("the live page", OPTIONS, () => {
  test("shows indirectly reachable nodes and their writes", async () => {
    const start = async (options: MeshOptions) => {
      const mesh = await startNode({
        secret: "a secret that all share",
        ...options,
      });
      const observers = closedLater(await createObservers(mesh, { tokens: [TOKEN], wrtc }));
      return { mesh, observers };
    };
    const hub = await start({ node: "hub" });
    const seeds = [hub.mesh.address];
    const hidden = await start({ node: "hidden", seeds, webRtc: webRtc({ wrtc }) });
    const via = `${await listen(createServer(hub.observers.handler))}/`;

    const { browser, url } = await startVisit();
    const page = await browser.newPage({ viewport: { width: 1_280, height: 900 } });
    page.setDefaultTimeout(TIMEOUT_MS / 4);
    const faults: string[] = [];
    page.on("pageerror", (error) => faults.push(String(error)));
    await page.goto(new URL(`#observe=${via}&node=hidden&token=${TOKEN}`, url).href);
    await page.getByText("All 2 nodes run").waitFor();
    await page.getByLabel("Details").check();
    const session = hidden.mesh.sessions.create();
    session.value["cart"] = ["tea"];
    await session.commit({ acks: 1 });
    const name = hidden.mesh.sessions.nameOf(session.id);
    await page.getByText(name.slice(0, 4)).first().waitFor();

    // With this policy and no TURN server, there is no candidate.
    const blocked = await browser.newPage();
    await blocked.addInitScript(`RTCPeerConnection = class extends RTCPeerConnection {
      constructor(config) { super({ ...config, iceTransportPolicy: "relay" }); }
    }`);
    await blocked.goto(page.url().replace(/#.*/, `#observe=${via}&node=hidden&token=${TOKEN}`));
    await blocked.getByText(/No WebRTC connection.*allow UDP/).waitFor({ timeout: TIMEOUT_MS / 2 });
    await blocked.close();

    for (const { observers } of [hub, hidden]) observers.revoke(TOKEN);
    await page.getByText("wrong, missing or revoked").waitFor();
    expect(await page.locator(".members").innerText()).not.toContain("forget");
    expect(faults).toEqual([]);
  });
});
