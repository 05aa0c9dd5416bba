/** Express apps whose requests run a function of the test, and tabs with y-websocket's provider. */
import type { Mesh } from "session-mesh";
import type { Session } from "session-mesh/express";
import { type DocSession, serveDoc, type ServeDocOptions, sessionDoc } from "session-mesh/yjs";
import { WebSocket, WebSocketServer } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { type App, type Browser, dataOf, type TestData, whenOver } from "../../../kit/index.js";

export type Job<T> = (session: Session & TestData) => T | Promise<T>;

export const textOf = (session: DocSession, name = "d"): Y.Text =>
  sessionDoc(session, name).getText("t");

/** `routes` goes to `startApps`. */
export class Jobs {
  readonly #jobs: Job<unknown>[] = [];

  readonly routes = (app: import("express").Express): void => {
    app.get("/:job", async (req, res) => {
      await this.#jobs[Number(req.params.job)]!(dataOf(req));
      res.end();
    });
  };

  /** Runs `job` in a request. Rejects with its error, or if the response is no success. */
  async run<T>(browser: Browser, { origin }: App, job: Job<T>): Promise<T> {
    let result!: Promise<T>;
    const count = this.#jobs.push((session) => {
      result = (async () => job(session))();
      return result.catch(() => {});
    });
    const { status, text } = await browser.get(`${origin}/${count - 1}`);
    if (status !== 200) throw new Error(`${status}: ${text}`);
    return result;
  }
}

/** Serves the document "d" on the app's sockets, at `/ID/ROOM`. */
export function serveSockets({ server, mesh }: App, allow?: ServeDocOptions["allow"]): void {
  const sockets = new WebSocketServer({ maxPayload: 1024 * 1024, server });
  whenOver(() => sockets.clients.forEach((client) => client.terminate()));
  sockets.on("connection", (socket, { url = "" }) => {
    const [, id = "", room = ""] = url.split("/").map(decodeURIComponent);
    serveDoc(socket, { mesh: mesh as Mesh, id, name: "d", room, ...(allow && { allow }) });
  });
}

export const socketUrlOf = ({ origin }: App, id: string): string =>
  `${origin.replace("http", "ws")}/${encodeURIComponent(id)}`;

export class Tab {
  readonly doc: Y.Doc;
  readonly provider: WebsocketProvider;
  readonly closeCodes: number[] = [];

  constructor(url: string, room: string, doc = new Y.Doc(), cookie = "") {
    class WithCookie extends WebSocket {
      constructor(address: string) {
        super(address, { headers: { cookie } });
      }
    }
    this.doc = doc;
    const options = { WebSocketPolyfill: WithCookie as never, disableBc: true };
    this.provider = new WebsocketProvider(url, room, doc, options);
    this.provider.on("connection-close", (event) => event && this.closeCodes.push(event.code));
    whenOver(() => this.close());
  }

  get text(): Y.Text {
    return this.doc.getText("t");
  }

  close(): void {
    this.provider.destroy();
    this.provider.awareness.destroy();
  }
}
