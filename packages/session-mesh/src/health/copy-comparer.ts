/** Compares this node's copies of some sessions with those of its peers, by their digests. */
import {
  isSessionId,
  type Millis,
  PARTITION_COUNT,
  type ReplicaHealth,
  type SessionDescription,
  type SessionId,
} from "@session-mesh/core";
import type { SessionRecords } from "../sessions/session-records.js";
import type { MeshSignalling } from "../transports/mesh-signalling.js";
import { PeerQuestions } from "./peer-questions.js";

/** So many names fit into a URL, and their digests into a signal. */
export const COMPARED_SESSIONS_MAX = 200;

/** A peer accepts 64 signals a second, and `status` needs some of them. */
export const COMPARISONS_PER_SECOND_MAX = 16;

/** Null if the node does not hold the session. */
type Digest = SessionDescription["digest"] | null;

/** The answer of `/copies`. All lists follow the order of `sessions`. */
export interface Comparison {
  readonly node: string;
  readonly sessions: readonly SessionId[];
  readonly digests: readonly Digest[];
  readonly peers: readonly {
    readonly node: string;
    /** Undefined if the peer did not answer. */
    readonly copies: readonly { readonly digest: Digest; readonly isEqual: boolean }[] | undefined;
  }[];
}

interface ComparedMesh {
  readonly node: string;
  readonly records: SessionRecords;
  readonly signalling: MeshSignalling;
  health(): ReplicaHealth;
}

/** It works only when it is asked, and neither loads nor renews a session. */
export class CopyComparer {
  readonly #mesh: ComparedMesh;
  readonly #questions: PeerQuestions<readonly SessionId[]>;
  #askedAtMs: Millis[] = [];

  constructor(mesh: ComparedMesh) {
    this.#mesh = mesh;
    this.#questions = new PeerQuestions(mesh.signalling.about("digests"), (names) =>
      names
        .slice(0, COMPARED_SESSIONS_MAX)
        .map((name) => (isSessionId(name) ? this.#copy(name).digest : null)),
    );
  }

  /** Without names, it takes a sample. */
  async compare(names: readonly string[]): Promise<Comparison | "invalid" | "busy"> {
    if (names.length > COMPARED_SESSIONS_MAX || !names.every(isSessionId)) return "invalid";
    this.#askedAtMs = this.#askedAtMs.filter((atMs) => performance.now() - atMs < 1_000);
    if (this.#askedAtMs.length >= COMPARISONS_PER_SECOND_MAX) return "busy";
    this.#askedAtMs.push(performance.now());

    const sessions = names.length > 0 ? names : this.#sample();
    const digests = sessions.map((name) => this.#copy(name).digest);
    const peers = this.#mesh
      .health()
      .members.filter(({ isSelf, state }) => !isSelf && state !== "left" && state !== "gone")
      .map(async ({ node, state }) => ({
        node,
        copies: state === "down" ? undefined : await this.#askPeer(node, sessions, digests),
      }));
    return { node: this.#mesh.node, sessions, digests, peers: await Promise.all(peers) };
  }

  /** A session may change while the question travels, so the copy from before or after may match. */
  async #askPeer(peer: string, sessions: readonly SessionId[], before: readonly Digest[]) {
    const answer = await this.#questions.ask<Digest[]>(peer, sessions);
    if (answer?.length !== sessions.length) return undefined;
    return sessions.map((name, index) => {
      const digest = answer[index] ?? null;
      const after = this.#copy(name);
      const matches = (own?: Digest): boolean => own?.a === digest?.a && own?.b === digest?.b;
      // Each node drops an expired session in its own time.
      const isOver = digest === null && !after.isLive;
      return { digest, isEqual: isOver || matches(before[index]) || matches(after.digest) };
    });
  }

  #copy(name: SessionId): { readonly digest: Digest; readonly isLive: boolean } {
    const copy = this.#mesh.records.get(name, "envelope");
    if (copy.status !== "held") return { digest: null, isLive: false };
    return { digest: { a: copy.digest.a, b: copy.digest.b }, isLive: copy.lifetime === "live" };
  }

  /** Names are hashes, so the first ones are as good as any. */
  #sample(): SessionId[] {
    const names: SessionId[] = [];
    for (let partition = 0; partition < PARTITION_COUNT; partition += 1) {
      for (const name of this.#mesh.records.held(partition)) {
        if (names.push(name) === COMPARED_SESSIONS_MAX) return names;
      }
    }
    return names;
  }
}
