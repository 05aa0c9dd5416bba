/**
 * Carries the questions by which Tomcats take turns at a session. Only the Tomcats know whose turn
 * it is, so a sidecar that restarts forgets nothing.
 *
 *   Tomcat ─ MESH.ASK ─▶ sidecar ─ recall ─▶ peer ─ +RECALL ──▶ its Tomcats
 *          ◀─── +GO ────         ◀ released ─     ◀ MESH.FREE ─ (or MESH.BUSY, and MESH.FREE later)
 */
import type { Millis } from "session-mesh";
import { SealedParts } from "./exclusive/sealed-parts.js";
import type { MeshKeys } from "./mesh-keys.js";

export type RecallAnswer = Awaited<ReturnType<MeshKeys["records"]["recalls"]["release"]>>;

/** A Tomcat that has left this many recalls unread is disconnected, and so loses all its turns. */
const UNREAD_MAX = 10_000;

/** So is one with this many open questions. Each has a waiting thread there. */
const QUESTIONS_MAX = 10_000;

/** The note that recalls every session. */
const ALL_SESSIONS = "*";

/** An application's connection for MESH.LISTEN. */
export interface TurnClient {
  readonly clientId: number;
  push(line: string): void;
  destroy(): void;
}

interface Listener {
  readonly client: TurnClient;
  /** Only the listeners of one group take turns with each other. */
  readonly group: string;
  /** How long the application's requests wait for others. */
  readonly waitMs: Millis;
  /** For each open recall, the function that settles it. */
  readonly recalls: Map<number, (how: RecallAnswer) => void>;
  questionCount: number;
  /** How many recalls were sent since the Tomcat's last answer. */
  unreadCount: number;
  /** Runs while `unreadCount` is above 0, until the Tomcat counts as frozen. */
  silence: NodeJS.Timeout | undefined;
}

export class Turns {
  readonly #listeners = new Map<number, Listener>();
  readonly #recalls: MeshKeys["records"]["recalls"];
  readonly #sealed: SealedParts;
  readonly #silenceMs: Millis;
  #lastNumber = 0;

  constructor({ records, mesh }: MeshKeys) {
    this.#recalls = records.recalls;
    this.#sealed = new SealedParts(records);
    this.#silenceMs = mesh.limits.suspectFloorMs;
    this.#recalls.release = (subject) => this.#onRecall(subject);
  }

  listen(client: TurnClient, group: string, waitMs: Millis): void {
    this.forget(client.clientId);
    const unasked = { recalls: new Map(), questionCount: 0, unreadCount: 0, silence: undefined };
    this.#listeners.set(client.clientId, { client, group, waitMs, ...unasked });
  }

  /** Before a stop: waits until no request here holds a session, since no peer can ask afterwards. */
  async awaitRequests(deadlineMs: Millis): Promise<void> {
    const listeners = [...this.#listeners.values()];
    await Promise.all(
      listeners.map((each) => this.#recall(each, Math.min(each.waitMs, deadlineMs), ALL_SESSIONS)),
    );
  }

  /** Forgets a connection that is closing. Its requests have ended, or cannot save. */
  forget(clientId: number): void {
    const listener = this.#listeners.get(clientId);
    this.#listeners.delete(clientId);
    if (listener) stopAwaiting(listener);
  }

  /**
   * Resolves when the application's other Tomcats have let the session go, and their changes are
   * here, with true if one did not do so in time. Undefined if the client does not listen.
   *
   * @param note what the Tomcats tell each other, without line breaks
   */
  ask(clientId: number, note: string): Promise<boolean> | undefined {
    const asker = this.#listeners.get(clientId);
    if (!asker) return undefined;
    if (++asker.questionCount > QUESTIONS_MAX) {
      asker.client.destroy();
      return undefined;
    }
    const { group, waitMs } = asker;
    const parts = [group, String(waitMs), note].map((part) => Buffer.from(part));
    const answers = [
      this.#recalls.recall(this.#sealed.seal(parts), waitMs).catch(() => true),
      this.#recallHere(group, waitMs, note, asker).then((how) => how === "overdue"),
    ];
    return Promise.all(answers).then((all) => {
      asker.questionCount--;
      return all.includes(true);
    });
  }

  /** Without `how`, the Tomcat is still busy. */
  answer(clientId: number, number: number, how?: RecallAnswer): void {
    const listener = this.#listeners.get(clientId);
    if (!listener) return;
    clearTimeout(listener.silence);
    listener.silence = undefined;
    listener.unreadCount = 0;
    if (how) listener.recalls.get(number)?.(how);
  }

  async #onRecall(subject: Uint8Array): Promise<RecallAnswer> {
    if (subject.length === 0) {
      for (const { client } of this.#listeners.values()) client.push("FORGET");
      return "unused";
    }
    let parts: Buffer[];
    try {
      parts = this.#sealed.open(subject);
    } catch {
      // A node with another `idKey` has other sessions.
      return "unused";
    }
    const [group = "", waitMs, note = ""] = parts.map(String);
    return this.#recallHere(group, Number(waitMs), note);
  }

  async #recallHere(
    group: string,
    waitMs: Millis,
    note: string,
    asker?: Listener,
  ): Promise<RecallAnswer> {
    const others = [...this.#listeners.values()].filter(
      (each) => each !== asker && each.group === group,
    );
    const answers = await Promise.all(others.map((each) => this.#recall(each, waitMs, note)));
    return (["overdue", "used"] as const).find((how) => answers.includes(how)) ?? "unused";
  }

  #recall(listener: Listener, waitMs: Millis, note: string): Promise<RecallAnswer> {
    const { client, recalls } = listener;
    const number = ++this.#lastNumber;
    client.push(`RECALL ${number} ${note}`);
    if (listener.unreadCount++ === 0) watchSilence(listener, this.#silenceMs);
    if (listener.unreadCount > UNREAD_MAX) client.destroy();
    return new Promise((resolve) => {
      const deadline = setTimeout(() => settle("overdue"), waitMs).unref();
      const settle = (how: RecallAnswer): void => {
        clearTimeout(deadline);
        recalls.delete(number);
        if (how === "overdue") client.push(`OVERDUE ${number}`);
        resolve(how);
      };
      recalls.set(number, settle);
      // The Tomcat has been silent for too long, and has not answered since.
      if (!listener.silence) settle("overdue");
    });
  }
}

/** After a stall of this process, the timer fires before the answer is read. So it reads first. */
function watchSilence(listener: Listener, silenceMs: Millis): void {
  const silence = setTimeout(() => {
    setImmediate(() => listener.silence === silence && stopAwaiting(listener));
  }, silenceMs).unref();
  listener.silence = silence;
}

/** A Tomcat that is frozen or gone is not awaited until it answers again. */
function stopAwaiting(listener: Listener): void {
  clearTimeout(listener.silence);
  listener.silence = undefined;
  for (const settle of listener.recalls.values()) settle("overdue");
}
