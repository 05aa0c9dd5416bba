/** Tomcat's deployer in virtual time, on real files. The name of a release says how it behaves. */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { zipSync } from "fflate";
import type { Step } from "./deploy-file.js";
import type { PageAnswer } from "./page.js";
import type { Finding, AppStatus } from "./probe.js";
import type { RollFacts } from "./roll-facts.js";
import type { Tomcat } from "./war-replacement.js";
import { unpackAll } from "./war.js";

const NOTICE_MS = 3_000;
const START_MS: Record<string, number> = { slow: 70_000, hangs: Infinity };

export const warOf = (name: string): Buffer =>
  Buffer.from(
    zipSync(
      {
        name: Buffer.from(name),
        "WEB-INF/settings": Buffer.from("default"),
        "index.jsp": Buffer.from(name === "other page" ? name : ""),
        sample: Buffer.from(""),
      },
      { mtime: "2020-02-02" },
    ),
  );

export function write(file: string, content: string | Buffer): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
}

/** As Tomcat does, it follows links. As in the C locale, it finds only names in ASCII. */
function deleteAll(path: string): void {
  if (!existsSync(path) || /\P{ASCII}/u.test(basename(path))) return;
  if (statSync(path).isDirectory())
    for (const each of readdirSync(path)) deleteAll(join(path, each));
  (lstatSync(path).isDirectory() ? rmdirSync : unlinkSync)(path);
}

export class ModelTomcat implements Tomcat {
  readonly war: string;
  readonly folder: string;
  readonly contextFile: string;
  /** It names the release that it was compiled from. */
  readonly compiledPage: string;
  release: string | undefined;
  /** The settings as the last start has read them. */
  settings = "";
  restarts = 0;
  /** The releases for which a health check would have passed. */
  readonly offered: Set<string> = new Set();
  hasOldJar = false;
  hasLeft = false;
  /** As with copyXML. */
  deletesContext = false;
  onLastRequest = (): void => {};
  readonly #work = new Map<Step, () => void>();
  #nowMs = 0;
  #startedAtMs = -Infinity;
  #mark = 0;
  #inode: number | undefined;
  #isUp = true;
  #withheld: { startId: string | undefined } | undefined;

  constructor(base: string) {
    this.war = join(base, "webapps/shop.war");
    this.folder = join(base, "webapps/shop");
    this.contextFile = join(base, "conf/shop.xml");
    this.compiledPage = join(base, "work/jsp/index");
  }

  #state(): AppStatus["state"] {
    if (!this.isRunning()) return "silent";
    if (this.release === undefined) return "missing";
    if (this.#nowMs < this.#startedAtMs) return "starting";
    return this.release === "throws" ? "failed" : "serving";
  }

  async appStatus(): Promise<AppStatus> {
    const state = this.#state();
    if (state === "silent") return { state, reason: state };
    const findings = this.hasOldJar ? undefined : (["pausable", this.release] as Finding[]);
    return {
      state,
      reason: state,
      startId: String(this.#mark),
      status: state === "serving" ? 200 : 503,
      findings,
    };
  }

  /** `api loaded` has the servlet `api` in that state. */
  async servlets(): Promise<RollFacts["servlets"]> {
    const [name, state] = this.#state() === "serving" ? String(this.release).split(" ") : [];
    const named = (wanted: string): string[] => (name && state === wanted ? [name] : []);
    return { loaded: named("loaded"), late: named("late"), unloaded: named("unloaded") };
  }

  /** `503 for 60` answers 503 for a minute. */
  async page(): Promise<PageAnswer> {
    const [, status = 200, seconds = Infinity] =
      /^(\d+)(?: for (\d+))?/.exec(this.release ?? "") ?? [];
    const ageMs = this.#nowMs - this.#startedAtMs;
    if (this.release === "flickers" && ageMs < 30_000)
      return { status: ageMs % 8_000 < 1_000 ? 503 : 500 };
    return { status: ageMs < Number(seconds) * 1_000 ? Number(status) : 200 };
  }

  failHealthChecks(startId: string | undefined): boolean {
    this.#withheld = { startId };
    return true;
  }

  leave(): boolean {
    this.hasLeft = true;
    return true;
  }

  stayReady(): boolean {
    this.#withheld = undefined;
    return true;
  }

  at(step: Step, work: () => void): void {
    if (!this.hasOldJar) this.#work.set(step, work);
  }

  #pass(step: Step): void {
    if (step === "stop") this.onLastRequest();
    this.#work.get(step)?.();
    this.#work.delete(step);
  }

  isRunning(): boolean {
    return this.#isUp && this.release !== "halts";
  }

  async stop(): Promise<void> {
    if (this.#state() === "serving") this.#pass("stop");
    this.#isUp = false;
    this.restarts += 1;
  }

  start(): void {
    this.#isUp = true;
    this.#mark += 1;
    this.#inode = statSync(this.war, { throwIfNoEntry: false })?.ino;
    this.release = undefined;
    if (this.#inode === undefined) return;
    if (!existsSync(this.folder)) unpackAll(this.war, this.folder);
    this.#pass("start");
    this.release = readFileSync(join(this.folder, "name"), "utf8");
    if (!existsSync(this.compiledPage)) write(this.compiledPage, this.release);
    this.settings = readFileSync(join(this.folder, "WEB-INF/settings"), "utf8");
    this.#startedAtMs = this.#nowMs + (START_MS[this.release] ?? 0);
  }

  errors(): string[] {
    return this.release === "throws" ? ["no database"] : [];
  }

  nowMs(): number {
    return this.#nowMs;
  }

  async sleep(ms: number): Promise<void> {
    this.#nowMs += ms;
    const state = this.#state();
    const isWithheld = this.#withheld && this.#withheld.startId !== String(this.#mark);
    if (state === "serving" && !isWithheld) this.offered.add(String(this.release));
    if (this.#nowMs % NOTICE_MS >= ms || state === "silent" || state === "starting") return;
    if (statSync(this.war, { throwIfNoEntry: false })?.ino === this.#inode) return;
    if (state === "serving") this.#pass("stop");
    deleteAll(this.folder);
    if (this.deletesContext || !existsSync(this.war)) rmSync(this.contextFile, { force: true });
    this.start();
  }
}
