/**
 * Where requests only assign, each object or group that a read returns is one that some request
 * wrote (M14, M15). This needs no model of merging: a value names its request, and follows from it.
 */
import { isDeepStrictEqual } from "node:util";

export const MIXED = "a read returns a value that no request wrote";

const GROUP = ["total", "currency", "cart", "coupon"];

/** The option `together` of the app. */
export const TOGETHER = [GROUP];

type Attributes = Record<string, unknown>;

/** What a request read of the assigned object and of the group. */
export interface WholeValues {
  readonly org: unknown;
  readonly order: Attributes;
}

const numberOf = (mark: unknown): number => Number(String(mark).slice(1));

/** Most fields repeat, so that an assignment often leaves some as they were read. */
function orgOf(mark: unknown): Attributes {
  const n = numberOf(mark);
  const optional = n % 3 === 0 && { limits: { seats: n % 2, [`plan${n % 4}`]: true } };
  return { by: mark, role: n % 2 === 0 ? "admin" : "member", teams: ["all", n % 5], ...optional };
}

function orderOf(mark: unknown): Attributes {
  const n = numberOf(mark);
  const optional = n % 3 === 1 && { coupon: { code: n % 2 } };
  return { total: mark, currency: n % 2, cart: ["bag", { item: n % 4 }], ...optional };
}

export function assignObject(session: object, mark: string): void {
  Object.assign(session, { org: orgOf(mark) });
}

export function assignGroup(session: object, mark: string): void {
  Reflect.deleteProperty(session, "coupon");
  Object.assign(session, orderOf(mark));
}

/** A copy, because saving a session can change its objects. */
export function wholeValuesIn(session: object): WholeValues {
  const order = Object.fromEntries(
    Object.entries(session).filter(([name]) => GROUP.includes(name)),
  );
  return structuredClone({ org: (session as Attributes)["org"], order });
}

/** Describes the first value that is a mixture. */
export function mixtureIn({ org, order }: WholeValues): string | undefined {
  const isOrg = org === undefined || isDeepStrictEqual(org, orgOf((org as Attributes)["by"]));
  if (!isOrg) return `the object ${JSON.stringify(org)}`;
  const isOrder =
    Object.keys(order).length === 0 || isDeepStrictEqual(order, orderOf(order["total"]));
  return isOrder ? undefined : `the group ${JSON.stringify(order)}`;
}
