/**
 * Tomcat on one machine: a base folder of its own on Debian's Tomcat, and the process.
 */
import { mkdirSync } from "node:fs";
import { cp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { Daemon } from "../processes/daemon.js";
import type { Reaper } from "../processes/reaper.js";
import { connectorXml, NO_SCAN, writeTomcatBase } from "../servers/catalina.js";
import { TOMCAT_HOME } from "../servers/debian.js";
import { SMALL_JVM } from "../servers/java.js";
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

/** A Tomcat, running or not. */
export class Tomcat {
  readonly #options: TomcatOptions;
  #daemon: Daemon | undefined;

  /** Writes its base folder. It does not run yet, and serves nothing. */
  constructor(options: TomcatOptions) {
    const { folder, machine, manager, jars } = options;
    this.#options = options;
    writeTomcatBase(folder, {
      connectors: connectorXml(machine.ports.tomcat, 'protocol="HTTP/1.1" bindOnInit="false"'),
      inEngine: manager.engine,
      inContext: NO_SCAN + manager.context,
      files: {
        "conf/web.xml": '<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="5.0"/>',
      },
      copies: { "conf/catalina.properties": join(TOMCAT_HOME, "etc/catalina.properties") },
      jars,
    });
    mkdirSync(join(folder, "temp"));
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
      command: ["java", ...SMALL_JVM, ...defined, "-cp", jars.join(":"), ...bootstrap],
      namespace: machine.namespace,
      logFile: join(folder, "logs/catalina.out"),
      reaper,
    });
    this.#daemon = daemon;
    return daemon;
  }
}
