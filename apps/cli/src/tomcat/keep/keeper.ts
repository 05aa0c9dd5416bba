/** The command's side of the application that surveys or saves sessions. See the jar's `Keeper`. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isMeshManager } from "../local/context-xml.js";
import {
  type Application,
  deployedManager,
  isChosenByRoot,
  KEEPER_PREFIX,
  newApplications,
} from "../local/application.js";
import { asUser, canChange, openFolder } from "../local/rights.js";
import type { RunningTomcat } from "../local/running-tomcat.js";
import { agentJarOf, loadAgent } from "./attach.js";

const POLL_MS = 50;
const ANSWER_MS = 30_000;
const CANCEL_MS = 3_000;

export const INTERRUPTED = "the command was interrupted";

/** Enough for thousands of applications. */
const TEXT_LENGTH_MAX = 1 << 20;

/** The empty constraint refuses every request. */
const WEB_XML = `<web-app xmlns="http://xmlns.jcp.org/xml/ns/javaee" version="3.1" metadata-complete="true">
  <absolute-ordering/>
  <listener><listener-class>sessionmesh.tomcat.internal.release.Keeper</listener-class></listener>
  <security-constraint>
    <web-resource-collection>
      <web-resource-name>all</web-resource-name><url-pattern>/*</url-pattern>
    </web-resource-collection>
    <auth-constraint/>
  </security-constraint>
</web-app>
`;

/** With our Manager, the cluster would miss this application after its removal. */
const UNSHARED =
  '<Context><Manager className="org.apache.catalina.session.StandardManager"/></Context>';

export const MESH_MANAGER = "sessionmesh.tomcat.MeshManager";

/** An application that runs. */
export interface ListedApplication {
  readonly number: number;
  /** With its Host and its version, as in `shop.example.com/shop##002`. */
  readonly name: string;
  /** The class of its Manager. */
  readonly manager: string;
  readonly sessions: number;
  readonly workDir: string;
  /** Whether a session has an attribute or a login, or its Manager does not tell. */
  readonly hasValues: boolean;
  /** Whether its Manager is a StandardManager that saves nothing at a stop. */
  readonly isVolatile: boolean;
}

/** The JVM forbids agents, or has not answered. */
export class NoAgent extends Error {}

/** One such application, from its deploy to its removal. */
export class Keeper {
  readonly #app: Application;
  /** Without a Host that would deploy it, it is loaded as a Java agent. */
  readonly #isAgent: boolean;
  readonly #mustAttach: boolean;
  /** Hosts that share its appBase deploy it too. */
  readonly #workDirs: readonly string[];
  readonly #token = randomBytes(16).toString("hex");
  readonly #server: Server = createServer({ allowHalfOpen: true }, (each) => this.#accept(each));
  readonly #sockets = new Set<Socket>();
  readonly #refusal: (reason: string) => Error;
  #appBase: string | undefined;
  #socket: Socket | undefined;
  #lines: () => string[] = () => [];
  #forgetLines: () => void = () => {};
  #wasOrdered = false;

  constructor(
    tomcat: RunningTomcat,
    refusal: (reason: string) => Error,
    {
      mustAttach = false,
      mayAttach = mustAttach,
    }: { mustAttach?: boolean; mayAttach?: boolean } = {},
  ) {
    this.#refusal = refusal;
    // A new name each time, because Tomcat may not yet have noticed that the last one is gone.
    const places = newApplications(tomcat, KEEPER_PREFIX + randomBytes(4).toString("hex"));
    const watched = places.find(({ isWatched, appBase }) => isWatched && existsSync(appBase));
    const app = watched ?? (mayAttach ? places[0] : undefined);
    if (!app) throw this.#refusal("no Host of this Tomcat has autoDeploy and an appBase");
    this.#app = app;
    this.#isAgent = mustAttach || !watched;
    this.#mustAttach = mustAttach;
    this.#workDirs = places.map(({ workDir }) => dirname(workDir));
  }

  /** Deploys it, and returns the other applications. */
  async deploy(jar: Buffer, seconds: number, signal: AbortSignal): Promise<ListedApplication[]> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const properties = `port=${(this.#server.address() as AddressInfo).port}\ntoken=${this.#token}\n`;
    if (this.#isAgent) await this.#attach(jar, properties, seconds, signal);
    else this.#place(jar, properties);
    const late = this.#isAgent
      ? `Tomcat has not answered within ${seconds} s`
      : `Tomcat has not started ${join(this.#app.appBase, this.#app.fileName)} within ${seconds} s, perhaps because of deployIgnore`;
    await this.#until("listed", seconds * 1_000, late, signal);
    return this.#lines()
      .filter((line) => line.startsWith("application\t"))
      .map((line, number) => {
        const [, name = "", manager = "", sessions, workDir = "", values, volatile] =
          fieldsOf(line);
        return {
          number,
          name,
          manager,
          sessions: Number(sessions),
          workDir,
          hasValues: values === "true",
          isVolatile: volatile === "true",
        };
      })
      .filter(({ name }) => !name.includes(KEEPER_PREFIX));
  }

  /** The fields of each line of the answer. */
  async survey({ number, name }: ListedApplication, signal: AbortSignal): Promise<string[][]> {
    this.#forgetLines();
    this.#socket?.write(`survey\t${number}\n`);
    try {
      await this.#until("surveyed", ANSWER_MS, `the survey of ${name} has not ended`, signal);
    } catch (error) {
      this.#socket?.write("cancel\n");
      // Its classes must stay until it has ended.
      await this.#until("surveyed", CANCEL_MS, "no answer").catch(() => {});
      throw error;
    }
    return this.#lines().map(fieldsOf);
  }

  /** Sends a line that has no answer. */
  tell(...fields: readonly string[]): void {
    this.#socket?.write(`${fields.join("\t")}\n`);
  }

  /** Sends a line, and returns the fields of each line of the answer, which ends with `last`. */
  async ask(fields: readonly string[], last: string, seconds: number): Promise<string[][]> {
    this.#forgetLines();
    this.tell(...fields);
    await this.#until(last, seconds * 1_000, `Tomcat has not answered within ${seconds} s`);
    return this.#lines().slice(0, -1).map(fieldsOf);
  }

  /** Whether they have stopped in time. There is no way back from here. */
  stopApplications(seconds: number): Promise<boolean> {
    this.#socket?.write("stop\n");
    return this.#until("stopped", seconds * 1_000, "no answer").then(
      () => true,
      () => false,
    );
  }

  /** Resolves when Tomcat has taken the settings. */
  async makeSave(apps: readonly ListedApplication[], signal: AbortSignal): Promise<void> {
    this.#wasOrdered = true;
    this.#socket?.write(`save\t${apps.map(({ number }) => number).join("\t")}\n`);
    await this.#until("saving", ANSWER_MS, "Tomcat has not taken the settings", signal);
  }

  /** Whether Tomcat has put the settings back. It also does so if this process dies. */
  async restore(): Promise<boolean> {
    this.#socket?.end();
    const hasFailed = this.#lines().some((line) => line.startsWith("failed\t"));
    if (!this.#wasOrdered || hasFailed) return true;
    return this.#until("restored", ANSWER_MS, "no answer").then(
      () => true,
      () => false,
    );
  }

  /** Also removes what a command that was killed has left. */
  remove(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    const appBase = this.#appBase;
    if (appBase !== undefined) this.#asOwner(appBase, () => removeKeepers(appBase));
    else if (!this.#isAgent) return;
    asUser(this.#app.tomcat.launch, () => this.#workDirs.forEach(removeKeepers));
  }

  async #attach(
    jar: Buffer,
    properties: string,
    seconds: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { tomcat, workDir } = this.#app;
    const files = { "keeper.jar": jar, "keeper.properties": properties };
    // It stays on Java's class path, so it must outlast the keeper. Tomcat deletes it at its exit.
    const agent = join(dirname(workDir), "session-mesh-agent.jar");
    let obstacle: string | undefined;
    try {
      asUser(tomcat.launch, () => {
        mkdirSync(workDir, { recursive: true, mode: 0o700 });
        for (const [name, data] of Object.entries(files)) writeFileSync(join(workDir, name), data);
        writeFileSync(join(workDir, "agent.jar"), agentJarOf(jar));
        renameSync(join(workDir, "agent.jar"), agent);
      });
      obstacle = await loadAgent(tomcat, agent, workDir, seconds, signal);
    } catch (error) {
      obstacle = (error as Error).message;
    }
    if (signal.aborted) throw this.#refusal(INTERRUPTED);
    if (obstacle) asUser(tomcat.launch, () => existsSync(agent) && rmSync(agent));
    if (obstacle && this.#mustAttach) throw new NoAgent(obstacle);
    if (obstacle) throw this.#refusal(`no Host has autoDeploy, and ${obstacle}`);
  }

  #place(jar: Buffer, properties: string): void {
    const { tomcat, appBase, fileName } = this.#app;
    const folder = openFolder(tomcat.launch, appBase, isChosenByRoot(this.#app, "appBase"));
    if (folder === undefined) throw this.#refusal(`Tomcat's user cannot write to ${appBase}`);
    this.#appBase = folder;
    // Tomcat deploys every folder of an appBase but this and META-INF, even a half-written one.
    const draft = join(folder, "WEB-INF", fileName);
    const inherited = deployedManager(this.#app);
    const umask = process.umask(0o022);
    this.#asOwner(folder, () => {
      const created = mkdirSync(draft, { recursive: true }) ?? draft;
      try {
        for (const name of ["lib", "classes"])
          mkdirSync(join(draft, "WEB-INF", name), { recursive: true });
        writeFileSync(join(draft, "WEB-INF/web.xml"), WEB_XML);
        writeFileSync(join(draft, "WEB-INF/lib/keeper.jar"), jar);
        // Only where it is needed, because a Host without deployXML refuses this file.
        if (inherited && isMeshManager(inherited)) {
          mkdirSync(join(draft, "META-INF"));
          writeFileSync(join(draft, "META-INF/context.xml"), UNSHARED);
        }
        const secret = join(draft, "WEB-INF/classes/keeper.properties");
        writeFileSync(secret, properties, { mode: 0o400 });
        chownSync(secret, tomcat.launch.uid, -1);
        renameSync(draft, join(folder, fileName));
      } finally {
        process.umask(umask);
        rmSync(created, { recursive: true, force: true });
      }
    });
  }

  /** Root works only where Tomcat's user cannot put a link in its way. */
  #asOwner(appBase: string, work: () => void): void {
    const user = this.#app.tomcat.launch;
    if (canChange(user, appBase)) asUser(user, work);
    else work();
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket);
    let text = "";
    socket.on("error", () => socket.destroy()).setEncoding("utf8");
    socket.on("data", (part: string) => {
      text += part;
      if (text.length > TEXT_LENGTH_MAX) socket.destroy();
      if (this.#socket || !text.startsWith(`${this.#token}\n`)) return;
      this.#socket = socket;
      this.#lines = () => text.split("\n").slice(1, -1);
      this.#forgetLines = () => void (text = "\n");
    });
  }

  async #until(wanted: string, ms: number, late: string, signal?: AbortSignal): Promise<void> {
    for (const untilMs = performance.now() + ms; ; await sleep(POLL_MS)) {
      if (signal?.aborted) throw this.#refusal(INTERRUPTED);
      if (this.#lines().includes(wanted)) return;
      const [word, reason = ""] = fieldsOf(this.#lines().at(-1) ?? "");
      if (word === "failed") throw this.#refusal(reason);
      if (this.#socket?.readable === false) throw this.#refusal("Tomcat is stopping, or has ended");
      if (performance.now() > untilMs) throw this.#refusal(late);
    }
  }
}

/** Tomcat's user can send anything. */
export const fieldsOf = (line: string): string[] =>
  line.split("\t").map((field) => field.replace(/\p{Cc}/gu, " "));

function removeKeepers(folder: string): void {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder)) {
    if (name.startsWith(KEEPER_PREFIX))
      rmSync(join(folder, name), { recursive: true, force: true });
  }
}
