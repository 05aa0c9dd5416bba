/** Which build this page is: the same run in another one may go another way. */

/** The commit, and the defect that was built in, by vite.config.ts; empty where neither is known. */
declare const __BUILD__: string | undefined;

export const BUILD: string = typeof __BUILD__ === "string" ? __BUILD__ : "";

/** Whether a run was made with another build than this one, as far as both are known. */
export function isOfAnotherBuild(madeWith: string | undefined): boolean {
  return !!madeWith && BUILD !== "" && madeWith !== BUILD;
}
