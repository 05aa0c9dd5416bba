/** Gathers what this node and its peers have of the sessions of a cookie or a user. */
import {
  type JsonObject,
  type Limits,
  type Millis,
  readSnapshot,
  type ReplicaHealth,
  type SessionId,
  type SessionState,
  sizeOfView,
} from "@session-mesh/core";
import { ID_LENGTH } from "../../sessions/session-ids.js";
import type { SessionRecords } from "../../sessions/session-records.js";
import type { Users } from "../../sessions/users.js";
import { acceptedTimestamp } from "../../values/firewall-rules.js";
import type { Background, Lookup, SessionCopy, Subject } from "./lookup.js";
import type { Candidate, Client, Naming, Search } from "./naming.js";
import { endOf, isLiveAt, lastUseOf } from "./times.js";

/** These keep a question and its answer within the length of a signal. */
const SESSIONS_MAX = 50;
const NAMES_MAX = 500;

/** How many questions a peer gets for one search. This node looks at all names. */
const QUESTIONS_MAX = 4;

/** An id's time is often moved by this many seconds, and rarely by more. */
const USUAL_SHIFT_SECONDS = 4;

/** An idle time below this was set to end the session at once. */
const IDLE_MS_MIN: Millis = 1_000;

const OWN_FORM = new RegExp(`^[\\w-]{${ID_LENGTH}}$`);

export interface FinderParts {
  readonly mesh: {
    readonly node: string;
    readonly limits: Limits;
    readonly records: SessionRecords;
    readonly problems: { missing(): string[] };
    health(): ReplicaHealth;
  };
  readonly users: Users | undefined;
  readonly clients: ReadonlyMap<string, Client>;
  naming(): Naming;
  ask(peer: string, names: SessionId[]): Promise<SessionCopy[] | undefined>;
}

interface Options {
  readonly isEverywhere: boolean;
  readonly withValues: boolean;
}

/** Finds sessions. Peers are sent only hashes, and never answer with values. */
export class SessionFinder {
  readonly #parts: FinderParts;

  constructor(parts: FinderParts) {
    this.#parts = parts;
  }

  async byIds(ids: readonly string[], options: Options): Promise<Lookup> {
    const search = await this.#parts.naming().search(ids);
    const names = [...new Set(search.candidates.flatMap((candidate) => candidate.names))];
    const found = await this.#gather(names, options);
    const present = new Set([found, ...found.peers].flatMap(namesIn));
    const stored = search.candidates
      .map((candidate) => ({
        ...candidate,
        names: candidate.names.filter((it) => present.has(it)),
      }))
      .filter((candidate) => candidate.names.length > 0);
    const signed = ids.filter((id) => this.#parts.mesh.records.ids.isOwn(id));
    const issueOf = ({ id }: Candidate) => this.#issueOf(signed.find((own) => id.includes(own)));
    const subjects: Subject[] = [
      // Two readings of a cookie can lead to the same session.
      ...new Map(stored.map((each) => [each.names[0], each])).values(),
    ].map((each) => {
      const { keeper, application } = each;
      const isReplaced = each.names.some((name) => this.#isOfOtherCookie(name, ids));
      const replaced = isReplaced && { isReplaced };
      return { names: each.names, keeper, application, ...issueOf(each), ...replaced };
    });
    for (const own of signed) {
      if (!stored.some(({ id }) => id.includes(own)))
        subjects.push({ names: [], ...this.#issueOf(own) });
    }
    const hasOwnForm = ids.some((id) => OWN_FORM.test(id));
    return {
      ...found,
      background: { ...this.#background("cookie", subjects, search), hasOwnForm },
    };
  }

  async byNames(by: "user" | "name", names: SessionId[], options: Options): Promise<Lookup> {
    const found = await this.#gather(names.slice(0, SESSIONS_MAX), options);
    const subjects = [...new Set([found, ...found.peers].flatMap(namesIn))].map((name) => ({
      names: [name],
      ...this.#parts.naming().originOf(name as SessionId),
    }));
    const count = by === "user" ? names.length : found.count;
    return { ...found, count, background: this.#background(by, subjects) };
  }

  /** What this node has under these names. */
  copiesOf(names: readonly SessionId[], withValues: boolean): SessionCopy[] {
    const { records } = this.#parts.mesh;
    const copies: SessionCopy[] = [];
    for (const name of names) {
      if (copies.length === SESSIONS_MAX) break;
      const copy = records.get(name);
      if (copy.status === "held") copies.push(this.#describe(name, copy, withValues));
      if (copy.status !== "destroyed") continue;
      const date =
        copy.regeneratedAtMs > 0
          ? { replacedAtMs: copy.regeneratedAtMs }
          : { datedMs: records.dateOfTombstone(name) };
      copies.push({ name, status: "destroyed", ...date });
    }
    return copies;
  }

  #describe(name: SessionId, copy: SessionState, withValues: boolean): SessionCopy {
    const { mesh, users } = this.#parts;
    const nowMs = mesh.records.nowMs();
    const { createdAtMs, absoluteExpiresAtMs, idleMs, root, digest } = copy;
    const value = isLiveAt(copy, nowMs) ? readSnapshot(root).value : undefined;
    const lapsedAtMs = value && this.#lapsedAtMs(value);
    const expiresAtMs = lapsedAtMs ?? endOf(copy);
    const isByIdleTime = !lapsedAtMs && idleMs >= IDLE_MS_MIN && expiresAtMs < absoluteExpiresAtMs;
    const isLive = value !== undefined && !lapsedAtMs;
    const mark =
      (copy.isDeleted && "deleted") ||
      (isLive && users?.isCutOff(name, value, createdAtMs) && "revoked") ||
      (isLive && copy.isProvisional && mesh.records.isAnyoneMissing && "provisional");
    return {
      name,
      status: isLive ? "live" : "expired",
      createdAtMs,
      expiresAtMs,
      absoluteExpiresAtMs,
      bytes: root ? sizeOfView(root) : 0,
      digest,
      usedMs: lastUseOf(copy, nowMs),
      ...(isByIdleTime && { idleMs }),
      ...(mark && { mark }),
      ...(withValues && isLive && { value }),
    };
  }

  #isOfOtherCookie(name: SessionId, ids: readonly unknown[]): boolean {
    const copy = this.#parts.mesh.records.get(name);
    if (copy.status !== "held") return false;
    return [...this.#parts.clients.values()].some(({ generationOf }) => {
      const generation = generationOf?.(readSnapshot(copy.root).value);
      return generation !== undefined && !ids.includes(generation);
    });
  }

  #lapsedAtMs(value: JsonObject): Millis | undefined {
    return [...this.#parts.clients.values()].map((it) => it.lapsedAtMs?.(value)).find(Boolean);
  }

  async #gather(
    names: SessionId[],
    { isEverywhere, withValues }: Options,
  ): Promise<Omit<Lookup, "background">> {
    const { mesh } = this.#parts;
    const sessions = this.copiesOf(names, withValues);
    const own = { node: mesh.node, count: sessions.length, sessions };
    if (!isEverywhere) return { ...own, peers: [] };
    const asked = [...new Set([...(namesIn(own) as SessionId[]), ...names])];
    const members = mesh
      .health()
      .members.filter(({ isSelf, state }) => !isSelf && state !== "left" && state !== "gone")
      .map(({ node }): string => node);
    const peers = await Promise.all(
      members.map(async (node) => ({ node, sessions: await this.#ask(node, asked) })),
    );
    // A machine that was given up, or a seed that has never answered, may have the session too.
    const missing = new Set(mesh.problems.missing().filter((node) => !members.includes(node)));
    return { ...own, peers: [...peers, ...[...missing].map((node) => ({ node }))] };
  }

  async #ask(peer: string, names: readonly SessionId[]): Promise<SessionCopy[] | undefined> {
    const length = Math.min(QUESTIONS_MAX, Math.ceil(names.length / NAMES_MAX) || 1);
    const answers = await Promise.all(
      Array.from({ length }, (_, i) =>
        this.#parts.ask(peer, names.slice(i * NAMES_MAX, (i + 1) * NAMES_MAX)),
      ),
    );
    return answers.includes(undefined) ? undefined : answers.flatMap((answer) => answer ?? []);
  }

  #issueOf(id: string | undefined): Pick<Subject, "issuedAtMs" | "mayBeOlder"> {
    const { records } = this.#parts.mesh;
    const stampMs = id === undefined ? undefined : records.ids.bornAtMs(id);
    if (stampMs === undefined) return {};
    const seconds = stampMs / 1_000;
    const mayBeOlder = acceptedTimestamp(seconds - USUAL_SHIFT_SECONDS - 1) === seconds;
    return { issuedAtMs: Math.min(stampMs, records.nowMs()), ...(mayBeOlder && { mayBeOlder }) };
  }

  #background(by: Background["by"], subjects: Subject[], search?: Search): Background {
    const { mesh } = this.#parts;
    const { clockMarginMs, goneAfterMs } = mesh.limits;
    return {
      by,
      nowMs: mesh.records.nowMs(),
      subjects,
      mayBeUnsigned: search?.mayBeUnsigned ?? true,
      hasOwnForm: false,
      applications: search?.applications,
      beganAtMs: mesh.records.beganAtMs,
      logoutsRememberedMs: Math.min(
        mesh.health().history.logoutsRememberedMs,
        search?.logoutsRememberedMs ?? Infinity,
      ),
      expiredKeptMs: clockMarginMs,
      // A tombstone from just before a link was found dead is postdated too.
      postdatedMs: goneAfterMs + clockMarginMs,
    };
  }
}

function namesIn({ sessions = [] }: { sessions?: readonly SessionCopy[] | undefined }): string[] {
  return sessions.map(({ name }) => name);
}
