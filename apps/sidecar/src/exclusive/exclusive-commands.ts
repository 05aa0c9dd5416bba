/**
 * Runs a command that must have one winner, such as SET NX, on the decider of its key: here, or on
 * another sidecar, whose door of the same kind runs it.
 *
 *   command = door ‖ what the door makes of it
 *   reply   = "+" ‖ encoded reply, or "-" ‖ error, or "!" ‖ refusal
 */
import type { Mesh } from "session-mesh";
import type { KeyId } from "../keyspace/key.js";
import type { AnyReply, Deferred, Failure, Outcome } from "../keyspace/outcome.js";
import { SealedParts } from "./sealed-parts.js";

type DoorName = "redis" | "memcached";

/** The reply in the client's protocol, or an error. */
export type Decided = { readonly kind: "encoded"; readonly bytes: Buffer } | Failure;

/** Runs a forwarded command on this node, and waits for its acknowledgements. */
export type Decide = (parts: Buffer[]) => Promise<Decided>;

export interface ExclusiveCommand<R> {
  readonly door: DoorName;
  readonly id: KeyId;
  runHere(): Outcome<R>;
  /** The command for the door's `Decide` on another node. */
  parts(): readonly Uint8Array[];
  /** Turns a decider's reply into that of this door. */
  take(decided: Decided): R | Failure;
}

/** What a message needs beside a command or its reply. */
const FRAMING_BYTES = 1_024;

const error = (text: string): Failure => ({ kind: "error", text });

const FAILURES = {
  "not-run": error("TRYAGAIN No sidecar could decide this key in time; the command was not run."),
  unknown: error("ERR The sidecar that decides this key did not answer; the command may have run."),
};
const TOO_LARGE: Failure = {
  kind: "error",
  text: "ERR an exclusive command or its reply is above `limits.frameBytesMax`; send less, or raise it",
  refusal: "bound",
};
const BROKEN = error("ERR internal error, see the log of session-mesh on the other machines");

export class ExclusiveCommands {
  readonly #mesh: Mesh;
  readonly #sealed: SealedParts;
  readonly #doors = new Map<string, Decide>();

  constructor(mesh: Mesh) {
    this.#mesh = mesh;
    this.#sealed = new SealedParts(mesh.records);
  }

  /** Lets a door run the commands that this node decides. */
  serve(door: DoorName, decide: Decide): void {
    this.#doors.set(door, decide);
    this.#mesh.records.decisions.offer((command) => this.#decide(command));
  }

  /** Leaves the keys to the other sidecars. Resolves when their commands here are done. */
  withdraw(): Promise<void> {
    return this.#mesh.records.decisions.withdraw();
  }

  run<R>(command: ExclusiveCommand<R>): Outcome<R> {
    const { records } = this.#mesh;
    const key = records.nameOf(`decider\0${command.id}`);
    const finish = records.decisions.begin(key);
    if (finish) return finishing(command, finish);
    const sealed = this.#sealed.seal([Buffer.from(command.door), ...command.parts()]);
    if (!this.#fits(sealed)) return TOO_LARGE;
    return records.decisions.request(key, sealed).then(({ status, answer }) => {
      if (status !== "answered") return FAILURES[status];
      return command.take(replyOf(this.#sealed.open(answer)));
    });
  }

  async #decide(command: Uint8Array): Promise<Uint8Array> {
    let reply: Decided = BROKEN;
    try {
      const [door, ...parts] = this.#sealed.open(command);
      reply = (await this.#doors.get(String(door))?.(parts)) ?? BROKEN;
    } catch {
      // The door has logged it.
    }
    const answer = this.#sealed.seal(partsOf(reply));
    return this.#fits(answer) ? answer : this.#sealed.seal(partsOf(TOO_LARGE));
  }

  #fits({ length }: Uint8Array): boolean {
    return length + FRAMING_BYTES <= this.#mesh.limits.frameBytesMax;
  }
}

/** Runs a command here, and calls `finish` once it has taken effect. */
function finishing<R>(command: ExclusiveCommand<R>, finish: () => void): Outcome<R> {
  let outcome: Outcome<R> | undefined;
  try {
    outcome = command.runHere();
    return outcome instanceof Promise ? outcome.finally(finish) : outcome;
  } finally {
    if (!(outcome instanceof Promise)) finish();
  }
}

/** Waits until a command has taken effect and is acknowledged. */
export async function settled<R extends AnyReply>(outcome: Outcome<R>): Promise<R | Failure> {
  const result = (await outcome) as R | Failure;
  return result.kind === "deferred" ? (result as AnyReply as Deferred<R>).reply : result;
}

function partsOf(reply: Decided): Uint8Array[] {
  if (reply.kind === "encoded") return [Buffer.from("+"), reply.bytes];
  return [Buffer.from(reply.refusal ? "!" : "-"), Buffer.from(reply.text, "latin1")];
}

function replyOf([mark, bytes = Buffer.alloc(0)]: Buffer[]): Decided {
  if (String(mark) === "+") return { kind: "encoded", bytes };
  const text = bytes.toString("latin1");
  return { kind: "error", text, ...(String(mark) === "!" && { refusal: "bound" }) };
}
