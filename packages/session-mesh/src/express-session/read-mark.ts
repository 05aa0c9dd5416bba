/**
 * What a store read, found again in a copy of it. @fastify/session and koa-session hand each request a
 * copy of what the store answered, made by `for … in`, which takes enumerable inherited properties along.
 */
import type { SessionHandle } from "../sessions.js";

const NAME = "\0read";

/** One read of one store. */
export class ReadMark {
  readonly #store: object;
  readonly #sid: string;
  readonly #handle: SessionHandle;

  constructor(store: object, sid: string, handle: SessionHandle) {
    this.#store = store;
    this.#sid = sid;
    this.#handle = handle;
  }

  /** What `store` read as session `sid`, if this is that read. */
  handleFor(store: object, sid: string): SessionHandle | undefined {
    return store === this.#store && sid === this.#sid ? this.#handle : undefined;
  }

  /** Keeps the mark out of JSON, by which libraries tell whether a session has changed. */
  toJSON(): undefined {
    return undefined;
  }
}

const marks = new WeakMap<object, ReadMark>();

/** One prototype for all, since an object with a prototype of its own is slow and long-lived. */
const MARKED: object = Object.create(Object.prototype, {
  [NAME]: {
    enumerable: true,
    get(this: object) {
      return marks.get(this);
    },
    set() {},
  },
}) as object;

/** Marks what is handed out. */
export function setMark(data: object, mark: ReadMark): void {
  marks.set(data, mark);
  Object.setPrototypeOf(data, MARKED);
}

/** The read of which `session` is the result, or a copy of it. */
export function markOf(session: object): ReadMark | undefined {
  const mark = (session as { [NAME]?: unknown })[NAME];
  return mark instanceof ReadMark ? mark : undefined;
}

/** Takes the mark off a copy, whose owner is known by other means. */
export function clearMark(copy: object): void {
  Reflect.deleteProperty(copy, NAME);
}
