/** The error of a refused edit, and the limits that it names. */
import type { Bytes } from "@session-mesh/core";
import { errorText } from "../messages/mesh-error.js";

/** The size of a document, as `Y.encodeStateAsUpdate` gives it. */
export const DOCUMENT_BYTES_MAX: Bytes = 128 * 1024;
/** The stored size of all documents of a session. */
export const ALL_BYTES_MAX: Bytes = 8 * DOCUMENT_BYTES_MAX;

const REFUSALS = {
  malformed: [400, "SM_DOC_MALFORMED"],
  forbidden: [403, "SM_DOC_FORBIDDEN"],
  gap: [409, "SM_DOC_GAP"],
  gone: [410, "SM_DOC_GONE"],
  "too-large": [413, "SM_DOC_TOO_LARGE"],
  unavailable: [503, "SM_DOC_UNAVAILABLE"],
} as const;

/** Why an edit was refused. */
export type DocErrorReason = keyof typeof REFUSALS;

/** An edit of a session's document was refused, and is not stored. */
export class DocError extends Error {
  override readonly name = "DocError";
  readonly reason: DocErrorReason;
  /** The HTTP status to answer with. A socket closes with 4000 plus this number. */
  readonly status: number;

  constructor(reason: DocErrorReason, options?: ErrorOptions) {
    const [status, id] = REFUSALS[reason];
    const limits = { documentKiB: DOCUMENT_BYTES_MAX / 1024, sessionKiB: ALL_BYTES_MAX / 1024 };
    super(id === "SM_DOC_TOO_LARGE" ? errorText(id, limits) : errorText(id, {}), options);
    this.reason = reason;
    this.status = status;
  }
}

/** Runs a call of Yjs that throws if its bytes are damaged. */
export function orMalformed<T>(decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    throw new DocError("malformed", { cause });
  }
}
