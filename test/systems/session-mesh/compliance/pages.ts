/**
 * Pages of Chromium that each run a script of ours and open a WebSocket to the test.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { listenOnLoopback } from "@session-mesh/rig";
import { build } from "esbuild";
import type { Browser } from "playwright-core";
import { type WebSocket, WebSocketServer } from "ws";

const SCRIPT = "/script.js";
const PAGE = `<!doctype html><title>A transport</title><script src="${SCRIPT}"></script>`;

/** Serves one script to pages, and waits for them. */
export class Pages {
  readonly #browser: Browser;
  readonly #server: Server;
  readonly #sockets: WebSocketServer;
  readonly #awaited = new Map<string, (socket: WebSocket) => void>();
  /** Idle pages are reused, because opening one takes longer than most tests. */
  readonly #idle: WebSocket[] = [];
  #count = 0;

  private constructor(browser: Browser, script: string) {
    this.#browser = browser;
    this.#server = createServer(({ url }, response) => {
      const isScript = url === SCRIPT;
      response.setHeader("content-type", `text/${isScript ? "javascript" : "html"}; charset=utf-8`);
      response.end(isScript ? script : PAGE);
    });
    this.#sockets = new WebSocketServer({ server: this.#server });
    this.#sockets.on("connection", (socket, { url = "" }) => this.#awaited.get(url)?.(socket));
  }

  /** Bundles the script, for pages of this browser. */
  static async serve(browser: Browser, entry: string): Promise<Pages> {
    const bundle = await build({
      entryPoints: [entry],
      bundle: true,
      write: false,
      platform: "browser",
      format: "iife",
      target: "es2023",
      conditions: ["session-mesh-source"],
    });
    const pages = new Pages(browser, bundle.outputFiles[0]?.text ?? "");
    await listenOnLoopback(pages.#server);
    return pages;
  }

  /** The WebSocket of a page for one's own. */
  async take(): Promise<WebSocket> {
    const idle = this.#idle.pop();
    if (idle) return idle;
    const path = `/${(this.#count += 1)}`;
    const page = await this.#browser.newPage();
    const connected = new Promise<WebSocket>((resolve, reject) => {
      this.#awaited.set(path, resolve);
      page.on("pageerror", reject);
    });
    const { port } = this.#server.address() as AddressInfo;
    // How long it may take is for the test to say.
    await page.goto(`http://127.0.0.1:${port}${path}`, { timeout: 0 });
    return connected;
  }

  /** Leaves a page to others. */
  giveBack(page: WebSocket): void {
    page.removeAllListeners("message");
    this.#idle.push(page);
  }

  /** Closes what was served; pages that are open stay so. */
  async close(): Promise<void> {
    this.#sockets.close();
    this.#server.closeAllConnections();
    await new Promise((resolve) => void this.#server.close(resolve));
  }
}
