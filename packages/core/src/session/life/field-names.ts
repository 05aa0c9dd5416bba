/** The named fields of an envelope that more than one module of core interprets. */

/** When a life began. An earlier life that lasted until then is the same session. */
export const LIFE_START = "life-from.";

/**
 * The name of the field that holds a session's exact expiry, or 0 for never. The last use alone
 * cannot give that time, because it is rounded up, sometimes by days.
 */
export const EXACT_END = "x";

/**
 * The idle time from which `EXACT_END` was computed, if both have the same stamp. An end with this
 * field follows a concurrent change of the idle time (M10).
 */
export const END_IDLE = "xi";

/** The time of a "log out everywhere" (P13). A session with this field holds nothing else. */
export const CUTOFF = "cutoff";

/** The sealed name of a sidecar's key. Every session that holds such a key has this field. */
export const KEY_NAME = "n";
