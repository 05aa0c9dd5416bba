/** The errors of `session-mesh/yjs`. */

export const DOCUMENT_ERRORS = {
  SM_DOC_MALFORMED: {
    problem: "The data is not a valid Yjs update.",
    remedy:
      "Send the bytes of an `update` event or of `Y.encodeStateAsUpdate`, or call `clearDoc` if reading the document fails.",
  },
  SM_DOC_FORBIDDEN: {
    problem: "The function `allow` has refused this session's document.",
    remedy: "Log in again.",
  },
  SM_DOC_GAP: {
    problem: "The update depends on changes that this server does not have.",
    remedy: "Send the whole document, from `Y.encodeStateAsUpdate`.",
  },
  SM_DOC_GONE: {
    problem: "The document was cleared, or its session has ended.",
    remedy: "Call `sessionDoc` with the current session, and give the browser the new `guid`.",
  },
  SM_DOC_TOO_LARGE: {
    problem:
      "A document can hold {documentKiB} KiB, and all documents of a session {sessionKiB} KiB.",
    remedy: "Delete content, or keep large documents in your database.",
  },
  SM_DOC_UNAVAILABLE: {
    problem: "This server cannot read or save the session now.",
    remedy: "Connect again.",
  },
  SM_DOC_SESSION: {
    problem: "A document needs a session of one of session-mesh's adapters, or a `SessionHandle`.",
    remedy:
      "Pass the session of `meshSession` and not of express-session, before you call `destroy`.",
  },
  SM_DOC_ASSIGNED: {
    problem: "Cannot assign an object to a session that has a Yjs document.",
    remedy: "Call `regenerate` first to drop the document, or set each attribute to keep it.",
  },
  SM_DOC_NAME: {
    problem: "The name of a document must be a string of 1 to {lengthMax} characters.",
    remedy: 'Pass a name such as "draft".',
  },
} as const;
