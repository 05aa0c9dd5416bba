/** A Tomcat with the shop, as an administrator runs it: under its own user, with its log in a file. */
import { execFileSync, spawn } from "node:child_process";
import { openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  catalinaArguments,
  connectorXml,
  EAGER,
  freePort,
  NO_SCAN,
  Program,
  QUICK_JVM,
  until,
  writeFiles,
  writeTomcatBase,
} from "@session-mesh/rig";
import { runningTomcats } from "../../../../apps/cli/src/tomcat/local/processes.js";
import { findRunningTomcat } from "../../../../apps/cli/src/tomcat/local/running-tomcat.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { ROOT } from "../../../kit/sources.js";
import { jarsOf, type TomcatVersion } from "../../../kit/sites/tomcats.js";

export const ROUTE = "/META-INF/session-mesh/ready";
export const PATIENCE_MS = 300_000;

/** Debian's Tomcat depends on it. */
const JSP_COMPILER = "/usr/share/java/eclipse-jdt-core.jar";

/** The user nobody, if the tests run as root. */
export const USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

interface Setup {
  readonly version: TomcatVersion;
  readonly sidecarPort: number;
  readonly war: string;
  /** The text of its front page. */
  readonly page?: string;
}

export class Machine {
  readonly base: string;
  readonly war: string;
  url = "";

  constructor(base: string) {
    this.base = base;
    this.war = join(base, "webapps/shop.war");
  }

  async start({ version, sidecarPort, war, page = "first" }: Setup): Promise<void> {
    const manager = managerWith('allow="*"');
    const port = await freePort();
    this.url = `http://127.0.0.1:${port}`;
    const jar = `session-mesh-tomcat${version === "9" ? 9 : 10}.jar`;
    writeTomcatBase(this.base, {
      server: 'portOffset="1"',
      connectors: "&connector;",
      engine: EAGER,
      inEngine: '<Valve className="org.apache.catalina.valves.RemoteIpValve"/>',
      editServer: (xml) => `<!DOCTYPE Server [<!ENTITY connector SYSTEM "connector.xml">]>\n${xml}`,
      inContext: NO_SCAN + manager,
      files: {
        // Only the running Tomcat can tell its port.
        "conf/connector.xml": connectorXml("${http.port}", 'bindOnInit="false"'),
        "conf/catalina.properties": `common.loader="\${catalina.base}/lib/*.jar"\r\nmesh.port = ${sidecarPort}\r\n`,
        "conf/key": "a key of thirty-two characters or more",
        "logs/catalina.out": "",
      },
      copies: { "webapps/shop.war": war },
      jars: [join(ROOT, "packages/tomcat/dist/jars", jar), ...jarsOf(version), JSP_COMPILER],
    });
    this.handOver(".");
    const log = openSync(join(this.base, "logs/catalina.out"), "a");
    const flags = [...QUICK_JVM, "-Xmx1g", `-Dhttp.port=${port - 1}`];
    spawn("java", [...flags, "-cp", "lib/*", ...catalinaArguments(this.base)], {
      ...USER,
      cwd: this.base,
      stdio: ["ignore", log, log],
    });
    await this.untilAnswers("/shop/", `200 ${page}`);
    await until("Tomcat has reported its port", () => this.#isPortReported(), PATIENCE_MS);
  }

  async #isPortReported(): Promise<boolean> {
    const { facts } = await findRunningTomcat(this.base, "deploy");
    return facts.some(({ connectors }) => connectors.includes(this.url));
  }

  /** `deploy` may have started it anew. */
  kill(): void {
    for (const { pid, base } of runningTomcats()) {
      if (base === this.base) process.kill(pid, "SIGKILL");
    }
  }

  write(path: string, text: string): void {
    writeFiles(this.base, { [path]: text });
  }

  /** Gives a file or a folder to Tomcat's user. */
  handOver(path: string): void {
    if (USER) execFileSync("chown", ["-R", `${USER.uid}:${USER.gid}`, join(this.base, path)]);
  }

  read(path: string): string {
    return readFileSync(join(this.base, path), "utf8");
  }

  get(path: string): Promise<string> {
    return answerOf(fetch(this.url + path));
  }

  async untilAnswers(path: string, answer: string): Promise<void> {
    await until(
      `${path} answers ${answer}`,
      async () => (await this.get(path)) === answer,
      PATIENCE_MS,
    );
  }

  /** Begins `session-mesh tomcat …`. */
  begin(...words: string[]): Program {
    return new Program(process.execPath, [...BUILT, "tomcat", ...words, "--tomcat", this.base], {
      detached: true,
      env: { ...process.env, SESSION_MESH_CONTROL_DIR: join(this.base, "../control") },
    });
  }

  /** Its output, after a line with its exit code. */
  async run(...words: string[]): Promise<string> {
    const program = this.begin(...words);
    const code = await program.exited;
    return `exit ${code}\n${program.output}`;
  }
}

export function managerWith(options: string): string {
  return `<Manager className="sessionmesh.tomcat.MeshManager" port="\${mesh.port}" timeoutMs="30000"
    keyFile="conf/key" sealed="true" ${options}/>`;
}

/** The status and the text. */
export async function answerOf(request: Promise<Response>): Promise<string> {
  try {
    const response = await request;
    return `${response.status} ${(await response.text()).trim()}`;
  } catch (error) {
    return `no answer: ${String((error as Error).cause ?? error)}`;
  }
}
