/** The named fields of an envelope that more than one module of core interprets. */

/** When a life began. An earlier life that lasted until then is the same session. */
export const LIFE_START = "life-from.";

/**
 * The field in which a shell can say when a session ends, 0 for never. Touches are rounded up by as
 * much as days, so they cannot tell whether such a session was used recently.
 */
export const EXACT_END = "x";
