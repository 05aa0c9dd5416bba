/** Whether this build is a part of the manual's website, which has no cluster behind it. */
export const IS_IN_MANUAL: boolean = import.meta.env.MODE === "manual";

/** The pages that the visualizer links to, and their folders in the manual. */
const FOLDERS = {
  "tomcat-application": "guides",
  promises: "reference",
  convergence: "internals",
};

/** The address of a page of the manual. Outside the website, vite.config.ts ships a copy. */
export function manualPage(page: keyof typeof FOLDERS, anchor?: string): string {
  const path = IS_IN_MANUAL ? `../docs/${FOLDERS[page]}/${page.toUpperCase()}` : page;
  return `${path}.html${anchor ? `#${anchor}` : ""}`;
}
