/** The names of the session metadata fields that several modules of core use. */

/**
 * An id can be reused after its session has expired; each session under that id is a *life*. Fields
 * with this prefix store the time at which a life began. If an earlier life turns out to have
 * lasted until then, the two are merged.
 */
export const LIFE_START = "life-from.";

/**
 * The name of the field that holds a session's exact expiry, or 0 for never. The last use alone
 * cannot give that time, because it is rounded up, sometimes by days.
 */
export const EXACT_END = "x";

/**
 * The field with the idle time from which `EXACT_END` was computed. If a concurrent request changes
 * the idle time, the expiry moves by the difference. The field counts only if the same commit wrote
 * `EXACT_END`.
 */
export const END_IDLE = "xi";

/** The field with the session's user, and the time of the login. */
export const USER = "user";

/** The field with the time of a "log out everywhere". A session that has it holds no app data. */
export const CUTOFF = "cutoff";

/** The field with the encrypted name of a sidecar's key. Every session that holds a key has it. */
export const KEY_NAME = "n";
