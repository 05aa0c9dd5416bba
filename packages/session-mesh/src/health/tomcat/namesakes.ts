/** Collects the fingerprints of the running applications that share their sessions with one. */
import type { Signalling } from "../../transports/signalling.js";
import { PeerQuestions } from "../peer-questions.js";
import type { NamedFacts } from "./tomcat-facts.js";

/** So many of one machine fit into a signal. */
const TOMCATS_MAX = 8;

/** A running application. */
export interface Namesake {
  readonly node: string;
  /** Only if its machine has several Tomcats. */
  readonly tomcat?: string;
  readonly fingerprint: string;
}

/** Asks the peers, and answers them. Fingerprints are too long for the report of a whole machine. */
export class Namesakes {
  readonly #node: string;
  readonly #facts: () => readonly NamedFacts[];
  readonly #questions: PeerQuestions<string>;

  constructor(signalling: Signalling, facts: () => readonly NamedFacts[]) {
    this.#node = signalling.name;
    this.#facts = facts;
    this.#questions = new PeerQuestions(signalling, (scope) => this.#local(scope));
  }

  /**
   * Those whose fingerprints begin with `scope`. A peer that does not answer has none. The asking
   * Tomcat is left out, because what runs there is a parallel version, or is being replaced.
   */
  async besides(base: string, scope: string, peers: readonly string[]): Promise<Namesake[]> {
    const answers = await Promise.all(
      peers.map((peer) => this.#questions.ask<Namesake[]>(peer, scope)),
    );
    return [...this.#local(scope, base), ...answers.flatMap((answer) => answer ?? [])];
  }

  #local(scope: string, exceptBase?: string): Namesake[] {
    return this.#facts()
      .filter(({ catalinaBase }) => catalinaBase !== exceptBase)
      .flatMap(({ tomcat, fingerprint }) =>
        fingerprint?.startsWith(scope)
          ? { node: this.#node, ...(tomcat && { tomcat }), fingerprint }
          : [],
      )
      .slice(0, TOMCATS_MAX);
  }
}
