/** A CATALINA_BASE, and the Tomcat that runs from it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Program } from "../processes/program.js";

export const START_DEADLINE_MS = 300_000;

/** What differs between the servers of the tests, each as XML. */
interface Server {
  readonly connectors: string;
  /** Attributes of the Server and of the Engine. */
  readonly server?: string;
  readonly engine?: string;
  /** Realms, valves or a cluster. */
  readonly inEngine?: string;
}

/** Makes Tomcat notice a new WAR within a second. */
export const EAGER = 'backgroundProcessorDelay="1"';

/** A Connector on loopback. */
export function connectorXml(port: number | string, attributes = ""): string {
  return `<Connector address="127.0.0.1" port="${port}" ${attributes}/>`;
}

/** A server with one host, which deploys what is in webapps. */
export function serverXml({ connectors, server = "", engine = "", inEngine = "" }: Server): string {
  return `<Server port="-1" ${server}><Service name="Catalina">
    ${connectors}
    <Engine name="Catalina" defaultHost="localhost" ${engine}>
    ${inEngine}<Host name="localhost" appBase="webapps"/></Engine></Service></Server>`;
}

/** Writes files by their paths within `base`. */
export function writeBase(
  base: string,
  files: Record<string, string | Buffer>,
  mode?: number,
): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(base, path)), { recursive: true });
    writeFileSync(join(base, path), content, { mode });
  }
}

/** The last arguments of `java`, after its flags and the class path. */
export function catalinaArguments(base: string): string[] {
  const main = "org.apache.catalina.startup.Bootstrap";
  return [`-Dcatalina.home=${base}`, "-Duser.language=en", main, "start"];
}

export async function untilStarted(tomcat: Program): Promise<void> {
  const isUp = (): boolean => tomcat.stderr.includes("Server startup in");
  await tomcat.until("Tomcat has started", isUp, START_DEADLINE_MS);
}
