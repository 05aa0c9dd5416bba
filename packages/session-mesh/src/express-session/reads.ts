/** Remembers which read each session object came from, so that a save writes only its changes. */
import type { SessionHandle } from "../sessions/session-handle.js";
import { MarkedData, markOf, ReadMark } from "./read-marks.js";
import { type Source, sourceOfCopy } from "./session-writer.js";

/** The reads of one store. An *owner* is a session object, a copy of one, or Koa's context. */
export class Reads {
  /** The key is an owner, or the mark that it inherits. */
  readonly #sources = new WeakMap<object, Source>();
  readonly #stale = new WeakSet<SessionHandle>();

  /** An empty object that leads back to this read, as do its copies. */
  markedData(sid: string, handle: SessionHandle): MarkedData {
    return new MarkedData(new ReadMark(this, sid, handle));
  }

  /** The read whose mark `data` has, if it was read as `sid`. */
  handleOf(sid: string, data: object): SessionHandle | undefined {
    return markOf(data)?.handleFor(this, sid);
  }

  /** The read that `owner` came from, or undefined if it was not read as `sid`. */
  sourceOf(sid: string, owner: object): Source | undefined {
    const mark = markOf(owner);
    const source = this.#sources.get(mark ?? owner);
    if (source) return source.sid === sid ? source : undefined;
    const handle = mark?.handleFor(this, sid);
    return handle && sourceOfCopy(sid, handle);
  }

  remember(owner: object, source: Source): void {
    this.#sources.set(markOf(owner) ?? owner, source);
  }

  forget(sid: unknown, ctx: object): void {
    if (this.#sources.get(ctx)?.sid === sid) this.#sources.delete(ctx);
  }

  noteStale(handle: SessionHandle): void {
    this.#stale.add(handle);
  }

  isStale(owner: object): boolean {
    const mark = markOf(owner);
    const handle = this.#sources.get(mark ?? owner)?.handle ?? mark?.handleOf(this);
    return handle !== undefined && this.#stale.has(handle);
  }
}
