/** The steps that a site's command runs on a host. Each gets its plan as a line of standard input. */
import { createInterface } from "node:readline";
import { say } from "../../host/changes.js";
import { MARK, type Message } from "../stage.js";
import { probeRoute } from "./apache-probe.js";
import { writeRoute } from "./apache-route.js";
import { connectByRestart, connectRunning, startSidecar } from "./connect.js";
import { disconnectByRestart, finishLeaving, inspectRemoval } from "./disconnect.js";
import { leave, uninstall } from "./disconnect.js";
import { inspect } from "./inspect.js";
import { describe } from "./machine-facts.js";
import { awaitPackageLock, installPackage } from "./package.js";
import { recover } from "./recovery.js";
import { probePorts } from "./port-probe.js";
import { inspectUpgrade, upgrade } from "./upgrade-host.js";

/** The steps that answer with one value. */
export interface Steps {
  describe(plan: null): ReturnType<typeof describe>;
  inspect: typeof inspect;
  install(plan: null): Promise<void>;
  route: typeof writeRoute;
  sidecar: typeof startSidecar;
  connectLive: typeof connectRunning;
  connectByRestart: typeof connectByRestart;
  probeRoute: typeof probeRoute;
  inspectUpgrade(plan: null): ReturnType<typeof inspectUpgrade>;
  awaitPackageLock: typeof awaitPackageLock;
  upgrade(plan: null): Promise<void>;
  inspectRemoval: typeof inspectRemoval;
  disconnectByRestart: typeof disconnectByRestart;
  leave(plan: null): ReturnType<typeof leave>;
  finishLeaving(plan: null): Promise<void>;
  uninstall: typeof uninstall;
}

const STEPS: Steps = {
  describe,
  inspect,
  install: () => installPackage("own"),
  route: writeRoute,
  sidecar: startSidecar,
  connectLive: connectRunning,
  connectByRestart,
  probeRoute,
  inspectUpgrade,
  awaitPackageLock,
  upgrade,
  inspectRemoval,
  disconnectByRestart,
  leave,
  finishLeaving,
  uninstall,
};

const tell = (message: Message): void => say(`\n${MARK}${JSON.stringify(message)}`);

export async function runStep(name: string): Promise<void> {
  if (name === "recover") return recover();
  const input = createInterface({ input: process.stdin });
  const lines = input[Symbol.asyncIterator]();
  /** Returns undefined once the command has gone. */
  const read = async <Value>(): Promise<Value | undefined> => {
    const { done, value } = await lines.next();
    return done ? undefined : (JSON.parse(value) as Value);
  };
  const answer = (value: unknown): void => tell({ value: value ?? null });
  try {
    const plan = await read<never>();
    if (plan === undefined) return;
    tell({ begun: true });
    if (name === "listen") await probePorts(plan, answer, read);
    else answer(await STEPS[name as keyof Steps](plan));
  } catch (error) {
    tell({ error: (error as Error).message });
    process.exitCode = 1;
  } finally {
    input.close();
    process.stdin.destroy();
  }
}
