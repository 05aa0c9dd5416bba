/** The members of koa-session whose absence would let an app fail silently. */
import { setOwn } from "../sessions/counter-handle.js";
import { Session } from "../request/request-session.js";

/**
 * The class of one app's sessions. Neither `isNew` nor `maxAge` is reserved: an attribute that has
 * the name hides the accessor.
 */
export function koaSessionClass(onMaxAgeAssigned: () => void): typeof Session {
  return class KoaSession extends Session {
    /** Apps take `false` for a login, so every unclear case counts as new. */
    get isNew(): boolean {
      return !Session.wasRead(this);
    }

    set isNew(value: unknown) {
      setOwn(this, "isNew", value);
    }

    set maxAge(value: unknown) {
      onMaxAgeAssigned();
      setOwn(this, "maxAge", value);
    }
  };
}
