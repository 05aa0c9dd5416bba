/**
 * Keeps our cookies clear of the OWASP Core Rule Set, which web application firewalls apply to
 * cookies too. A user whose cookie matches a rule gets 403 for every request. The jar's
 * `SessionIds` does the same for Tomcat.
 */

/**
 * An SQL comment (rules 942100 and 942440), a hexadecimal literal (942450), an expression such as
 * "8or0-" or "8orx-" (942210 and 942330), and two names of system files that can begin a signature
 * (930120). What the other rules look for is too long to occur in practice, or needs other
 * characters.
 */
const REFUSED = /--|\b0x[\da-f]{3}|\d(?:x{0,2}or|n?and|not|div|like)\w\d*[-+]|\.(?:nsr|pki\/)/i;

/** About one draw in a hundred is refused. */
const DRAWS_MAX = 16;

/** The twelve bits that base64url writes as "--". */
const TWO_HYPHENS = 0b111110_111110;

/** Draws random IDs until the cookie of one matches no rule. At the limit, the last one is used. */
export function drawAcceptedId(draw: () => string, cookieOf = (id: string): string => id): string {
  let id = draw();
  for (let draws = 1; draws < DRAWS_MAX && REFUSED.test(cookieOf(id)); draws += 1) id = draw();
  return id;
}

/**
 * The first time from `seconds` on whose four bytes have no "--" in base64url. It is less than 4.6
 * hours later. An ID's time must never be too early, because it proves that a session is older than
 * an outage (P9). A later time only withholds that proof.
 */
export function acceptedTimestamp(seconds: number): number {
  let stamp = seconds;
  for (const shift of [2, 8, 14]) {
    const leading = stamp >>> shift;
    if ((leading & 0xfff) === TWO_HYPHENS) stamp = (leading + 1) * 2 ** shift;
  }
  return stamp;
}

/** Puts a dot into each "--", "0x" and "8or0-" of base64url text that cannot be drawn again. */
export function breakUpSql(text: string): string {
  return text.replaceAll(/-(?=-)|\b0(?=x)|\d(?=(?:x{0,2}or|n?and|not|div|like)\w\d*-)/gi, "$&.");
}
