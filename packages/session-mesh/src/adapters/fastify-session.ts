/** The methods that Fastify's plugins, such as Passport's and flash, expect of `request.session`. */
import { setOwn } from "../sessions/counter-handle.js";
import type { AckResult } from "../sessions/acks.js";
import { type Callback, Session } from "../request/request-session.js";

/** The type of a declared attribute, and `unknown` for any other. */
type Attribute<Data, Name> = Name extends keyof Data ? Data[Name] | undefined : unknown;

/** The type of `request.session`: a `Session` with your attributes. */
export class FastifySession<Data = object> extends Session {
  /** Reads an attribute. */
  get<Name extends string>(name: Name): Attribute<Data, Name> {
    // An absent attribute is read too, so that a `set` which follows counts as an update of it.
    const value: unknown = Reflect.get(this, name);
    return (name === "cookie" || Object.hasOwn(this, name) ? value : undefined) as Attribute<
      Data,
      Name
    >;
  }

  /** Sets an attribute; `undefined` deletes it. */
  set<Name extends string>(name: Name, value: Attribute<Data, Name>): void {
    if (value === undefined) Reflect.deleteProperty(this, name);
    else if (name === "__proto__") setOwn(this, name, value);
    else Reflect.set(this, name, value);
  }

  /**
   * Like `Session.regenerate`, but the new session starts with the attributes named in `keep`. That
   * list may name `cookie` too.
   */
  override regenerate(keep?: readonly string[]): Promise<AckResult>;
  override regenerate(callback: Callback): this;
  override regenerate(keep: readonly string[] | undefined, callback: Callback): this;
  override regenerate(
    first?: readonly string[] | Callback,
    last?: Callback,
  ): this | Promise<AckResult> {
    const [keep = [], callback] = typeof first === "function" ? [[], first] : [first, last];
    const kept = Object.entries(this).filter(([name]) => keep.includes(name));
    const { cookie } = this;
    const result = callback ? super.regenerate(callback) : super.regenerate();
    for (const [name, value] of kept) setOwn(this, name, value);
    if (keep.includes("cookie")) Session.copyCookie(this, cookie);
    return result;
  }
}
