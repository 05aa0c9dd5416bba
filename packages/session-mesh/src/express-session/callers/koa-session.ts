/** How koa-session calls its store. */
import { Footprint } from "@session-mesh/core";
import type { SessionHandle } from "../../sessions/session-handle.js";
import { mergesAttributes } from "../../sessions/together.js";
import {
  footprintOfContext,
  LIFETIME_FIELDS,
  watchContext,
  withLifetimeFields,
} from "../koa-context.js";
import { markOf } from "../read-marks.js";
import type { Reads } from "../reads.js";
import { type Merging, sourceOfCopy } from "../session-writer.js";
import { COOKIE } from "../stored-session.js";
import { Caller, isLate } from "./caller.js";

/** koa-session's last argument to `get`, `set` and `destroy`. */
export interface KoaCall {
  readonly ctx?: object;
}

/** The requests that have ended a session. Their next session belongs to a user who came back. */
const afterDestroy = new WeakSet<object>();

/** koa-session would count a mark in `session.length`, so its context identifies the read. */
export class KoaCaller extends Caller {
  override readonly savesOnlySessions: boolean = true;
  override readonly bookkeeping: ReadonlySet<string> = LIFETIME_FIELDS;
  readonly #ctx: object;

  constructor(reads: Reads, ctx: object) {
    super(reads);
    this.#ctx = ctx;
  }

  override beginRead(
    sid: string,
    handle: SessionHandle,
    rules: Merging["rules"],
  ): Record<string, unknown> {
    if (handle.isNew) handle.value[COOKIE] = null;
    this.reads.remember(this.#ctx, sourceOfCopy(sid, handle));
    if (mergesAttributes(rules)) watchContext(this.#ctx);
    return {};
  }

  override endRead(sid: unknown): void {
    this.reads.forget(sid, this.#ctx);
    afterDestroy.add(this.#ctx);
  }

  /** It makes a new id for each request that has found no session. */
  override hasGenerated(): boolean {
    return !afterDestroy.has(this.#ctx);
  }

  override ownerOf(data: object): object {
    return markOf(data) ? data : this.#ctx;
  }

  override mergingOf(data: object, rules: Merging["rules"]): Merging {
    const ctx = this.#ctx;
    return mergesAttributes(rules)
      ? {
          rules: withLifetimeFields(rules),
          footprint: footprintOfContext(ctx),
          isLate: isLate(ctx),
        }
      : { rules, footprint: Footprint.of(data), isLate: isLate(ctx) };
  }
}
