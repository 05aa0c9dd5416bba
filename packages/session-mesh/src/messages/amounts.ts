/** Amounts in words. */

/** A size for people. */
export function size(bytes: number): string {
  const units = Object.entries({ GiB: 2 ** 30, MiB: 2 ** 20, KiB: 2 ** 10 });
  const [unit, factor] = units.find(([, each]) => bytes >= 10 * each) ?? ["B", 1];
  return `${Math.round(bytes / factor)} ${unit}`;
}

/** A count with its noun, such as "1 node" or "2 nodes". */
export const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;
