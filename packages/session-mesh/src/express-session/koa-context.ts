/**
 * Watches `ctx.session` under koa-session. That library copies what its store has read into an
 * object of its own, which the store reaches only through the request's context.
 */
import { Footprint, type MergeRules } from "@session-mesh/core";

/** What koa-session adds to each save. The latest save must win, or the session ends too early. */
export const LIFETIME_FIELDS: ReadonlySet<string> = new Set(["_expire", "_maxAge", "_session"]);

const footprints = new WeakMap<object, Footprint>();

/** Puts a watched session in front of the one that `ctx` inherits from koa-session. */
export function watchContext(ctx: object): void {
  if (Object.hasOwn(ctx, "session")) return;
  const inherited = Object.getPrototypeOf(ctx) as object;
  const get = (): unknown => {
    const session: unknown = Reflect.get(inherited, "session", ctx);
    if (typeof session !== "object" || session === null) return session;
    if (footprints.get(ctx)?.target !== session) {
      footprints.set(ctx, new Footprint(withBoundMethods(session)));
    }
    return footprints.get(ctx)?.watched;
  };
  // koa-session copies an assigned object into a new session object.
  const set = (attributes: unknown): void => {
    Reflect.set(inherited, "session", attributes, ctx);
    const reads = footprints.get(ctx)?.reads ?? [];
    if (!get()) return;
    const footprint = footprints.get(ctx) as Footprint;
    for (const name of reads) footprint.reads.add(name);
    footprint.assignAll(Object.keys(attributes as object));
  };
  Object.defineProperty(ctx, "session", { configurable: true, get, set });
}

/** What the request has done with `ctx.session`. Undefined if it has not used it. */
export function footprintOfContext(ctx: object): Footprint | undefined {
  return footprints.get(ctx);
}

/** The rules for a session of koa-session. */
export function withLifetimeFields({ groups, isExempt }: MergeRules): MergeRules {
  return { groups, isExempt: (name) => LIFETIME_FIELDS.has(name) || isExempt(name) };
}

/** The methods of koa-session use private fields, which a proxy lacks. */
function withBoundMethods(session: object): object {
  const members = Object.getOwnPropertyDescriptors(Object.getPrototypeOf(session) as object);
  for (const [name, { value }] of Object.entries(members)) {
    if (typeof value !== "function" || name === "constructor" || Object.hasOwn(session, name))
      continue;
    const bound: unknown = value.bind(session);
    Object.defineProperty(session, name, { configurable: true, writable: true, value: bound });
  }
  return session;
}
