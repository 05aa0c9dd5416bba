/**
 * Reads what `npm run sim -- --record FILE` wrote: a header, then a fact a line
 * (docs/internals/SIMULATOR.md, "A recording").
 */
import type { Fact } from "../model/fact.js";
import { BUILD } from "../build.js";
import type { SuiteRun } from "./suite-address.js";

/** The highest version of the format that is understood here. */
const VERSION_MAX = 1;

/** The beginning of the first line of any version, so that another file is refused at once. */
const OPENING = '{"recording":"session-mesh"';

const TYPES: ReadonlySet<string> = new Set<Fact["type"]>([
  ...(["phase", "note", "violation", "event", "frame-sent", "links-reset"] as const),
  ...(["node-started", "node-crashed", "node-draining", "node-ended"] as const),
  ...(["node-paused", "node-resumed", "path-cut", "path-mended"] as const),
]);

/** A finished run. */
export interface Recording {
  readonly facts: readonly Fact[];
  /** The run of the suite that reproduces it, if there is one. */
  readonly run: SuiteRun | undefined;
}

interface Header {
  readonly version: number;
  readonly build?: string;
  readonly seed?: number;
  readonly override?: object;
  /** The planted defect, without which the seed does not reproduce it. */
  readonly canary?: string;
}

/** Its message tells the visitor why the file cannot be shown. */
export class RecordingError extends Error {}

/**
 * Reads a recording. Throws a {@link RecordingError} for any other file. `pageBuild` is this page's
 * build, including any planted defect.
 */
export async function readRecording(file: Blob, pageBuild: string = BUILD): Promise<Recording> {
  const reader = file.stream().pipeThrough(new TextDecoderStream()).getReader();
  const facts: Fact[] = [];
  let header: Header | undefined;
  let rest = "";
  for (;;) {
    const { done, value = "" } = await reader.read();
    rest += value;
    if (!header && !OPENING.startsWith(rest.slice(0, OPENING.length))) {
      throw new RecordingError("This file is not a session-mesh recording.");
    }
    const lines = rest.split("\n");
    // A killed run may leave an incomplete last line.
    rest = lines.pop() ?? "";
    for (const line of lines) {
      if (header) take(line, facts);
      else header = headerIn(line);
    }
    if (done) break;
  }
  if (!header) throw new RecordingError("This recording is empty.");
  return { facts, run: runIn(header, pageBuild) };
}

function take(line: string, facts: Fact[]): void {
  if (line === "") return;
  const fact = parsed(line) as Fact;
  // Skip the types of later builds.
  if (TYPES.has(fact.type)) facts.push(fact);
}

function headerIn(line: string): Header {
  const header = parsed(line) as Header;
  if (header.version <= VERSION_MAX) return header;
  const build = header.build === undefined ? "the build that made it" : `build ${header.build}`;
  throw new RecordingError(
    `This recording has version ${header.version}, and this page reads up to ${VERSION_MAX}. ` +
      `Open it in the visualizer of ${build}.`,
  );
}

function parsed(line: string): object {
  try {
    return JSON.parse(line) as object;
  } catch {
    throw new RecordingError(`This recording is damaged: ${line.slice(0, 60)}…`);
  }
}

/** Only a build with the same defect reproduces the run. */
function runIn(header: Header, pageBuild: string): SuiteRun | undefined {
  const { seed, override, canary, build } = header;
  if (seed === undefined) return undefined;
  if (canary === undefined) return { seed, override, build };
  const isBuiltIn = pageBuild.endsWith(`-${canary}`);
  return isBuiltIn ? { seed, override, build: build && `${build}-${canary}` } : undefined;
}
