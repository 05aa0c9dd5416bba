/** The WebRTC transport keeps to the rules of every transport in browsers, and towards Node. */
import { fileURLToPath } from "node:url";
import wrtc from "@roamhq/wrtc";
import type { Browser } from "playwright-core";
import type { Transport } from "session-mesh";
import { createWebRtcTransport } from "session-mesh/webrtc";
import { afterAll, beforeAll, describe } from "vitest";
import { hasChromium, launchChromium } from "../../visualizer/browser/chromium.js";
import { PageTransport } from "./page-transport.js";
import { Pages } from "./pages.js";
import { createSwitchboard } from "../../../kit/transports/switchboard.js";
import { transportSuite } from "../../../kit/transports/transport.suite.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";

const TIMEOUT_MS = 120_000;

type Place = "page" | "Node";

const OPTIONS = { timeout: TIMEOUT_MS, ...retryIfBusy("WebRTC gives up on a slow connection") };

describe.skipIf(!hasChromium)("with Chromium", OPTIONS, () => {
  let browser: Browser;
  let pages: Pages;

  beforeAll(async () => {
    browser = await launchChromium();
    pages = await Pages.serve(browser, fileURLToPath(new URL("page-end.ts", import.meta.url)));
  }, TIMEOUT_MS);
  afterAll(async () => {
    await browser.close();
    await pages.close();
  }, TIMEOUT_MS);

  /** Makes transports in these places by turns. */
  const suite = (name: string, places: readonly Place[]): void =>
    transportSuite(name, () => {
      const switchboard = createSwitchboard();
      const onPages: PageTransport[] = [];
      let count = 0;
      const create = ({ frameBytesMax }: { readonly frameBytesMax: number }): Transport => {
        const signalling = switchboard.createEnd();
        if (places[count++ % places.length] === "Node") {
          return createWebRtcTransport({ frameBytesMax, wrtc, signalling });
        }
        const transport = new PageTransport(pages, signalling, frameBytesMax);
        onPages.push(transport);
        return transport;
      };
      return {
        create,
        deadAddress: "webrtc://nobody",
        settled: async () => void (await Promise.all(onPages.map((one) => one.settled()))),
      };
    });

  suite("WebRTC, browser to browser,", ["page"]);
  suite("WebRTC, browser to Node,", ["page", "Node"]);
  suite("WebRTC, Node to browser,", ["Node", "page"]);
});
