/** The text of a file that a person has saved. Some editors and shells of Windows write UTF-16. */

export function hasUtf16Mark(bytes: Buffer): boolean {
  return /^(fffe|feff)/.test(bytes.toString("hex", 0, 2));
}

/**
 * Decodes UTF-8 or UTF-16, and drops a byte order mark. Without a mark, UTF-16 begins at the first
 * character with a zero byte, because Windows PowerShell's `>>` appends it to a file in UTF-8.
 */
export function decodeText(bytes: Buffer): string {
  const zeroAt = bytes.indexOf(0);
  if (zeroAt < 0 && !hasUtf16Mark(bytes)) return new TextDecoder().decode(bytes);
  const start = hasUtf16Mark(bytes) ? 0 : Math.max(0, zeroAt - 1);
  const wide = Buffer.from(bytes.subarray(start));
  const isBigEndian = zeroAt === 0 || bytes.toString("hex", 0, 2) === "feff";
  if (isBigEndian && wide.length % 2 === 0) wide.swap16();
  return (
    new TextDecoder().decode(bytes.subarray(0, start)) + new TextDecoder("utf-16le").decode(wide)
  );
}
