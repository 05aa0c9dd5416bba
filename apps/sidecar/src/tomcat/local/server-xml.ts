/**
 * Gives the Connectors in the text of `server.xml` bindOnInit="false", and takes it back. With it, a
 * port is open only while Tomcat serves, so that a proxy turns to another Tomcat at other times.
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
