/** Collects the fingerprints of the running applications that share their sessions with one. */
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

/**
 * A node of 0.20 takes this for a list without a session's name, and at once answers with an empty
 * list. It would ignore any other new question, and each start would wait for its deadline.
 */
export type NamesakeQuestion = [{ readonly scope: string }];

type Ask = (peer: string, question: NamesakeQuestion) => Promise<Namesake[] | undefined>;

export function isNamesakeQuestion(question: readonly unknown[]): question is NamesakeQuestion {
  return typeof question[0] === "object";
}

/** Asks the peers, and answers them. Fingerprints are too long for the report of a whole machine. */
export class Namesakes {
  readonly #node: string;
  readonly #facts: () => readonly NamedFacts[];
  readonly #ask: Ask;

  constructor(node: string, facts: () => readonly NamedFacts[], ask: Ask) {
    this.#node = node;
    this.#facts = facts;
    this.#ask = ask;
  }

  answer([{ scope }]: NamesakeQuestion): Namesake[] {
    return this.#local(scope);
  }

  /**
   * Those whose fingerprints begin with `scope`. A peer that does not answer has none. The asking
   * Tomcat is left out, because what runs there is a parallel version, or is being replaced.
   */
  async besides(base: string, scope: string, peers: readonly string[]): Promise<Namesake[]> {
    const answers = await Promise.all(peers.map((peer) => this.#ask(peer, [{ scope }])));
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
