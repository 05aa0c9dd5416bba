/** A decoded command, in the form that all three memcached protocols share. */
import type { Effect } from "../../keyspace/exclusive/exclusive-commands.js";
import type { Item } from "./item.js";

/** Dalli 5 asks for at least this version. */
export const VERSION = "1.6.27";

export const KEY_BYTES_MAX = 250;

/** The bytes of a reply, or text with one character for each byte. Empty for no reply. */
export type Answer = Buffer | string;

export type Statistics = [name: string, value: string | number][];

/** Encodes a failure of the sidecar, such as a limit that was reached. */
export type FailureEncoder = (reason: string) => Answer;

export type Request =
  | {
      kind: "item";
      key: Buffer;
      run(item: Item): Answer;
      refuse: FailureEncoder;
      /**
       * The original request, for forwarding. Without it, the request never runs at its key's
       * owner.
       */
      sent: { readonly effect: Effect; bytes(): readonly Buffer[] } | undefined;
    }
  | { kind: "flush"; exptime: number; answer: Answer; refuse: FailureEncoder }
  | { kind: "stats"; group: string; run(statistics: Statistics | undefined): Answer }
  /** After `quit` and `garbage`, the connection closes. */
  | {
      kind: "answer" | "error" | "quit" | "garbage";
      answer: Answer;
      /**
       * Set if memcached might have run the command. Without a reason, the command is unknown here.
       */
      refused?: { name: string; reason?: string };
    };

/** Attaches a request's effect and its original bytes, so that it can go to a key owner. */
export function sentAs(request: Request, effect: Effect, bytes: () => readonly Buffer[]): Request {
  if (request.kind === "item") request.sent = { effect, bytes };
  return request;
}

/** The requests of a connection. Yields undefined while it needs more bytes. */
export type Requests = Generator<Request | undefined, void>;
