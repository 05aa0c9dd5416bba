/** How long `sessions --users` and a search for a cookie take, and how long they delay a request. */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { scratchDirectory } from "@session-mesh/rig";
import { nameOfUser } from "../../packages/sidecar/src/tomcat/user-names.js";
import { type Sidecar, startSidecars } from "../kit/sidecars/sidecars.js";
import { sidecarOf } from "./builds.js";
import { commandText, Lines } from "./lines.js";
import { atMost, informative, type Result } from "./result.js";
import { AUTH, WITHOUT_STORAGE } from "./set-ups.js";
import { SETTLE_MS } from "./workload.js";

const SAVED = /^\*7\r\n\$9\r\ncommitted\r\n[^]*\*0\r\n\$\d+\r\n.+\r\n$/;

const ANSWER_AIM = { name: "the aim", value: 5_000 };
const DELAY_AIM = { name: "the aim", value: 50 };

/** The main thread's processor time, which other work on the machine hardly changes. */
function busyMs({ pid }: Sidecar): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, "utf8"), 10) / 1e6;
}

/** Each session has a user of its own, and an attribute of 1 KB. */
function loginText(at: number): string {
  const user = `user${at}`;
  const index = `${Date.now()} ${nameOfUser(user, "/shop")} ${nameOfUser(user)}`;
  const fields = ["p", `FORM\0${user}`, "mesh:user", index, "a:cart", "s".padEnd(1_000)];
  const key = `tomcat:/shop:${randomBytes(36).toString("base64url")}`;
  return commandText("MESH.SAVE", key, "1800000", "create", "SET", "3", ...fields);
}

/** Sends one request after another while `work` runs. */
async function measure(
  title: string,
  { sidecar, lines }: { sidecar: Sidecar; lines: Lines },
  work: () => Promise<unknown>,
): Promise<Result[]> {
  const [startMs, startBusyMs] = [performance.now(), busyMs(sidecar)];
  const state = { isDone: false };
  const working = work().finally(() => (state.isDone = true));
  let [delayMs, blockedMs] = [0, 0];
  while (!state.isDone) {
    const [sentMs, sentBusyMs] = [performance.now(), busyMs(sidecar)];
    await lines.send(1, () => ({ text: commandText("PING"), reply: /^\+PONG\r\n$/ }));
    delayMs = Math.max(delayMs, performance.now() - sentMs);
    blockedMs = Math.max(blockedMs, busyMs(sidecar) - sentBusyMs);
    await pause(1);
  }
  await working;
  const row = (name: string, ours: number, peer: typeof DELAY_AIM) =>
    ({ name: `${title}: ${name}`, unit: "ms", ours, peer }) as const;
  return [
    atMost(row("answer", performance.now() - startMs, ANSWER_AIM)),
    informative(row("processor time", busyMs(sidecar) - startBusyMs, ANSWER_AIM)),
    atMost(row("longest request", delayMs, DELAY_AIM)),
    informative(row("most processor time during a request", blockedMs, DELAY_AIM)),
  ];
}

export async function usersBench(sessions: number, checkout: string): Promise<Result[]> {
  const control = scratchDirectory();
  process.env["SESSION_MESH_CONTROL_DIR"] = control.path;
  const program = sidecarOf(checkout);
  const [sidecar] = (await startSidecars(1, WITHOUT_STORAGE, program)) as [Sidecar];
  const lines = await Lines.open(sidecar.address.port, 16, AUTH);
  const run = (flag: string, input: string, expected: string) => () =>
    new Promise<void>((resolve, reject) => {
      execFile(process.execPath, [...program, "sessions", flag], (_, out, said) =>
        out.includes(expected) ? resolve() : reject(new Error(out + said)),
      ).stdin?.end(input);
    });
  try {
    await lines.send(sessions, (at) => ({ text: loginText(at), reply: SAVED }));
    await pause(3 * SETTLE_MS);
    const parts = { sidecar, lines };
    const invented = "0123456789ABCDEF".repeat(2);
    return [
      ...(await measure("no command", parts, () => pause(2_000))),
      ...(await measure(`${sessions} users`, parts, run("--users", "", `${sessions} users are`))),
      ...(await measure("a cookie", parts, run("--stdin", invented, "never issued"))),
    ];
  } finally {
    lines.close();
    await sidecar.stop();
    delete process.env["SESSION_MESH_CONTROL_DIR"];
    control.remove();
  }
}
