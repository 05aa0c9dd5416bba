/** `session-mesh/yjs`: Yjs documents in a session. It uses the application's own copy of `yjs`. */
export { DocError, type DocErrorReason } from "./doc-error.js";
export { type DocSocket, serveDoc, type ServeDocOptions } from "./serve-doc.js";
export { clearDoc, type DocSession, mergeUpdate, sessionDoc } from "./session-doc.js";
