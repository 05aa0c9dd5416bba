/**
 * The records of a session's Yjs documents. Each document is stored as a list of byte strings under
 * a hidden name. A read moves these lists from the attributes to the baseline, and a write adds them
 * again. They have limits of their own, so they take no space from the attributes.
 */
import { type Base, namesIn } from "@session-mesh/core";

type Attributes = Record<string, unknown>;

/** The records of each document, by its stored name. */
export type Documents = Record<string, Uint8Array[]>;

/** The document's name follows. */
export const DOCUMENT_PREFIX = "\0yjs ";

/** Removes the documents from a value that was just read, and returns them. */
export function takeDocuments(value: Attributes, base: Base): Documents | undefined {
  let documents: Documents | undefined;
  // The names are sorted, so hidden ones come first.
  for (const name of namesIn(base)) {
    if (name >= "\x01") break;
    const records = value[name];
    if (!name.startsWith(DOCUMENT_PREFIX) || !isRecords(records)) continue;
    (documents ??= {})[name] = records;
    delete value[name];
  }
  return documents;
}

/** An app that copies a request's JSON into its session must not create a document that way. */
function isRecords(value: unknown): value is Uint8Array[] {
  return (
    Array.isArray(value) && value.length > 0 && value.every((each) => each instanceof Uint8Array)
  );
}

/** What `clearDoc` leaves: the head of a record, and an update without changes. */
const CLEARED_RECORD_BYTES = 15;

export function hasContent(documents: Documents = {}): boolean {
  return Object.values(documents).some((records) =>
    records.some(({ length }) => length > CLEARED_RECORD_BYTES),
  );
}

/** What documents add to a session, as `sessionBytesMax` and `sessionEntriesMax` count it. */
export interface DocumentsSize {
  readonly bytes: number;
  readonly entries: number;
}

const NO_SIZE: DocumentsSize = { bytes: 0, entries: 0 };

export function sizeOfDocuments(documents: Documents | undefined): DocumentsSize {
  if (!documents) return NO_SIZE;
  let [bytes, entries] = [0, 0];
  for (const [name, records] of Object.entries(documents)) {
    bytes += 4 + new TextEncoder().encode(name).length;
    for (const record of records) bytes += 2 + record.length;
    entries += 1 + records.length;
  }
  return { bytes, entries };
}
