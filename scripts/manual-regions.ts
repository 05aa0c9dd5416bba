/** Writes the generated regions of a page of the manual. The heading above a region selects its text. */

/** The text of each region of a page, by heading. */
export type Regions = Readonly<Record<string, string>>;

const HEADING_OR_REGION = /^#+ (.+)$|^<!--generated-->$[^]*?^<!--\/generated-->$/gm;

const marked = (text: string): string => `<!--generated-->\n\n${text}\n\n<!--/generated-->`;

/** Keeps the text around the regions. A region that the page lacks goes to its end. */
export function withRegions(page: string, regions: Regions): string {
  const missing = new Map(Object.entries(regions));
  let heading = "";
  const written = page.replace(HEADING_OR_REGION, (found, title: string | undefined) => {
    if (title !== undefined) {
      heading = title;
      return found;
    }
    const text = missing.get(heading);
    if (text === undefined) {
      throw new Error(
        `Nothing generates a region below "${heading}". Remove it, or name its heading in the code.`,
      );
    }
    missing.delete(heading);
    return marked(text);
  });
  return (
    written + [...missing].map(([title, text]) => `\n## ${title}\n\n${marked(text)}\n`).join("")
  );
}
