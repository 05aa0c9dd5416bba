/** Questions to other members, sent as signals. */
import type { Millis } from "@session-mesh/core";
import type { Signalling } from "../transports/signalling.js";

const ANSWER_DEADLINE_MS: Millis = 1_000;
const OPEN_QUESTIONS_MAX = 4_096;

/** Asks and answers. */
export class PeerQuestions<Question> {
  readonly #signalling: Signalling;
  readonly #answer: (question: Question) => object;
  readonly #open = new Map<string, (answer: unknown) => void>();
  #lastId = 0;

  constructor(signalling: Signalling, answer: (question: Question) => object) {
    this.#signalling = signalling;
    this.#answer = answer;
    // A signal arrives during an input of the replica, and an answer is another one.
    signalling.listen((from, text) => queueMicrotask(() => this.#receive(from, text)));
  }

  /** Resolves with undefined if the peer does not answer in time. */
  ask<Answer>(peer: string, question: Question): Promise<Answer | undefined> {
    const id = ++this.#lastId;
    const key = `${id} ${peer}`;
    return new Promise((resolve) => {
      const settle = (answer?: unknown): void => {
        clearTimeout(timer);
        this.#open.delete(key);
        resolve(answer as Answer | undefined);
      };
      const timer = setTimeout(settle, ANSWER_DEADLINE_MS).unref();
      this.#open.set(key, settle);
      const isFull = this.#open.size > OPEN_QUESTIONS_MAX;
      if (isFull || !this.#signalling.send(peer, JSON.stringify({ id, question }))) settle();
    });
  }

  #receive(from: string, text: string): void {
    try {
      const { id, question, answer } = JSON.parse(text);
      if (question === undefined) this.#open.get(`${id} ${from}`)?.(answer);
      else this.#signalling.send(from, JSON.stringify({ id, answer: this.#answer(question) }));
    } catch {
      // Send no answer. The asking node then reports this one as silent.
    }
  }
}
