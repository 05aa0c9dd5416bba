/** A CATALINA_BASE, and the Tomcat that runs from it. */
import { cpSync, mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { writeFiles } from "../folders.js";
import type { Program } from "../processes/program.js";

export const START_DEADLINE_MS = 300_000;

/** The route that a balancer checks. */
export const READINESS_PATH = "/META-INF/session-mesh/ready";

/** What differs between Tomcats. Strings are XML. */
interface Base {
  readonly connectors: string;
  readonly shutdownPort?: number;
  /** Attributes of the Server, the Engine and the Host. */
  readonly server?: string;
  readonly engine?: string;
  readonly host?: string;
  /** Realms, valves or a cluster. */
  readonly inEngine?: string;
  /** Attributes and elements of the Context in conf/context.xml. */
  readonly context?: string;
  readonly inContext?: string;
  /** Changes the finished server.xml. */
  readonly editServer?: (xml: string) => string;
  /** Further files, by their paths within the base. They replace those of the same path. */
  readonly files?: Readonly<Record<string, string>>;
  /** Files and folders that are copied, by their paths within the base. */
  readonly copies?: Readonly<Record<string, string>>;
  readonly jars?: readonly string[];
}

/** Spares Tomcat the search for tag libraries in its own jars. */
export const NO_SCAN = '<JarScanner scanClassPath="false"/>';

/** Makes Tomcat notice a new WAR within a second. */
export const EAGER = 'backgroundProcessorDelay="1"';

/** A Connector on loopback. */
export function connectorXml(port: number | string, attributes = ""): string {
  return `<Connector address="127.0.0.1" port="${port}" ${attributes}/>`;
}

/** Writes the base of a server with one host, which deploys what is in webapps. */
export function writeTomcatBase(base: string, options: Base): void {
  const { connectors, shutdownPort = -1, server = "", engine = "", host = "" } = options;
  const { inEngine = "", context = "", inContext = "", editServer = String } = options;
  for (const name of ["lib", "logs", "webapps", "work"])
    mkdirSync(join(base, name), { recursive: true });
  writeFiles(base, {
    "conf/server.xml":
      editServer(`<Server port="${shutdownPort}" ${server}><Service name="Catalina">
    ${connectors}
    <Engine name="Catalina" defaultHost="localhost" ${engine}>
    ${inEngine}<Host name="localhost" appBase="webapps"${host && ` ${host}`}/></Engine></Service></Server>`),
    "conf/context.xml": `<Context${context && ` ${context}`}>${inContext}</Context>`,
    ...options.files,
  });
  const jars = (options.jars ?? []).map((jar) => [`lib/${basename(jar)}`, jar] as const);
  for (const [path, source] of [...jars, ...Object.entries(options.copies ?? {})]) {
    cpSync(source, join(base, path), { recursive: true, dereference: true });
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
