/**
 * Replaces parts of the run that a seed generates. Used by `--nodes`, and to shrink a failing run.
 */

/** Replacements for parts of `T`. Null removes a part. */
export type Override<T> = {
  readonly [K in keyof T]?: T[K] extends readonly unknown[] | string | number | boolean
    ? T[K] | null
    : Override<T[K]> | null;
};

type Plain = Record<string, unknown>;

/** The drawn options, with the parts that `override` names replaced. */
export function overridden<T extends object>(drawn: T, override: Override<T> | undefined): T {
  const merged: Plain = { ...(drawn as Plain) };
  for (const [name, value] of Object.entries(override ?? {})) {
    const before = merged[name];
    if (value === null) delete merged[name];
    else if (isPlain(value) && isPlain(before)) merged[name] = overridden(before, value as never);
    else merged[name] = value;
  }
  return merged as T;
}

function isPlain(value: unknown): value is Plain {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
