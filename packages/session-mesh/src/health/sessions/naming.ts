/** How the ids in cookies lead to stored sessions. The sidecar has a naming of its own. */
import type { JsonObject, Millis, SessionId, SessionState } from "@session-mesh/core";
import { STORE_PREFIX, SUCCESSOR } from "../../sessions/session-ids.js";
import type { SessionRecords } from "../../sessions/session-records.js";
import type { Users } from "../../sessions/users.js";
import type { Keeper } from "./lookup.js";

/** The names under which one session of an id may be stored. */
export interface Candidate extends Origin {
  readonly id: string;
  readonly names: readonly SessionId[];
}

/** What a session belongs to. */
export interface Origin {
  readonly keeper: Keeper;
  readonly application?: string | undefined;
}

/** Where the sessions of some ids may be, the likeliest place first. */
export interface Search {
  readonly candidates: readonly Candidate[];
  /** Whether an id without the cluster's signature can be one of its sessions. */
  readonly mayBeUnsigned: boolean;
  readonly applications?: readonly string[];
  /** How long tombstones last at least, if this naming limits that. */
  readonly logoutsRememberedMs?: Millis;
}

/** The name of a session's user, as far as the node can read it. */
export interface NamedUser {
  readonly user: string | null;
  /** For a command that has Tomcat's key. It contains a session id, and is never printed. */
  readonly sealed?: SealedLogin;
}

/** The encrypted fields of a Tomcat's session, one of which names its user. */
export interface SealedLogin {
  readonly key: string;
  readonly hashes: readonly string[];
  /** The values are in base64. */
  readonly fields: readonly (readonly [name: string, value: string])[];
}

export interface Naming {
  search(ids: readonly string[]): Promise<Search>;
  /** Undefined for a record that is no session of a user. */
  originOf(name: SessionId, copy?: SessionState): Origin | undefined;
  userIn(name: SessionId): NamedUser;
}

/** An adapter or a `MeshStore` of this process. */
export interface Client {
  readonly keeper: "adapter" | "store";
  /** What stands before the ids of stored sessions. An adapter reads those of a store too. */
  readonly prefix: string;
  readonly signsIds: boolean;
  /** When a session that the mesh still holds has ended for this client. */
  readonly lapsedAtMs?: (value: JsonObject) => Millis | undefined;
  /** The id that a cookie must contain to open a session, if that is part of its value. */
  readonly generationOf?: (value: JsonObject) => unknown;
}

interface Parts {
  readonly records: SessionRecords;
  readonly users: Users | undefined;
  readonly clients: ReadonlyMap<string, Client>;
}

/** The naming of the Node adapters and of `MeshStore`. */
export class LibraryNaming implements Naming {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  search(ids: readonly string[]): Promise<Search> {
    const clients = [...this.#parts.clients.values()];
    const prefixes = new Set(["", STORE_PREFIX, ...clients.map(({ prefix }) => prefix)]);
    const candidates = ids.flatMap((id) =>
      [...prefixes].map((prefix): Candidate => {
        const keeper = prefix === "" ? this.originOf().keeper : "store";
        return { id, keeper, names: [this.#latestName(prefix + id)] };
      }),
    );
    return Promise.resolve({
      candidates,
      mayBeUnsigned: clients.some(({ signsIds }) => !signsIds),
    });
  }

  /** A store also continues the sessions that an adapter began. */
  originOf(): Origin {
    const hasStore = [...this.#parts.clients.values()].some(({ keeper }) => keeper === "store");
    return { keeper: hasStore ? "store" : "adapter" };
  }

  userIn(name: SessionId): NamedUser {
    const { records, users } = this.#parts;
    const copy = records.get(name, "value");
    return { user: (copy.status === "held" && users?.userIn(copy.snapshot().value)) || null };
  }

  #latestName(rawId: string): SessionId {
    const { records } = this.#parts;
    let latest = rawId;
    while (records.get(records.nameOf(latest + SUCCESSOR), "envelope").status !== "absent")
      latest += SUCCESSOR;
    return records.nameOf(latest);
  }
}
