/** Machines that run the first release of the shop, and users who keep asking. */
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect } from "vitest";
import { IS_EXHAUSTIVE } from "../../../kit/runner/repetition.js";
import { think } from "../../../kit/sites/thinking.js";
import { Browser, scratchDirectory } from "../../../kit/index.js";
import { startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { portOf } from "../cluster.js";
import { missingFor, type TomcatVersion } from "../../../kit/sites/tomcats.js";
import { answerOf, Machine, PATIENCE_MS } from "./machine.js";
import { Wars } from "./wars.js";

/** For what depends on Tomcat's version: its class loader, and the steps of its deployer. */
export const VERSIONS: readonly TomcatVersion[] = IS_EXHAUSTIVE ? ["9", "10", "11"] : ["10"];

export const missing = VERSIONS.map(missingFor).find(Boolean);
if (missing) process.stderr.write(`Releases are not tested: ${missing}\n`);

type Site = Awaited<ReturnType<typeof startSite>>;

/** One site for all tests of a `describe`. */
export function shareSite(version: TomcatVersion): () => Site {
  const closers: (() => unknown)[] = [];
  let site: Site;
  beforeAll(async () => {
    site = await startSite(version, (close) => closers.push(close));
  }, PATIENCE_MS);
  afterAll(async () => {
    for (const close of closers.reverse()) await close();
  }, PATIENCE_MS);
  return () => site;
}

async function startSite(version: TomcatVersion, whenOver: (close: () => unknown) => void) {
  const { path: folder, remove } = scratchDirectory();
  whenOver(remove);
  chmodSync(folder, 0o755);
  const wars = new Wars(join(folder, "wars"), version);
  // A stub would end with the first test.
  process.env["SESSION_MESH_CONTROL_DIR"] = join(folder, "control");
  const sidecar = (await startPatientSidecars(1))[0]!;
  whenOver(() => sidecar.stop());
  const war = await wars.build("first");
  const addMachine = async (name: string): Promise<Machine> => {
    const machine = new Machine(join(folder, name));
    whenOver(() => machine.kill());
    await machine.start({ version, sidecarPort: portOf(sidecar), war });
    return machine;
  };
  let other: Promise<Machine> | undefined;
  const otherMachine = (): Promise<Machine> => (other ??= addMachine("two"));
  return { folder, wars, war, sidecar, addMachine, otherMachine, machine: await addMachine("one") };
}

export const WHOLE = "200 [true, true, true]";

/** The different answers that logged-in users get from `url` while `work` runs. */
export async function answersDuring(url: string, work: () => Promise<void>): Promise<string[]> {
  const answers = new Set<string>();
  const users = Array.from({ length: 4 }, () => new Browser());
  for (const user of users)
    expect(await answerOf(user.fetch(`${url}/shop/put?Method`))).toBe("200 done");
  const end = new AbortController();
  const shop = async (user: Browser): Promise<void> => {
    for (; !end.signal.aborted; await think(100)) {
      answers.add((await answerOf(user.fetch(`${url}/shop/has?Method`))).slice(0, 300));
    }
  };
  await Promise.all([work().finally(() => end.abort()), ...users.map(shop)]);
  return [...answers];
}
