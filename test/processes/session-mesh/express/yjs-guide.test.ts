/** The samples of the Yjs guide run as one app. */
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { Browser, freePort, runNode, tempFile, until, whenOver } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { ROOT } from "../../../kit/sources.js";

const GUIDE = "docs/guides/YJS.md";
const OF_SERVER = ["1. Edit on the server", "2. Serve the browser", "Post an update"];

const codeOf = (heading: string): string => blocksOf(sectionOf(GUIDE, heading), "js").join("\n");

async function startServer(): Promise<string> {
  const port = await freePort();
  const path = join(ROOT, `test/processes/session-mesh/express/yjs-${process.pid}.mjs`);
  const code = OF_SERVER.map(codeOf).join("\n");
  tempFile(code.replace("listen(3000)", `listen(${port}, "127.0.0.1")`), path);
  const origin = `http://127.0.0.1:${port}`;
  await runNode(["--conditions=session-mesh-source", "--import", "tsx", path]).untilAnswers(origin);
  return origin;
}

/** Runs the page's sample with a browser's globals. */
async function openPage(origin: string, browser: Browser) {
  class WithCookie extends WebSocket {
    constructor(address: string) {
      super(address, { headers: { cookie: browser.cookieHeader } });
    }
  }
  vi.stubGlobal("WebSocket", WithCookie);
  const warn = vi.fn();
  const fetch = (path: string) => browser.fetch(origin + path);
  const globals = { Y, WebsocketProvider, fetch, location: { origin }, console: { warn } };
  const body = codeOf("3. Connect the page").replaceAll(/^import .*/gm, "");
  const run = new Function(
    ...Object.keys(globals),
    `return (async () => { ${body}; return provider })()`,
  );
  const provider = (await run(...Object.values(globals))) as WebsocketProvider;
  whenOver(() => provider.destroy());
  return { doc: provider.doc, text: provider.doc.getText("body"), warn };
}

test("the page, a post and the server edit one draft, which ends at the logout", async () => {
  const origin = await startServer();
  const browser = new Browser();
  expect((await browser.get(`${origin}/draft`)).status).toBe(401);
  await browser.post(`${origin}/login`, new URLSearchParams({ user: "Ada" }));
  const read = () => browser.json<{ room: string; text: string }>(`${origin}/draft`);
  const { doc, text, warn } = await openPage(origin, browser);
  text.insert(0, "Hello");
  await until("the text is stored", async () => (await read()).text === "Hello");
  await browser.post(`${origin}/draft/sign`);
  await until("the page has the signature", () => text.toString() === "Hello\nRegards, Ada");

  const url = `${origin}/draft/${(await read()).room}/update`;
  const headers = { "content-type": "application/octet-stream" };
  const post = (bytes: Uint8Array) =>
    browser.get(url, { method: "POST", headers, body: bytes.slice() });
  text.insert(5, "!");
  expect((await post(Y.encodeStateAsUpdate(doc))).text).toContain("Hello!");
  expect((await post(Uint8Array.of(1, 2, 3))).status).toBe(400);
  await browser.post(`${origin}/draft/discard`);
  expect((await post(Y.encodeStateAsUpdate(doc))).status).toBe(410);
  await until("the page is told", () => warn.mock.calls.length > 0);

  const next = await openPage(origin, browser);
  await browser.post(`${origin}/logout`);
  await until("the page is told", () => next.warn.mock.calls.length > 0);
  expect(next.warn).toHaveBeenCalledWith("The draft is closed:", "gone");
});
