/** Operations on bytes without Node's `Buffer`, for code that also runs in browsers. */

const encoder = new TextEncoder();

/** The bytes of a text in UTF-8; bytes are given back as they are. */
export function toBytes(text: string | Uint8Array): Uint8Array {
  return typeof text === "string" ? encoder.encode(text) : text;
}

/** One after the other, in new memory. */
export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Two digits for each octet. */
export function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (octet) => octet.toString(16).padStart(2, "0")).join("");
}

/** What a peer said, for logs: at most `lengthMax` octets, and only printable ones. */
export function printableText(bytes: Uint8Array, lengthMax: number): string {
  const octets = bytes.subarray(0, lengthMax);
  return Array.from(octets, (octet) =>
    octet >= 0x20 && octet <= 0x7e ? String.fromCharCode(octet) : "?",
  ).join("");
}
