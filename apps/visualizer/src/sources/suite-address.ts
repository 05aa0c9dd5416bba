/**
 * Encodes a seed of the suite in a URL: `?suite=8123041&at=9174`. `npm run sim` prints it on
 * failure.
 */
import type { Millis } from "@session-mesh/core";

/** A run of the suite, and the moment to be shown first. */
export interface SuiteRun {
  readonly seed: number;
  /** The parts of the draw that were replaced. */
  readonly override?: object | undefined;
  readonly atMs?: Millis | undefined;
  /** The build that ran it, where that is known. */
  readonly build?: string | undefined;
}

/** The query that leads to a run of the suite. */
export function suiteAddress({ seed, override, atMs, build }: SuiteRun): string {
  const at = atMs === undefined ? "" : `&at=${Math.max(0, Math.floor(atMs))}`;
  const from = build ? `&build=${build}` : "";
  const isDrawn = override === undefined || Object.keys(override).length === 0;
  // Also escape the characters that are special to a shell.
  const text = encodeURIComponent(JSON.stringify(override)).replaceAll("'", "%27");
  return `?suite=${seed}${at}${isDrawn ? "" : `&override=${text}`}${from}`;
}

/** The run of the suite that an address asks for; undefined if it asks for none. */
export function suiteRunIn(search: string): SuiteRun | undefined {
  const asked = new URLSearchParams(search);
  const seed = asked.get("suite") ?? "";
  if (!/^\d{1,15}$/.test(seed)) return undefined;
  const at = asked.get("at") ?? "";
  return {
    seed: Number(seed),
    override: overrideIn(asked.get("override")),
    atMs: /^\d{1,15}$/.test(at) ? Number(at) : undefined,
    build: asked.get("build") ?? undefined,
  };
}

function overrideIn(text: string | null): object | undefined {
  try {
    const override: unknown = JSON.parse(text ?? "null");
    return typeof override === "object" ? (override ?? undefined) : undefined;
  } catch {
    return undefined;
  }
}
