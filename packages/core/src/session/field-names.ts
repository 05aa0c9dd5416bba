/** The named fields of an envelope that more than one module of core interprets. */

/** When a life began. An earlier life that lasted until then is the same session. */
export const LIFE_START = "life-from.";

/**
 * The name of the field that holds a session's exact expiry, or 0 for never. The last use alone
 * cannot give that time, because it is rounded up, sometimes by days.
 */
export const EXACT_END = "x";
