/**
 * A transport that runs on a page of Chromium, as a test in Node sees it.
 */
import { pack, unpack } from "msgpackr";
import type { WebSocket } from "ws";
import type { Connection, ConnectionListener, Dial, Transport } from "session-mesh";
import type { Held, Order, Report } from "./page-end.js";
import type { Pages } from "./pages.js";
import type { SwitchboardEnd } from "../../../kit/transports/switchboard.js";

type Accept = (connection: Connection) => ConnectionListener;

/** What the test knows of one connection on the page. */
interface PageLink {
  readonly listener: ConnectionListener;
  held(report: Held): void;
}

/** Has a page to itself while it listens. */
export class PageTransport implements Transport {
  readonly isLoopback = false;
  readonly #pages: Pages;
  readonly #signalling: SwitchboardEnd;
  readonly #frameBytesMax: number;
  readonly #dials = new Map<number, Dial>();
  readonly #links = new Map<number, PageLink>();
  /** Callbacks that wait until the page listens, has run all commands, or has closed. */
  readonly #waiting: Partial<Record<Report["of"], (report: Report) => void>> = {};
  #page: WebSocket | undefined;
  #accept: Accept | undefined;
  #stopListening: (() => void) | undefined;
  #dialLast = 0;

  constructor(pages: Pages, signalling: SwitchboardEnd, frameBytesMax: number) {
    this.#pages = pages;
    this.#signalling = signalling;
    this.#frameBytesMax = frameBytesMax;
  }

  async listen(accept: Accept): Promise<string> {
    this.#accept = accept;
    this.#page = await this.#pages.take();
    this.#page.on("message", (data: Buffer) => this.#onReport(unpack(data) as Report));
    const { name } = this.#signalling;
    this.#stopListening = this.#signalling.listen((from, signal) => {
      const { listening } = this.#signalling;
      this.#tell({ do: "hear", from, signal, listening });
    });
    const listening = this.#next("listening");
    this.#tell({ do: "listen", name, frameBytesMax: this.#frameBytesMax });
    return (await listening).address;
  }

  dial(address: string, dial: Dial): void {
    const link = (this.#dialLast += 1);
    this.#dials.set(link, dial);
    const { listening } = this.#signalling;
    this.#tell({ do: "dial", link, address, listening });
  }

  /** Resolves when the page did everything that it was told. */
  async settled(): Promise<void> {
    const settled = this.#next("settled");
    this.#tell({ do: "settle" });
    await settled;
  }

  async close(): Promise<void> {
    this.#stopListening?.();
    const ended = this.#next("ended");
    this.#tell({ do: "end" });
    await ended;
    if (this.#page) this.#pages.giveBack(this.#page);
    this.#page = undefined;
  }

  #tell(order: Order): void {
    this.#page?.send(pack(order));
  }

  #next<Of extends Report["of"]>(of: Of): Promise<Report & { readonly of: Of }> {
    if (!this.#page) return Promise.resolve({ of } as Report & { readonly of: Of });
    return new Promise((resolve) => {
      this.#waiting[of] = (report) => resolve(report as Report & { readonly of: Of });
    });
  }

  #onReport(report: Report): void {
    if (report.of === "opened") this.#onOpened(report);
    else if (report.of === "failed") this.#dials.get(report.link)?.failed(report.detail);
    else if (report.of === "received")
      this.#links.get(report.link)?.listener.received(report.frame);
    else if (report.of === "closed") this.#links.get(report.link)?.listener.closed(report.closing);
    else if (report.of === "held") this.#links.get(report.link)?.held(report);
    else if (report.of === "signal") this.#signalling.send(report.to, report.signal);
    else this.#waiting[report.of]?.(report);
  }

  #onOpened({ link, remote }: Report & { readonly of: "opened" }): void {
    let sentBytes = 0;
    let last = { givenBytes: 0, heldBytes: 0 };
    const connection: Connection = {
      remote,
      get bufferedBytes() {
        return sentBytes - last.givenBytes + last.heldBytes;
      },
      send: (frame) => {
        sentBytes += frame.length;
        this.#tell({ do: "send", link, frame });
      },
      trust: () => this.#tell({ do: "trust", link }),
      close: (reason) => this.#tell({ do: "close", link, reason }),
    };
    const open = this.#dials.get(link)?.opened ?? this.#accept;
    const listener = open?.(connection);
    if (listener) this.#links.set(link, { listener, held: (report) => void (last = report) });
  }
}
