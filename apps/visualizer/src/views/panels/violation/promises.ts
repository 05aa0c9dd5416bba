/** Descriptions of the checkers. vite.config.ts extracts them from docs/internals/SIMULATOR.md. */
declare const __PROMISES__: Readonly<Record<string, string>> | undefined;

/** A checker's description, if known. */
export function promiseOf(checker: string): string | undefined {
  return typeof __PROMISES__ === "object" ? __PROMISES__[checker] : undefined;
}
