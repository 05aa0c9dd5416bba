/**
 * Tomcats under test: compiles the manager and the application for a version of Tomcat, and runs each
 * Tomcat as a process of its own, so that it can be killed.
 */
import { type ChildProcess, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import {
  catalinaArguments,
  compileJava,
  Program,
  SMALL_JVM,
  START_DEADLINE_MS,
  untilStarted,
  writeFiles,
} from "@session-mesh/rig";
import { compileJar, librariesOf, tomcatLibraries, type TomcatLine } from "@session-mesh/tomcat";
import { ROOT } from "../sources.js";
import { builtOnce } from "./built-once.js";

const SOURCES = join(ROOT, "test/systems/tomcat/java");

/** Tomcat 11 runs the jar that is made for 10.1. */
export type TomcatVersion = TomcatLine | "11";

export function jarsOf(version: TomcatVersion): readonly string[] {
  if (version !== "11") return tomcatLibraries(version);
  return librariesOf(process.env.TOMCAT11_LIB ?? join(homedir(), ".cache/session-mesh/tomcat11"));
}

/** Why the tests of a version cannot run here; undefined if they can. */
export function missingFor(version: TomcatVersion): string | undefined {
  if (spawnSync("javac", ["-version"]).error) return "no javac: install default-jdk-headless";
  if (version === "11") {
    return jarsOf(version).length > 0
      ? missingFor("10")
      : "no jars: run test/systems/tomcat/fetch.sh";
  }
  if (jarsOf(version).length > 0) return undefined;
  return `no jars of Tomcat ${version}: install libtomcat${version}-java`;
}

/** Versions of the application: their classes `shop.*` differ. */
export type AppVersion = 1 | 2;

/** Attributes of the Manager in context.xml. */
export type ManagerOptions = Readonly<Record<string, string | number | boolean>>;

/** A Tomcat that serves. */
export interface Tomcat {
  readonly url: string;
  readonly child: ChildProcess;
  /** Its CATALINA_BASE, if it was started from one. */
  readonly base?: string;
  /** What it has logged. */
  log(): string;
  /** Stops it in order. */
  stop(): Promise<void>;
  /** Ends it at once. */
  kill(): Promise<void>;
}

const COLLECTIONS = join(ROOT, "packages/tomcat/dist/jars/session-mesh-collections.jar");

/** A JVM, and what it needs besides the usual flags. */
interface Java {
  readonly command: string;
  readonly flags: readonly string[];
}

const DEFAULT_JAVA: Java = { command: "java", flags: [] };

/** Until Java 24, a virtual thread keeps its carrier in `synchronized`. Two are soon taken. */
export const JAVA_21: Java = {
  command: process.env.JAVA21 ?? join(homedir(), ".cache/session-mesh/java21/bin/java"),
  flags: ["-XX:ActiveProcessorCount=2"],
};

/** From Java 24 on, the jar uses its sockets on virtual threads, where an interrupt closes them. */
export const JAVA_25: Java = {
  command: process.env.JAVA25 ?? join(homedir(), ".cache/session-mesh/java25/bin/java"),
  flags: [],
};

/** A version of Tomcat with the manager and the application compiled for it. */
export class TomcatFactory {
  readonly #tomcatVersion: TomcatVersion;
  readonly #directory = mkdtempSync(join(tmpdir(), "session-mesh-tomcat-test-"));
  readonly #running = new Set<Program>();
  #count = 0;

  /** `sources` are those of the manager, if not the current ones. */
  constructor(version: TomcatVersion, sources = join(ROOT, "packages/tomcat/src/main/java")) {
    this.#tomcatVersion = version;
    const libraries = jarsOf(version === "11" ? "10" : version);
    const built = builtOnce(sources, libraries, (to) => {
      compileJar(join(to, "manager.jar"), libraries, sources);
    });
    cpSync(built, this.#directory, { recursive: true });
  }

  /** The manager's jar. */
  get jar(): string {
    return join(this.#directory, "manager.jar");
  }

  /** Starts one whose sidecar is at `port`. */
  async start(
    port: number,
    options: {
      readonly version?: AppVersion;
      readonly manager?: ManagerOptions;
      /** What its ids end with, as sticky balancers want it. */
      readonly route?: string;
      /** Attributes of the Context element, as XML. */
      readonly attributes?: string;
      /** Also serves the application at /second, with the same session cookie. */
      readonly hasSecondApp?: boolean;
    } = {},
  ): Promise<Tomcat> {
    const { version = 1, manager = {}, route, attributes = "", hasSecondApp = false } = options;
    const flags = [`-DsecondApp=${hasSecondApp}`];
    if (route !== undefined) flags.push(`-DjvmRoute=${route}`);
    const context = contextOf(port, manager).replace("<Context", `<Context ${attributes}`);
    const base = this.newBase();
    const webapp = join(base, "webapp");
    const app = join(this.#directory, `app${version}`);
    if (!existsSync(app)) this.#compileApp(version);
    cpSync(app, webapp, { recursive: true });
    writeFiles(webapp, { "META-INF/context.xml": context });
    const words = ["server.Server", base, webapp];
    return this.#whenPrinted(
      this.#java([this.#compiled("server")], words, { ...DEFAULT_JAVA, flags }),
    );
  }

  /** Names a directory for one Tomcat. */
  newBase(): string {
    return join(this.#directory, `tomcat-${(this.#count += 1)}`);
  }

  /** The directory of a web application, compiled from the folder of that name. */
  compiledApp(name: string): string {
    const app = join(this.#directory, name);
    if (existsSync(app)) return app;
    this.#compile(join(SOURCES, name), `${name}/WEB-INF/classes`);
    cpSync(join(SOURCES, name, "web.xml"), join(app, "WEB-INF/web.xml"));
    if (name === "collections") cpSync(COLLECTIONS, join(app, "WEB-INF/lib/collections.jar"));
    return app;
  }

  /** Starts one from the conf/server.xml in `base`, which names `port`. */
  async startCatalina(base: string, port: number, java = DEFAULT_JAVA): Promise<Tomcat> {
    const program = this.#java([this.#compiled("realm")], catalinaArguments(base), java);
    await untilStarted(program);
    return { ...tomcatOf(program, port), base };
  }

  /** Starts one that is embedded as in Spring Boot, with the probe. */
  startEmbedded(words: readonly string[]): Promise<Tomcat> {
    const path = [this.#compiled("boot"), join(this.compiledApp("probe"), "WEB-INF/classes")];
    const main = "org.springframework.boot.web.embedded.tomcat.Embedded";
    return this.#whenPrinted(this.#java(path, [main, this.newBase(), ...words]));
  }

  /** Ends all, and removes what was compiled. */
  async close(): Promise<void> {
    await Promise.all([...this.#running].map((each) => each.stop()));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #java(classes: readonly string[], words: readonly string[], java = DEFAULT_JAVA): Program {
    const path = [...classes, this.jar, ...jarsOf(this.#tomcatVersion)].join(":");
    const scan = "-Dtomcat.util.scan.StandardJarScanFilter.jarsToSkip=*.jar";
    const flags = [...java.flags, ...SMALL_JVM, scan, "-cp", path];
    const program = new Program(java.command, [...flags, ...words]);
    this.#running.add(program);
    return program;
  }

  async #whenPrinted(program: Program): Promise<Tomcat> {
    const port = await program.untilPrinted(/^port (\d+)\n/m, START_DEADLINE_MS);
    return tomcatOf(program, Number(port));
  }

  #compiled(name: string): string {
    const classes = join(this.#directory, name);
    if (!existsSync(classes)) this.#compile(join(SOURCES, name), name);
    return classes;
  }

  #compileApp(version: AppVersion): void {
    const app = join(this.#directory, `app${version}`);
    this.#compile(join(SOURCES, "app"), `app${version}/WEB-INF/classes`);
    this.#compile(join(SOURCES, `v${version}`), `app${version}/WEB-INF/classes`);
    cpSync(join(SOURCES, "web.xml"), join(app, "WEB-INF/web.xml"));
  }

  #compile(from: string, to: string): void {
    const classPath = [this.jar, COLLECTIONS, ...jarsOf(this.#tomcatVersion)];
    const compilation = { sources: [from], classPath, isJavax: this.#tomcatVersion === "9" };
    const built = builtOnce(from, jarsOf(this.#tomcatVersion), (out) =>
      compileJava(out, compilation),
    );
    cpSync(built, join(this.#directory, to), { recursive: true });
  }
}

function tomcatOf(program: Program, port: number): Tomcat {
  return {
    url: `http://127.0.0.1:${port}`,
    child: program.child,
    log: () => program.stderr,
    stop: async () => {
      program.child.stdin?.end();
      await program.exited;
    },
    kill: async () => void (await program.stop()),
  };
}

/** The three lines that switch it on. */
function contextOf(port: number, manager: ManagerOptions): string {
  const attributes = { port, allow: "shop", ...manager };
  const text = Object.entries(attributes).map(([name, value]) => `${name}="${value}"`);
  return `<Context>
  <Manager className="sessionmesh.tomcat.MeshManager" ${text.join(" ")}/>
</Context>`;
}
