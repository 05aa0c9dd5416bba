/** What each panel of the live page says while it has no source. */
export const CANNOT_TELL = "unknown: no node answers this page";
