/** Which stored attributes a request's session object shows, and which it keeps hidden. */
import type { SessionValue } from "../sessions/baseline.js";
import { setOwn } from "../sessions/counter-handle.js";

/** The members of `Session`. Stored attributes with these names are kept but hidden. */
export const RESERVED: ReadonlySet<string> = new Set([
  "id",
  "cookie",
  "touch",
  "resetMaxAge",
  "save",
  "reload",
  "destroy",
  "regenerate",
  "counter",
]);

/** What `MeshStore` keeps in its sessions for itself. */
const OF_STORE: ReadonlySet<string> = new Set(["\0store", "\0mirrored"]);

/** Makes the attributes of `session` those of `value`. Returns the ones with reserved names. */
export function setAttributes(session: object, value: SessionValue): SessionValue | undefined {
  for (const name of Object.keys(session)) {
    if (!Object.hasOwn(value, name)) Reflect.deleteProperty(session, name);
  }
  let hidden: SessionValue | undefined;
  for (const name of Object.keys(value)) {
    if (OF_STORE.has(name)) (hidden ??= {})[name] = value[name];
    else if (!(name in session)) (session as SessionValue)[name] = value[name];
    else if (RESERVED.has(name)) (hidden ??= {})[name] = value[name];
    else setOwn(session, name, value[name]);
  }
  return hidden;
}
