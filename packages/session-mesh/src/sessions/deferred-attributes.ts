/**
 * The large attributes of a session, until its request uses one. They are accessors on the session
 * object, and are in neither the value nor the base of a diff, so a save leaves them alone.
 */
import {
  type Base,
  isHeirOf,
  JoinedBase,
  type SmallSnapshot,
  type Snapshot,
} from "@session-mesh/core";
import { setOwn } from "./counter-handle.js";

type Attributes = Record<string, unknown>;

/** The part of a baseline that the attributes join when they are read. */
interface Holder {
  base: Base;
  deferred: DeferredAttributes | undefined;
}

export class DeferredAttributes {
  /** An upper bound on their size. */
  readonly bytes: number;
  readonly #names: readonly string[];
  readonly #baseline: Holder;
  readonly #readWhole: () => Snapshot;
  readonly #getters = new Map<string, () => unknown>();
  #session: object = {};
  #values: Attributes | undefined;

  /** `readWhole` gives the version of the session that `small` is a part of. */
  constructor(small: SmallSnapshot, baseline: Holder, readWhole: () => Snapshot) {
    this.bytes = small.omittedBytes;
    this.#names = small.omitted;
    this.#baseline = baseline;
    this.#readWhole = readWhole;
  }

  /** Gives `session` an accessor for each attribute. */
  defineOn(session: object): void {
    this.#session = session;
    const assign = this.#assign.bind(this);
    for (const name of this.#names) {
      const get = (): unknown => this.read()[name];
      const set = function (this: object, value: unknown): void {
        if (isHeirOf(session, this)) setOwn(this, name, value);
        else assign(name, value);
      };
      this.#getters.set(name, get);
      Object.defineProperty(session, name, { configurable: true, enumerable: true, get, set });
    }
  }

  /** A sealed session keeps its accessors, and a frozen one must refuse the value. */
  #assign(name: string, value: unknown): void {
    const session = this.#session;
    const values = this.read();
    const hasSmall = Object.keys(session).length > this.#names.length;
    const isFrozen = hasSmall && Object.isFrozen(session);
    if (Object.isSealed(session) && !isFrozen) setOwn(values, name, value);
    else Object.defineProperty(session, name, { value });
  }

  /** Reads the attributes, adds them to the baseline, and turns their accessors into values. */
  read(): Attributes {
    if (this.#values) return this.#values;
    const whole = this.#readWhole();
    const baseline = this.#baseline;
    if (baseline.deferred === this) {
      baseline.base = new JoinedBase(baseline.base, whole, this.#names);
      baseline.deferred = undefined;
    }
    this.#values = Object.fromEntries(this.#names.map((name) => [name, whole.value[name]]));
    for (const name of this.#names.filter((each) => this.#isAccessor(each))) {
      Reflect.defineProperty(this.#session, name, { value: this.#values[name], writable: true });
    }
    return this.#values;
  }

  /** The session's attributes to save. These are among them only if one was deleted or replaced. */
  attributesToSave(): Attributes {
    const session = this.#session as Attributes;
    if (!this.#names.every((name) => this.#isAccessor(name))) this.read();
    const names = Object.keys(session).filter((name) => this.#values || !this.#getters.has(name));
    return Object.fromEntries(names.map((name) => [name, session[name]]));
  }

  #isAccessor(name: string): boolean {
    return Object.getOwnPropertyDescriptor(this.#session, name)?.get === this.#getters.get(name);
  }
}
