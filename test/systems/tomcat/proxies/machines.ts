/** Machines with a sidecar and a Tomcat, which can be restarted and given a new WAR. */
import { cpSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { withLateBinding } from "../../../../apps/cli/src/tomcat/local/server-xml.js";
import {
  connectorXml,
  EAGER,
  freePort,
  MINUTES,
  packJar,
  until,
  whenOver,
  writeFiles,
  writeTomcatBase,
} from "../../../kit/index.js";
import {
  type Sidecar,
  startPatientSidecars,
  startSidecar,
  startSidecars,
} from "../../../kit/sidecars/sidecars.js";
import { portOf } from "../cluster.js";
import { realmOf } from "../differential/site.js";
import {
  type JAVA_21,
  type TomcatVersion,
  type Tomcat,
  TomcatFactory,
} from "../../../kit/sites/tomcats.js";

interface Options {
  /** Attributes of the Manager, and of the HTTP Connector. */
  readonly manager?: string;
  readonly connector?: string;
  /** No other test runs meanwhile, so the shipped time-outs apply. */
  readonly isAlone?: boolean;
}

export class Machine {
  readonly base: string;
  readonly route: string;
  readonly ports: { readonly http: number; readonly ajp: number };
  sidecar: Sidecar;
  /** From the first start on. */
  tomcat!: Tomcat;
  readonly #factory: TomcatFactory;

  constructor(factory: TomcatFactory, sidecar: Sidecar, ports: Machine["ports"]) {
    this.#factory = factory;
    this.sidecar = sidecar;
    this.ports = ports;
    this.base = factory.newBase();
    this.route = `t${ports.http}`;
  }

  /** Writes the configuration as `tomcat install` leaves it. */
  install({ manager = "", connector = "", isAlone }: Options = {}): void {
    const patience = isAlone ? "" : 'timeoutMs="10000"';
    writeTomcatBase(this.base, {
      connectors:
        connectorXml(this.ports.http, connector) +
        connectorXml(this.ports.ajp, 'protocol="AJP/1.3" secretRequired="false"'),
      engine: `jvmRoute="${this.route}" ${EAGER}`,
      inEngine: realmOf("ada"),
      editServer: (xml) => withLateBinding(xml, "server.xml").text,
      context: 'unloadDelay="100"',
      inContext: `<Manager className="sessionmesh.tomcat.MeshManager" ${patience}
        port="${portOf(this.sidecar)}" allow="*" keyFile="conf/key" sealed="true" ${manager}/>`,
      files: { "conf/key": "a key that only the Tomcats know" },
    });
  }

  write(path: string, content: string | Buffer = ""): void {
    writeFiles(this.base, { [path]: content });
  }

  remove(path: string): void {
    rmSync(join(this.base, path));
  }

  copyWar(release: number, name = "shop", sources = "orders"): void {
    const [app, war] = [join(this.base, "app"), join(this.base, "app.war")];
    cpSync(this.#factory.compiledApp(sources), app, { recursive: true });
    const descriptor = readFileSync(join(app, "WEB-INF/web.xml"), "utf8");
    this.write("app/WEB-INF/web.xml", descriptor.replace("name>1<", `name>${release}<`));
    packJar(app, war);
    renameSync(war, join(this.base, `webapps/${name}.war`));
  }

  async start(java?: typeof JAVA_21): Promise<void> {
    this.tomcat = await this.#factory.startCatalina(this.base, this.ports.http, java);
  }

  stop(): Promise<void> {
    this.tomcat.child.kill("SIGTERM");
    return this.tomcat.stop();
  }

  async restartSidecar(peer: Machine): Promise<void> {
    await this.sidecar.stop("SIGTERM");
    const redis = { listen: `127.0.0.1:${portOf(this.sidecar)}` };
    const seeds = [peer.sidecar.mesh];
    // Only a machine's first stop takes the default delay.
    const drain = { readinessDelayMs: 2_000 };
    this.sidecar = await startSidecar({
      listen: { port: 0 },
      admin: { port: 0 },
      seeds,
      redis,
      drain,
    });
    // As systemd waits. These sidecars have no storage, so the peer must not stop before this.
    const url = `${this.sidecar.admin}/readyz`;
    await until("the sidecar is ready", async () => (await fetch(url)).ok, MINUTES);
  }

  /** The status of an answer, or 0 if none comes. */
  async statusOf(path: string): Promise<number> {
    const response = await fetch(this.tomcat.url + path).catch(() => undefined);
    await response?.text();
    return response?.status ?? 0;
  }

  async untilLogged(text: string): Promise<void> {
    await until(`Tomcat logs ${text}`, () => this.tomcat.log().includes(text), MINUTES);
  }

  /** Each order that the application has begun. */
  orders(): string[] {
    return readFileSync(join(this.base, "orders"), "utf8").split("\n").slice(0, -1);
  }
}

/** One machine for each version, with shop.war. Their Tomcats have not started yet. */
export async function prepareMachines<const T extends readonly TomcatVersion[]>(
  versions: T,
  options: Options = {},
): Promise<{ -readonly [K in keyof T]: Machine }> {
  const start = options.isAlone ? startSidecars : startPatientSidecars;
  const sidecars = await start(versions.length, { admin: { port: 0 } });
  whenOver(() => Promise.all(sidecars.map((each) => each.stop())));
  const machines = versions.map(async (version, index) => {
    const factory = new TomcatFactory(version);
    const ports = { http: await freePort(), ajp: await freePort() };
    const machine = new Machine(factory, sidecars[index] as Sidecar, ports);
    whenOver(() => Promise.all([factory.close(), machine.sidecar.stop()]));
    machine.install(options);
    machine.write("orders");
    machine.copyWar(1);
    return machine;
  });
  return (await Promise.all(machines)) as { -readonly [K in keyof T]: Machine };
}
