/** Follows the adoption of one application's sessions. The jar's `AdoptionReport` has the lines. */
import { existsSync, fstatSync, openSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import { asUser, type User } from "../local/rights.js";
import { fieldsOf, type ListedApplication } from "./keeper.js";

/** More than the last whole line. */
const TAIL_BYTES = 262_144;

/** What became of an application's sessions. */
export interface Outcome {
  readonly isWhole: boolean;
  readonly text: string;
}

/** Create it after Tomcat's stop, and before its start. */
export class Adoption {
  readonly #app: ListedApplication;
  readonly #user: User;
  readonly #sessions: string;
  readonly #path: string;
  /** Undefined if Tomcat has saved nothing. */
  readonly #report: number | undefined;

  constructor(app: ListedApplication, user: User) {
    this.#app = app;
    this.#user = user;
    this.#sessions = join(app.workDir, "SESSIONS.ser");
    this.#path = join(app.workDir, "session-mesh-adoption");
    this.#report = asUser(user, () => {
      if (!existsSync(this.#sessions)) return undefined;
      rmSync(this.#path, { force: true });
      return openSync(this.#path, "wx+", 0o600);
    });
  }

  /** It grows for as long as Tomcat adopts. */
  progress(): number {
    return this.#report === undefined ? 0 : fstatSync(this.#report).size;
  }

  hasEnded(): boolean {
    return this.#report === undefined || this.#lastLine().startsWith("ended\t");
  }

  /** Ends the watch. */
  close(): Outcome {
    const { name, sessions } = this.#app;
    if (this.#report !== undefined) {
      asUser(this.#user, () => rmSync(this.#path, { force: true }));
      return outcomeOf(name, this.#lastLine(), this.#sessions);
    }
    return sessions === 0
      ? { isWhole: true, text: `${name}: there was no session to adopt.` }
      : {
          isWhole: false,
          text: `${name}: Tomcat has saved none of ${amount(sessions)} at its stop. Its log may say why.`,
        };
  }

  #lastLine(): string {
    if (this.#report === undefined) return "";
    const tail = Buffer.alloc(Math.min(this.progress(), TAIL_BYTES));
    readSync(this.#report, tail, 0, tail.length, Math.max(0, this.progress() - TAIL_BYTES));
    return tail.toString().split("\n").at(-2) ?? "";
  }
}

/** A plain Tomcat deletes only its own file. */
export function removePacked({ workDir }: ListedApplication, user: User): void {
  asUser(user, () => rmSync(join(workDir, "SESSIONS.ser.values"), { force: true }));
}

export const number = (count: number): string => count.toLocaleString("en-US");
export const amount = (count: number): string =>
  `${number(count)} ${count === 1 ? "session" : "sessions"}`;

/** `line` is the last one of the report, or empty. */
export function outcomeOf(name: string, line: string, file: string): Outcome {
  const { isWhole, text } = countsOf(name, line, file);
  const [source, ...pairs] = fieldsOf(line).slice(6);
  const losses = pairs
    .flatMap((count, at) => (at % 2 === 0 ? [{ count: Number(count), value: pairs[at + 1] }] : []))
    .sort((a, b) => b.count - a.count)
    .map(({ count, value }) =>
      value ? `left out ${value} in ${amount(count)}.` : `left out ${number(count)} more values.`,
    );
  const warnings = [
    ...losses,
    ...(source === "plain"
      ? ["Tomcat has not saved each value apart, so values may be missing. Its log may say why."]
      : []),
  ].map((each) => `Warning: ${name}: ${each}`);
  if (losses.length > 0)
    warnings.push("  Users whose login was in such a value must log in again.");
  return { isWhole, text: [text, ...warnings].join("\n") };
}

function countsOf(name: string, line: string, file: string): Outcome {
  const stays = existsSync(file) ? ` ${file} stays, and Tomcat tries it at its next start.` : "";
  if (line === "") {
    const why = stays
      ? `its new Manager has not started.${stays}`
      : `no adoption was reported, and ${file} is gone. Does Tomcat's start clear its work folder?`;
    return { isWhole: false, text: `${name}: ${why}` };
  }
  const [state, ...fields] = fieldsOf(line);
  const [saved = 0, adopted = 0, expired = 0, known = 0] = fields.map(Number);
  const reason = fields[4] ?? "";
  const missing = saved - adopted - expired - known;
  const sentences = [
    `${name}: adopted ${number(adopted)} of ${amount(saved)}.`,
    expired > 0 && `${number(expired)} had expired.`,
    known > 0 && `The cluster knew ${number(known)} already.`,
  ].filter(Boolean);
  const text = sentences.join(" ");
  if (state !== "ended") return { isWhole: false, text: `${text} The adoption has not ended.` };
  if (reason === "") return { isWhole: true, text };
  const rest = missing > 0 ? `Could not adopt ${number(missing)}` : "The adoption failed";
  return { isWhole: false, text: `${text} ${rest} (${reason}).${stays}` };
}
