/** What a verb prints, and how it ends. */
import { type ErrorId, errorMessage, type ErrorValues } from "../messages/errors.js";

/** The exit codes. The last two are from sysexits.h. */
export const EXIT = { ok: 0, problem: 1, unconfirmed: 2, unreachable: 69, usage: 78 } as const;

/** The result of a verb. The first line is its verdict. */
export interface Outcome {
  readonly code: number;
  readonly json: object;
  readonly lines: readonly string[];
  /** Standard output carries data, so this goes to standard error. */
  readonly printsToStderr?: boolean;
  /** The first line is bad news even if the exit code is 0. */
  readonly isWarning?: boolean;
}

/** One line of `doctor`'s result. */
export interface Check {
  readonly result: "ok" | "warning" | "failed" | "untested";
  readonly text: string;
}

/** Ends the command with a message. */
export class CommandError extends Error {
  readonly exitCode: number;
  readonly id: ErrorId | undefined;

  constructor(exitCode: number, message: string, id?: ErrorId) {
    super(message);
    this.exitCode = exitCode;
    this.id = id;
  }
}

/** Wrong input: exit code 78. */
export function usageError<Id extends ErrorId>(id: Id, values: ErrorValues<Id>): CommandError {
  return new CommandError(EXIT.usage, errorMessage(id, values), id);
}

/** No usable node: exit code 69. */
export function unreachableError<Id extends ErrorId>(
  id: Id,
  values: ErrorValues<Id>,
): CommandError {
  return new CommandError(EXIT.unreachable, errorMessage(id, values), id);
}

/** Names and values come from other machines, and must not steer the terminal. */
export const printable = (line: string): string =>
  line.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, " ");

/** Aligns rows in columns. */
export function table(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] ?? []).map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)));
  return rows.map((row) =>
    widths
      .map((width, i) => (row[i] ?? "-").padEnd(width))
      .join("  ")
      .trimEnd(),
  );
}

export { counted, size } from "../messages/amounts.js";
