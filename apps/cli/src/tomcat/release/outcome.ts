/** The line of JSON with which `tomcat deploy` ends, for `session-mesh deploy` and `rollback`. */
import { type ApplicationRow, placeOf } from "session-mesh/internal";

/** A login script may have printed something before it on the same line. */
const BEGINNING = '{"outcomeOf":"tomcat deploy"';

/** A Tomcat, as `status` names it, and its release of an application. */
export interface Running {
  readonly place: string;
  readonly release: string;
}

/** A field is absent if the command has ended before it was known. */
export interface Outcome {
  /** Such as `SM_RELEASE_REFUSED`. */
  error?: string | undefined;
  /** Such as `/shop`. */
  app?: string;
  /** The names of the releases before and after the command. */
  from?: string;
  to?: string;
  /** Whether the host may have another WAR than before. */
  isChanged?: boolean;
  /** Of the WAR that the command has read. */
  sha256?: string | undefined;
  /** Whether the release fails its users on the Tomcats that run it. */
  failsUsers?: boolean;
  /** The interval of its health checks before the deploy, if they were regular. */
  checkIntervalMs?: number | undefined;
  /** After a deploy: this Tomcat, and the others that have another WAR. */
  place?: string;
  behind?: readonly Running[];
}

export const lineOf = (outcome: Outcome): string =>
  JSON.stringify({ outcomeOf: "tomcat deploy", ...outcome });

export const isOutcome = (line: string): boolean => line.includes(BEGINNING);

/** The last code of an error in this text. */
export const errorCodeIn = (text: string): string | undefined =>
  [...text.matchAll(/\((SM_\w+)\)/g)].at(-1)?.[1];

/** Reads a host's output. With a terminal, its errors are on stdout, and its lines end in CRLF. */
export function readOutcome(output: { readonly stdout: string; readonly stderr: string }): Outcome {
  const line = output.stdout.split(/[\r\n]/).findLast(isOutcome);
  // The command may have failed before the deploy began, as at a flag that the host lacks.
  if (line === undefined) return { error: errorCodeIn(`${output.stdout}\n${output.stderr}`) };
  try {
    return JSON.parse(line.slice(line.indexOf(BEGINNING))) as Outcome;
  } catch {
    // A connection can break in the middle of the line.
    return {};
  }
}

/** The Tomcats among the rows of one application that have another WAR than this one. */
export function behindOf(
  rows: readonly ApplicationRow[],
  war: { readonly name: string; readonly checksum: string },
): Running[] {
  const deployed = rows.filter((row) => row.release && !row.isRemoved && !row.supersededBy);
  // A row has no checksum if its application runs from a folder, or if its report was shortened.
  const hasWar = ({ checksum, release }: ApplicationRow): boolean =>
    checksum ? checksum === war.checksum : release === war.name;
  const current = new Set(deployed.filter(hasWar).map(placeOf));
  const behind = deployed.filter((row) => !current.has(placeOf(row)));
  return behind.map((row) => ({ place: placeOf(row), release: row.release! }));
}
