/**
 * The edits to the text of `server.xml`, and their undoing. Connectors get bindOnInit="false": a port
 * is then open only while Tomcat serves, so that a proxy turns to another Tomcat at other times.
 */
import { descendants, type Element, parseRoot } from "./xml.js";

const PLAIN = "<Connector";

/**
 * The mark tells `uninstall` that the attribute is ours. It is no comment, because people comment
 * Connectors out, and a comment within a comment keeps Tomcat from starting.
 */
const EDITED = '<?session-mesh added bindOnInit?><Connector bindOnInit="false"';

/** An editor may have moved the mark to a line of its own, or the attribute behind others. */
const MARKED =
  /<\?session-mesh added bindOnInit\s*\?>\s*(?:(<Connector\b[^<]*?)\s+bindOnInit=["']false["'])?/g;

/** The Connectors that keep their port open while Tomcat starts and stops. */
export function earlyConnectors(text: string, file: string): Element[] {
  return descendants(parseRoot(text, file), "Connector").filter(
    ({ attributes }) => attributes["bindOnInit"]?.toLowerCase() !== "false",
  );
}

/** jsvc opens such a port as root, and has given up that right by the time that Tomcat starts. */
const isPrivileged = (port: string | undefined): boolean =>
  Number(port) > 0 && Number(port) < 1_024;

/** Returns the ports of the changed Connectors too. A value that somebody has chosen stays. */
export function withLateBinding(text: string, file: string): { text: string; ports: string[] } {
  const connectors = earlyConnectors(text, file).filter(
    ({ attributes }) => attributes["bindOnInit"] === undefined && !isPrivileged(attributes["port"]),
  );
  const edited = connectors.reduceRight(
    (all, { start }) => all.slice(0, start) + EDITED + all.slice(start + PLAIN.length),
    text,
  );
  return { text: edited, ports: connectors.map(portOf) };
}

export const withoutLateBinding = (text: string): string => text.replace(MARKED, "$1");

const MESH_SIGN_ON = "sessionmesh.tomcat.MeshSingleSignOn";

const CLASS_NAME = /(\sclassName\s*=\s*["'])[^"']*/;

/** The mark has the former class. A valve that has got another class since keeps that. */
const SWAPPED = new RegExp(
  `<\\?session-mesh replaced ([\\w.]+)\\s*\\?>\\s*(?:(<Valve\\b[^<]*?["'])${MESH_SIGN_ON})?`,
  "g",
);

/** Gives these valves of the text our class for single sign-on. */
export function withMeshSignOn(text: string, valves: readonly Element[]): string {
  return [...valves]
    .sort((a, b) => b.start - a.start)
    .reduce((all, { start, attributes }) => {
      const mark = `<?session-mesh replaced ${attributes["className"]}?>`;
      return all.slice(0, start) + mark + all.slice(start).replace(CLASS_NAME, `$1${MESH_SIGN_ON}`);
    }, text);
}

export const withoutMeshSignOn = (text: string): string =>
  text.replace(SWAPPED, (_, former: string, before?: string) => (before ? before + former : ""));

export const portOf = ({ attributes }: Element): string =>
  attributes["unixDomainSocketPath"] ?? `port ${attributes["port"]}`;

/** Whether session ids end with this Tomcat's name, for a sticky proxy. */
export function hasRoute(text: string, file: string): boolean {
  return descendants(parseRoot(text, file), "Engine").some(
    ({ attributes }) => attributes["jvmRoute"],
  );
}

/** Such as MeshSingleSignOn, which the administrator has added. */
export function hasMeshValve(text: string, file: string): boolean {
  return descendants(parseRoot(text, file), "Valve").some(({ attributes }) =>
    attributes["className"]?.startsWith("sessionmesh."),
  );
}
