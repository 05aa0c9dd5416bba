/** Identifies this build. The same seed may give another run in another build. */

/** The commit and any planted defect, set by vite.config.ts. Empty if unknown. */
declare const __BUILD__: string | undefined;

export const BUILD: string = typeof __BUILD__ === "string" ? __BUILD__ : "";

/** Whether a run was made with another build than this one, as far as both are known. */
export function isOfAnotherBuild(madeWith: string | undefined): boolean {
  return !!madeWith && BUILD !== "" && madeWith !== BUILD;
}
