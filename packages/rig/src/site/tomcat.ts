/**
 * Tomcat on one machine: a base folder of its own on Debian's Tomcat, and the process.
 */
import { cp, mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Daemon } from "../processes/daemon.js";
import type { Reaper } from "../processes/reaper.js";
import { TOMCAT_HOME } from "../servers/debian.js";
import type { Machine } from "./machines.js";
import type { ManagerXml } from "./session-managers.js";
import { SESSION_MESH } from "./sidecar.js";

/** The settings of a Tomcat. */
interface TomcatOptions {
  readonly machine: Machine;
  readonly folder: string;
  readonly manager: ManagerXml;
  /** Additional jars for its class path. */
  readonly jars: readonly string[];
  readonly hasCartObject: boolean;
  readonly reaper: Reaper;
}

/** Options for a quick start and little memory, because all processes share a few cores. */
const JVM_OPTIONS = ["-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];

/** A Tomcat, running or not. */
export class Tomcat {
  readonly #options: TomcatOptions;
  #daemon: Daemon | undefined;

  private constructor(options: TomcatOptions) {
    this.#options = options;
  }

  /** Writes its base folder. It does not run yet, and serves nothing. */
  static async create(options: TomcatOptions): Promise<Tomcat> {
    const { folder, machine, manager, jars } = options;
    for (const part of ["conf", "lib", "logs", "temp", "webapps", "work"]) {
      await mkdir(join(folder, part), { recursive: true });
    }
    await writeFile(join(folder, "conf/server.xml"), serverXml(machine, manager));
    await writeFile(join(folder, "conf/context.xml"), contextXml(manager));
    await writeFile(join(folder, "conf/web.xml"), EMPTY_WEB_XML);
    await cp(
      join(TOMCAT_HOME, "etc/catalina.properties"),
      join(folder, "conf/catalina.properties"),
    );
    for (const jar of jars) await cp(jar, join(folder, "lib", jar.split("/").at(-1) ?? ""));
    return new Tomcat(options);
  }

  get name(): string {
    return `tomcat-${this.#options.machine.number}`;
  }

  /** The process, while it runs. */
  get daemon(): Daemon | undefined {
    return this.#daemon;
  }

  /** Replaces the webapp. Tomcat must be stopped. */
  async deploy(war: string): Promise<void> {
    const root = join(this.#options.folder, "webapps/ROOT");
    await rm(root, { recursive: true, force: true });
    await cp(war, `${root}.war`);
  }

  /** Gives a running Tomcat a second version of the webapp. Resolves to the name of its file. */
  async deployInParallel(war: string): Promise<string> {
    const { folder } = this.#options;
    const name = "ROOT##2.war";
    // Tomcat must not find a partial file.
    await cp(war, join(folder, name));
    await rename(join(folder, name), join(folder, "webapps", name));
    return name;
  }

  /** Starts `session-mesh tomcat deploy`. Tomcat must be running. */
  startRollout(war: string): Daemon {
    const { folder, machine, reaper } = this.#options;
    const flags = ["--app", "/", "--tomcat", folder];
    return new Daemon({
      name: "session-mesh tomcat deploy",
      command: [process.execPath, SESSION_MESH, "tomcat", "deploy", war, ...flags],
      namespace: machine.namespace,
      logFile: join(folder, "rollout.log"),
      reaper,
    });
  }

  start(): Daemon {
    const { folder, machine, reaper } = this.#options;
    const jars = ["bootstrap.jar", "tomcat-juli.jar"].map((jar) => join(TOMCAT_HOME, "bin", jar));
    const properties = {
      "catalina.home": TOMCAT_HOME,
      "catalina.base": folder,
      "java.io.tmpdir": join(folder, "temp"),
      "shop.node": this.name,
      "shop.cartObject": this.#options.hasCartObject,
    };
    const defined = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
    const bootstrap = ["org.apache.catalina.startup.Bootstrap", "start"];
    const daemon = new Daemon({
      name: this.name,
      command: ["java", ...JVM_OPTIONS, ...defined, "-cp", jars.join(":"), ...bootstrap],
      namespace: machine.namespace,
      logFile: join(folder, "logs/catalina.out"),
      reaper,
    });
    this.#daemon = daemon;
    return daemon;
  }
}

const EMPTY_WEB_XML = `<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="5.0"/>
`;

function serverXml({ ports }: Machine, { engine }: ManagerXml): string {
  return `<?xml version="1.0" encoding="UTF-8"?>
<Server port="-1">
  <Service name="Catalina">
    <Connector address="127.0.0.1" port="${ports.tomcat}" protocol="HTTP/1.1" bindOnInit="false"/>
    <Engine name="Catalina" defaultHost="localhost">
    ${engine}
      <Host name="localhost" appBase="webapps"/>
    </Engine>
  </Service>
</Server>
`;
}

function contextXml({ context }: ManagerXml): string {
  return `<?xml version="1.0" encoding="UTF-8"?>
<Context>
  <JarScanner scanClassPath="false"/>
${context}</Context>
`;
}
