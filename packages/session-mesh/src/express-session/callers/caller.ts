/** What the libraries that call a store do differently. Each has a subclass in this folder. */
import { Footprint, unwatched } from "@session-mesh/core";
import type { SessionHandle } from "../../sessions/session-handle.js";
import type { Reads } from "../reads.js";
import { type GuardedRequest, guardResponse } from "../response-guard.js";
import type { Merging } from "../session-writer.js";

export type Save = () => void | Promise<void>;

/** An application that calls the store itself, or a library that needs nothing special. */
export class Caller {
  /** Whether it saves only sessions, even under an id that looks like a reusable key. */
  readonly savesOnlySessions: boolean = false;
  /** Whether it has generated every session that it saves without having read it. */
  readonly generatesUnread: boolean = false;
  /** The attributes that it adds to every session. */
  readonly bookkeeping: ReadonlySet<string> | undefined = undefined;
  protected readonly reads: Reads;

  constructor(reads: Reads) {
    this.reads = reads;
  }

  /** Notes a read, and returns the empty object that gets its attributes. */
  beginRead(sid: string, handle: SessionHandle, _rules: Merging["rules"]): Record<string, unknown> {
    return this.reads.markedData(sid, handle);
  }

  /** Called before it destroys `sid`. */
  endRead(_sid: unknown): void {}

  /** The object under which the read of `data` is remembered. */
  ownerOf(data: object): object {
    return data;
  }

  /** Whether it has generated `data`, given that this node holds no session under that id. */
  hasGenerated(_sid: string, _data: object): boolean {
    return false;
  }

  /** Whether `data` belongs to a visitor who may still have the id of a destroyed session. */
  isOfVisitor(_data: object): boolean {
    return false;
  }

  mergingOf(data: object, rules: Merging["rules"]): Merging {
    return { rules, footprint: Footprint.of(data), isLate: isLate(requestOf(data)) };
  }

  /** Runs `save`, and keeps the response from looking like a success if it fails. */
  guard(data: object, save: Save): void | Promise<void> {
    return guardResponse(requestOf(data), save);
  }
}

/** A session object of express-session leads to its request, whichever id it is saved under. */
export function requestOf(data: object): GuardedRequest | undefined {
  return (unwatched(data) as { req?: GuardedRequest }).req;
}

/** Whether a save comes after the response's headers, or without a request. */
export function isLate(request: GuardedRequest | undefined): boolean {
  return request?.res?.headersSent !== false;
}
