/** Turns the id in a cookie into the id under which the mesh holds that session. */
import { ID_LENGTH, RAW_ID_LENGTH_MAX, STORE_PREFIX, SUCCESSOR } from "../sessions/session-ids.js";
import type { Sessions } from "../sessions/sessions.js";
import { nameInHandle } from "./store-options.js";

/** Returns undefined if `sid` is invalid. */
export type RawIdOf = (sid: unknown) => string | undefined;

/** `isOfExpressSession`: that library gives a new id to a visitor whose session was destroyed. */
export function rawIdsOf(
  sessions: Sessions,
  { prefix, isOfExpressSession }: { prefix: string; isOfExpressSession: () => boolean },
): RawIdOf {
  return (sid) => {
    if (typeof sid !== "string" || sid === "" || nameInHandle(sid)) return undefined;
    let rawId = prefix + sid;
    if (rawId.length > RAW_ID_LENGTH_MAX) return undefined;
    if (!isOfExpressSession()) while (sessions.knows(rawId + SUCCESSOR)) rawId += SUCCESSOR;
    if (prefix !== STORE_PREFIX || sid.length !== ID_LENGTH) return rawId;
    // The sessions that `meshSession` began are stored without a prefix.
    return !sessions.knows(rawId) && sessions.knows(sid) && sessions.isOwnId(sid) ? sid : rawId;
  };
}
