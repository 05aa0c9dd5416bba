/**
 * Puts together what stores sessions and takes them back. Beside assemble.ts, for the same reason.
 */
import type { ReplicaConfig } from "./config.js";
import type { Hlc } from "./hlc.js";
import type { Parts } from "./parts.js";
import type { Runtime, StoredRecord } from "./runtime.js";
import type { Item } from "./session-state.js";
import type { ApplyVerdict } from "./session/session.js";
import { Persister } from "./storage/persister.js";
import { Storage, type Stored } from "./storage/storage.js";
import { decodeMembers, encodeMembers, MEMBERS_RECORD } from "./wire/members-record.js";
import { decodeRecord, encodeRecord, type RecordKey, type RecordProblem } from "./wire/record.js";
import {
  decodeUnreadable,
  encodeUnreadable,
  sessionOfUnreadable,
} from "./wire/unreadable-record.js";

/** Decides what goes to the disk next. */
export function createPersister(config: ReplicaConfig, runtime: Runtime, parts: Parts): Persister {
  return new Persister({
    limits: config.limits,
    durability: config.durability ?? "none",
    elapsedMs: () => runtime.elapsedMs(),
    schedule: (delayMs) => runtime.schedule({ kind: "persist" }, delayMs),
    emit: (event) => runtime.emit(event),
    persist: (batch) => runtime.persist(batch),
    recordOf: (session) => {
      if (session === MEMBERS_RECORD) {
        const members = parts.membership.roster.expected();
        return members.length > 0 ? encodeMembers(members, config.digestKey) : undefined;
      }
      const owner = sessionOfUnreadable(session);
      if (owner !== undefined) {
        const copies = parts.unreadable.of(owner);
        return copies.length > 0 ? encodeUnreadable(copies, config.digestKey) : undefined;
      }
      const item = parts.table.toItem(session);
      return item && encodeRecord(item, config.digestKey);
    },
    advanced: () => {
      parts.storage.advanced();
      parts.pusher.reviewConfirmations();
      parts.acks.stored();
    },
    failed: () => parts.storage.failed(),
  });
}

/** What storing takes of the assembly. */
export interface StorageAssembly {
  readonly key: RecordKey;
  readonly runtime: Runtime;
  sawClock(hlc: Hlc): void;
}

/** Takes back what was stored, and says what is. */
export function createStorage(parts: Parts, { key, runtime, sawClock }: StorageAssembly): Storage {
  return new Storage({
    persister: parts.persister,
    decode: (record) => decodeStored(record, key),
    take: (item) => takeBack(parts, item),
    remember: (members) => parts.membership.roster.remember(members),
    sawClock,
    settle: (ticket, outcome) => runtime.settle(ticket, outcome),
    emit: (event) => runtime.emit(event),
  });
}

function decodeStored({ session, bytes }: StoredRecord, key: RecordKey): Stored | RecordProblem {
  if (session === MEMBERS_RECORD) {
    const members = decodeMembers(bytes, key);
    return typeof members === "string" ? members : { kind: "members", members };
  }
  const owner = sessionOfUnreadable(session);
  if (owner === undefined) return decodeRecord(bytes, { session, key });
  const copies = decodeUnreadable(bytes, { session: owner, key });
  return typeof copies === "string" ? copies : { kind: "copies", copies };
}

function takeBack({ table, unreadable }: Parts, item: Item): ApplyVerdict {
  if (item.kind === "state") return table.mergeState(item).verdict;
  if (item.kind === "delta") return "rejected";
  if (item.kind === "unreadable") {
    return unreadable.keep(undefined, item) === "full" ? "rejected" : "applied";
  }
  return table.destroy(item.session, item) ? "applied" : "known";
}
