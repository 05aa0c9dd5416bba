/** Numbers as Redis reads and writes them: integers of 64 bits, strictly spelled. */

const INTEGER_MAX = 2n ** 63n - 1n;
const INTEGER_MIN = -(2n ** 63n);

const INTEGER = /^(?:0|-?[1-9][0-9]{0,18})$/;

/** A double holds every integer with this many digits exactly. */
const NATURAL_DIGITS_MAX = 15;

/** Reads up to 15 digits without a sign, as nearly all arguments are. Undefined for anything else. */
export function parseNatural(bytes: Uint8Array | undefined): number | undefined {
  if (!bytes || bytes.length === 0 || bytes.length > NATURAL_DIGITS_MAX) return undefined;
  let value = 0;
  for (let at = 0; at < bytes.length; at++) {
    const digit = (bytes[at] as number) - 48;
    if (digit < 0 || digit > 9 || (at > 0 && value === 0)) return undefined;
    value = value * 10 + digit;
  }
  return value;
}

/** The integer that bytes spell; undefined for any other spelling, and beyond 64 bits. */
export function parseInteger(bytes: Uint8Array | undefined): bigint | undefined {
  const natural = parseNatural(bytes);
  if (natural !== undefined) return BigInt(natural);
  if (!bytes || bytes.length === 0 || bytes.length > 20) return undefined;
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
  if (!INTEGER.test(text)) return undefined;
  const value = BigInt(text);
  return isInteger64(value) ? value : undefined;
}

/** Whether 64 bits can hold it. */
export function isInteger64(value: bigint): boolean {
  return value <= INTEGER_MAX && value >= INTEGER_MIN;
}
