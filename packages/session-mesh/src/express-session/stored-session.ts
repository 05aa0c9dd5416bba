/**
 * Converts between express-session's objects and stored sessions.
 *
 * A stored session has the attributes, `cookie`, and the prefix of its store. Methods are dropped,
 * as in JSON. Each cookie attribute merges on its own. `expires` is stored only if it is a fixed
 * date. Otherwise it is derived from the idle time, or every response would be a write.
 */
import { asCopyOf, AttributeSelection, DEPTH_MAX, type Millis } from "@session-mesh/core";
import { setOwn } from "../sessions/counter-handle.js";

/** A session's stored attributes, `cookie` and the mark among them. */
type StoredValue = Readonly<Record<string, unknown>>;

/** The prefix of the store's own names, which are not attributes of the application. */
const INTERNAL = "\0";

/** Holds the prefix of the store. */
const MARK = `${INTERNAL}store`;

/**
 * Set while the old store of a migration has the session too. It holds when the two last agreed, or
 * 0.
 */
export const MIRRORED = "\0mirrored";

/** Where the cookie is stored; null for a session that has none. */
export const COOKIE = "cookie";

/** All that `isOfStore` and `hasLapsed` read. */
export const MARK_AND_COOKIE: AttributeSelection = new AttributeSelection([MARK, COOKIE]);

/** Whether a stored session belongs to the store with this prefix. */
export function isOfStore(value: StoredValue, prefix: string): boolean {
  return Object.hasOwn(value, MARK) && value[MARK] === prefix;
}

export function storedCookie(value: StoredValue): CookieFields | undefined {
  const cookie = Object.hasOwn(value, COOKIE) ? value[COOKIE] : undefined;
  return typeof cookie === "object" && cookie !== null ? (cookie as CookieFields) : undefined;
}

/** `meshSession` stores only the attributes in which a cookie differs from the app's options. */
export function hasPartialCookie(value: StoredValue): boolean {
  return value[COOKIE] !== null && !("originalMaxAge" in (storedCookie(value) ?? {}));
}

/** A shallow copy of a stored session, for the caller. */
export function toSessionData(
  value: StoredValue,
  leftMs: Millis,
  data: Record<string, unknown> = {},
): Record<string, unknown> {
  for (const name of Object.keys(value)) {
    if (name !== MARK && name !== MIRRORED && name !== COOKIE) put(data, name, value[name]);
  }
  // Null is the cookie of a session that was stored without one.
  if (value[COOKIE] !== null)
    data[COOKIE] = cookieToShow(storedCookie(value) ?? DEFAULT_COOKIE_FIELDS, leftMs);
  return data;
}

function put(target: Record<string, unknown>, name: string, value: unknown): void {
  if (name in target) setOwn(target, name, value);
  else target[name] = value;
}

/** The attributes that a session holds, without its cookie and without functions, as in JSON. */
export function attributesOf(
  session: object,
  onStoredAsJson: (name: string, type: string) => void,
): [string, unknown][] {
  const budget = { partsLeft: CONVERTED_PARTS_MAX };
  return Object.entries(session)
    .filter(([name, value]) => name !== COOKIE && !name.startsWith(INTERNAL) && !isLeftOut(value))
    .map(([name, value]) => [name, asInJson(value, (type) => onStoredAsJson(name, type), budget)]);
}

/** The stored names that the session object does not show. */
export function unseenNames(value: StoredValue, session: object): string[] {
  return Object.keys(value).filter((name) => name !== COOKIE && !Object.hasOwn(session, name));
}

/** The value to store: attributes, cookie (null for none, undefined for one unknown), and the mark. */
export function toStoredValue(
  attributes: readonly (readonly [string, unknown])[],
  cookie: CookieFields | null | undefined,
  prefix: string,
): Record<string, unknown> {
  const value: Record<string, unknown> = { [MARK]: prefix };
  for (const [name, part] of attributes) if (name !== MARK) put(value, name, part);
  if (cookie !== undefined) value[COOKIE] = cookie;
  return value;
}

/** A cookie's attributes. Only a cookie without an age has `expires`. */
export type CookieFields = Readonly<Record<string, unknown>>;

/** express-session's own defaults, for a session of which only other attributes are known. */
export const DEFAULT_COOKIE_FIELDS: CookieFields = {
  originalMaxAge: null,
  httpOnly: true,
  path: "/",
};

const DRIFT_MS_MIN: Millis = 2;
const DRIFT_MS_MAX: Millis = 1_000;
const DRIFTS_PER_AGE = 20;

/** The attributes of a session's cookie, or undefined if the session has no cookie. */
export function cookieFieldsOf(cookie: unknown): CookieFields | undefined {
  if (typeof cookie !== "object" || cookie === null) return undefined;
  const { toJSON } = cookie as { toJSON?: unknown };
  const data: unknown = typeof toJSON === "function" ? toJSON.call(cookie) : cookie;
  const fields: Record<string, unknown> = {};
  for (const name of Object.keys(data as object)) {
    const value = (data as CookieFields)[name];
    // @fastify/session repeats the date that it read as `originalExpires`.
    const isDate = name === "expires" || name === "originalExpires";
    if (!isDate && value !== undefined && typeof value !== "function") put(fields, name, value);
  }
  const { originalMaxAge, maxAge } = fields;
  if (typeof originalMaxAge === "number" || typeof maxAge === "number") return fields;
  const expiresAtMs = timeOf((data as { expires?: unknown }).expires);
  return expiresAtMs === undefined
    ? fields
    : { ...fields, expires: new Date(expiresAtMs).toISOString() };
}

/** The attributes that differ in `after`. A removed attribute has the value undefined. */
export function changedFields(before: CookieFields, after: CookieFields): CookieFields {
  const changed: Record<string, unknown> = {};
  for (const name of Object.keys({ ...before, ...after })) {
    const isSame =
      before[name] === after[name] ||
      (name === "originalMaxAge" && isDrift(before[name], after[name]));
    if (!isSame) changed[name] = after[name];
  }
  return changed;
}

/** The change to a cookie of which only the lifetime is known. */
export function changedLifetime(before: CookieFields, lifeMs: Millis | null): CookieFields {
  const { originalMaxAge } = before;
  return lifeMs === null ? {} : changedFields({ originalMaxAge }, { originalMaxAge: lifeMs });
}

/** `stored` with the changes made. */
export function withChanges(stored: CookieFields, changes: CookieFields): CookieFields {
  if (Object.keys(changes).length === 0) return stored;
  const all = Object.entries({ ...stored, ...changes });
  return Object.fromEntries(all.filter(([, value]) => value !== undefined));
}

/** How long a session with this cookie lives when idle; null if the cookie does not say. */
export function lifetimeMs(fields: CookieFields | undefined): Millis | null {
  const { originalMaxAge, maxAge, expires } = fields ?? {};
  if (typeof originalMaxAge === "number") return originalMaxAge;
  if (typeof maxAge === "number") return maxAge;
  const expiresAtMs = timeOf(expires);
  return expiresAtMs === undefined ? null : expiresAtMs - Date.now();
}

/** Whether a stored cookie's fixed date has passed. Use can keep the session itself for longer. */
export function hasLapsed(value: StoredValue): boolean {
  const cookie = storedCookie(value);
  return cookie?.expires !== undefined && (lifetimeMs(cookie) ?? 1) <= 0;
}

/** The date in a cookie, if it has one. */
export function expiryOf(cookie: unknown): Millis | undefined {
  return timeOf((cookie as { expires?: unknown } | null)?.expires);
}

/** Whether the cookie had expired when it was saved: its session is over. */
export function isPast(cookie: unknown, lifeMs: Millis | null): boolean {
  if (lifeMs !== null && lifeMs <= 0) return true;
  if (typeof (cookie as { toJSON?: unknown } | null)?.toJSON === "function") return false;
  const expiresAtMs = expiryOf(cookie);
  return expiresAtMs !== undefined && expiresAtMs <= Date.now();
}

/**
 * The cookie to hand out for a session that expires in `leftMs`. The session never expires before
 * its cookie, and at most one quantum after it.
 */
function cookieToShow(fields: CookieFields, leftMs: Millis): Record<string, unknown> {
  const { originalMaxAge, expires } = fields;
  if (typeof originalMaxAge !== "number")
    return typeof expires === "string" ? { ...fields, expires: new Date(expires) } : { ...fields };
  return { ...fields, expires: new Date(Date.now() + Math.min(leftMs, originalMaxAge)) };
}

/** express-session computes the age anew whenever it resets it, and loses a millisecond now and then. */
function isDrift(before: unknown, after: unknown): boolean {
  if (typeof before !== "number" || typeof after !== "number" || after > before) return false;
  const driftMsMax = Math.max(DRIFT_MS_MIN, Math.min(DRIFT_MS_MAX, before / DRIFTS_PER_AGE));
  return before - after <= driftMsMax;
}

function timeOf(expires: unknown): Millis | undefined {
  if (!(expires instanceof Date) && typeof expires !== "string" && typeof expires !== "number")
    return undefined;
  const timeMs = new Date(expires).getTime();
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

/** The types of object without fields that the mesh stores itself. */
const SCALAR_TYPES: ReadonlySet<string> = new Set(["ArrayBuffer", "Number", "String", "Boolean"]);

/**
 * Beyond this many parts, a session's values are passed on unconverted. That is far more than the
 * default limits allow, so the write refuses them, without a walk through a huge sparse list first.
 */
const CONVERTED_PARTS_MAX = 2 ** 20;

/**
 * `value` with each part that the mesh would refuse turned into what JSON makes of it. Other parts
 * stay the same objects, and copies count as their originals, because identity tells a change from
 * an assignment.
 */
function asInJson(
  value: unknown,
  onOddType: (type: string) => void,
  budget: { partsLeft: number },
  within: readonly object[] = [],
): unknown {
  // Apps that use Prisma often define `BigInt.prototype.toJSON`.
  if (typeof value === "bigint") return (value as { toJSON?(): unknown }).toJSON?.() ?? value;
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  // A cycle, or a value that is nested too deeply, is refused later, with its path.
  if (within.includes(value) || within.length > 2 * DEPTH_MAX || budget.partsLeft < 0) return value;
  const inside = [...within, value];
  const convert = (part: unknown): unknown =>
    isLeftOut(part) ? undefined : asInJson(part, onOddType, budget, inside);
  const { toJSON } = value as { toJSON?: unknown };
  if (typeof toJSON === "function") {
    const data: unknown = toJSON.call(value, "");
    // JSON does not call `toJSON` again on a result such as `this` or `{ ...this }`.
    const isRepeated = (data as { toJSON?: unknown } | null | undefined)?.toJSON === toJSON;
    const converted = convert(isRepeated ? withoutToJson(data as object) : data);
    if (Object.is(converted, data)) return value;
    return typeof converted === "object" && converted ? asCopyOf(value, converted) : converted;
  }
  budget.partsLeft -= partCountOf(value);
  if (budget.partsLeft < 0) return value;
  if (Array.isArray(value)) {
    const items = value.map(convert);
    return items.every((item, index) => item === value[index]) ? value : asCopyOf(value, items);
  }
  return fieldsAsInJson(value, convert, onOddType);
}

function partCountOf(value: object): number {
  const isIndexed = Array.isArray(value) || ArrayBuffer.isView(value) || value instanceof String;
  return isIndexed ? ((value as { length?: number }).length ?? 0) : Object.keys(value).length;
}

function withoutToJson(value: object): object {
  return Array.isArray(value) ? [...value] : { ...value, toJSON: undefined };
}

function fieldsAsInJson(
  value: object,
  convert: (part: unknown) => unknown,
  onOddType: (type: string) => void,
): unknown {
  const type = Object.prototype.toString.call(value).slice(8, -1);
  if (SCALAR_TYPES.has(type)) return value;
  const entries = Object.entries(value);
  const converted = entries.map(([name, part]) => [name, convert(part)] as const);
  if (type !== "Object") onOddType(type);
  else if (converted.every(([, part], index) => part === entries[index]?.[1])) return value;
  return asCopyOf(value, Object.fromEntries(converted));
}

/** Whether JSON leaves a property with this value out. */
function isLeftOut(value: unknown): boolean {
  return typeof value === "function" || typeof value === "symbol";
}
