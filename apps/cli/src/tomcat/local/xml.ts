/** Tomcat's XML files. They are read a character for each byte, so that edits keep any encoding. */
import { parseXml, XmlElement, XmlText } from "@rgrove/parse-xml";
import { setupError } from "../../host/setup-error.js";

const BYTE_ORDER_MARK = "\xef\xbb\xbf";

/** An element, and where it stands in the text. */
export interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly Element[];
  readonly start: number;
  readonly end: number;
}

/** The root element. Throws a SetupError that names `file`. */
export function parseRoot(text: string, file: string): Element {
  const skipped = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length : 0;
  const convert = ({ name, attributes, children, start, end }: XmlElement): Element => ({
    name,
    attributes,
    children: children.filter((child) => child instanceof XmlElement).map(convert),
    start: start + skipped,
    end: end + skipped,
  });
  try {
    const options = { includeOffsets: true, ignoreUndefinedEntities: true };
    return convert(parseXml(text.slice(skipped), options).root as XmlElement);
  } catch (error) {
    // The further lines quote the file, which may hold passwords.
    const [reason = ""] = (error as Error).message.split("\n");
    throw setupError("SM_SETUP_XML", { file, reason });
  }
}

/** The entities, such as `&connectors;`, through which Tomcat includes what this parser cannot see. */
export function entitiesIn(text: string): string[] {
  const within = ({ children }: XmlElement): string[] =>
    children.flatMap((child) => {
      if (child instanceof XmlElement) return within(child);
      return child instanceof XmlText ? (child.text.match(/&[\w.:-]+;/g) ?? []) : [];
    });
  const xml = text.slice(text.indexOf("<"));
  return within(parseXml(xml, { ignoreUndefinedEntities: true }).root as XmlElement);
}

/** The elements of that name at any depth. */
export function descendants({ children }: Element, name: string): Element[] {
  return children.flatMap((child) => (child.name === name ? [child] : descendants(child, name)));
}

/** For a value in double quotes. The result is ASCII. */
export function escapeAttribute(value: string): string {
  return value.replace(/["&<>]|[^ -~]/gu, (character) => `&#${character.codePointAt(0)};`);
}
