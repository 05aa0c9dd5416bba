/** The documents of a request's session, or of a handle. They are saved when the session is. */
import { randomInt } from "node:crypto";
import * as Y from "yjs";
import { errorText } from "../messages/mesh-error.js";
import { ACCESS, type SessionAccess } from "../sessions/baseline.js";
import type { Documents } from "../sessions/documents.js";
import { RecentMap } from "../sessions/recent-map.js";
import { DocError } from "./doc-error.js";
import { DocLog, STORED } from "./doc-log.js";
import { RecordList, recordOf } from "./records.js";

/** The session of a request, in any adapter, or a `SessionHandle`. */
export interface DocSession {
  readonly id: string;
}

/** A Yjs update without changes. */
const EMPTY_UPDATE = Uint8Array.of(0, 0);

/** The open documents of each read of a session, by their rooms. A `reload` is a new read. */
const openLogs = new WeakMap<Documents, Map<string, DocLog>>();

/**
 * Returns the session's document of this name. Its edits are saved with the session, and reading it
 * writes nothing. Its `guid` is the room for the browser. A refused edit throws a DocError.
 */
export function sessionDoc(session: DocSession, name: string): Y.Doc {
  const { baseline } = accessTo(session);
  const list = new RecordList(baseline, name);
  const room = list.roomOf(list.generation);
  const logs = openLogs.get((baseline.documents ??= {})) ?? new Map<string, DocLog>();
  openLogs.set(baseline.documents, logs);
  let log = logs.get(room);
  if (!log) {
    log = new DocLog(room, list.generation);
    logs.set(room, log);
    reuseClientIds(log.doc);
    saveEdits(log, list, session, () => logs.delete(room));
  }
  log.read(list);
  return log.doc;
}

/**
 * Merges an update that a browser has sent for `room`. Throws a DocError if it is refused, and then
 * changes nothing.
 */
export function mergeUpdate(
  session: DocSession,
  name: string,
  room: string,
  update: Uint8Array | ArrayBuffer,
): void {
  const list = writableList(session, name);
  const log = new DocLog(room, list.generationOfRoom(room));
  log.read(list);
  if (!log.applyUntrusted(bytesOf(update))) throw new DocError("gap");
  log.write(list);
}

/** Deletes a document. This wins over every concurrent edit, and over every open tab. */
export function clearDoc(session: DocSession, name: string): void {
  const list = writableList(session, name);
  const record = recordOf(list.generation + 1, 1, EMPTY_UPDATE);
  if (list.records.length === 0) {
    if (!list.hasSpaceFor(record.length)) throw new DocError("too-large");
    list.requireSpaceOnNode();
  }
  list.replaceAll(record);
}

export function accessTo(session: DocSession): SessionAccess {
  const access = (session as { [ACCESS]?: SessionAccess } | undefined)?.[ACCESS];
  if (!access) throw new TypeError(errorText("SM_DOC_SESSION", {}));
  return access;
}

/** A copy, because Yjs keeps parts of it. */
export function bytesOf(data: unknown): Uint8Array {
  if (data instanceof Uint8Array) return new Uint8Array(data);
  if (data instanceof ArrayBuffer) return new Uint8Array(data.slice(0));
  throw new DocError("malformed");
}

function writableList(session: DocSession, name: string): RecordList {
  const { baseline, hasEnded } = accessTo(session);
  if (hasEnded) throw new DocError("gone");
  return new RecordList(baseline, name);
}

/** Writes each transaction to the list. Calls `forget` before a refused edit throws. */
function saveEdits(log: DocLog, list: RecordList, session: DocSession, forget: () => void): void {
  const { baseline } = accessTo(session);
  let read = baseline.documents;
  const save = (): void => {
    if (log.dropParked()) throw new DocError("gap");
    if (!log.isDirty) return;
    // Under most frameworks, the same object is the next session after `regenerate`.
    const now = accessTo(session);
    if (now.baseline !== baseline || now.hasEnded) throw new DocError("gone");
    log.write(list, baseline.documents !== read);
    read = baseline.documents;
  };
  // This is the only event whose listener can throw without breaking the document.
  log.doc.on("afterAllTransactions", (_doc: Y.Doc, transactions: Y.Transaction[]) => {
    if (transactions.every(({ origin }) => origin === STORED)) return;
    try {
      save();
    } catch (error) {
      forget();
      throw error;
    }
  });
}

const CLIENT_IDS_PER_ROOM_MAX = 4;

/** For each room, the client ids that this process has used, each with its next clock. */
const usedClientIds = new RecentMap<string, Map<number, number>>(10_000);

/**
 * One client id for the process would corrupt overlapping requests, and one for each request makes
 * the document grow. So a transaction reuses an id only if the document has all edits made with it.
 */
function reuseClientIds(doc: Y.Doc): void {
  doc.on("beforeTransaction", ({ local }: Y.Transaction) => {
    const used = local ? [...(usedClientIds.get(doc.guid) ?? [])] : [];
    const [reusable] = used.find(([id, clock]) => Y.getState(doc.store, id) === clock) ?? [];
    doc.clientID = reusable ?? randomInt(2 ** 32);
  });
  // This is the first event after the edits, before any observer can edit again.
  doc.on("beforeObserverCalls", () => {
    const clock = Y.getState(doc.store, doc.clientID);
    if (clock === 0) return;
    const others = [...(usedClientIds.get(doc.guid) ?? [])].filter(([id]) => id !== doc.clientID);
    const kept = others.slice(1 - CLIENT_IDS_PER_ROOM_MAX);
    usedClientIds.set(doc.guid, new Map(kept).set(doc.clientID, clock));
  });
}
