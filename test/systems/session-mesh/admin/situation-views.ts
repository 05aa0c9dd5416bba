/** Checks that every view of an operator names the same problem and the same node. */
import type { Browser as Chromium } from "playwright-core";
import type { Problem } from "session-mesh";
import { expect, vi } from "vitest";
import { missing } from "../../../kit/processes/debian.js";
import { whenOver } from "../../../kit/index.js";
import { alertOf, alertsFiredBy } from "./alert-rules.js";
import type { Name, TroubledCluster } from "./troubled-cluster.js";

export interface Situation {
  readonly name: string;
  readonly id: Problem["id"];
  /** The node at fault. */
  readonly node: string;
  /** The node that has the problem in its own list. @default "a" */
  readonly seenOn?: Name;
  /** A lesser problem that comes with it. */
  readonly also?: Problem["id"];
  readonly begin: () => Promise<unknown>;
  /** Undefined where only time ends it. */
  readonly end: (() => Promise<unknown>) | undefined;
  /** The id of its log line. */
  readonly logged: string;
  /** What the log says after its last alarm, when it is over. */
  readonly over?: RegExp;
  /** What `status` prints. */
  readonly status: RegExp;
}

export const SOON = { timeout: 40_000, interval: 200 };

export async function json<Body>(url: string): Promise<Body> {
  return (await (await fetch(url)).json()) as Body;
}

/** The problems in a node's own list. */
export async function problemsOf(cluster: TroubledCluster, name: Name): Promise<Problem[]> {
  return (await json<{ problems?: Problem[] }>(`${cluster.admin(name)}/readyz`)).problems ?? [];
}

export async function untilHealthy(cluster: TroubledCluster): Promise<void> {
  await vi.waitFor(async () => {
    const report = await json<{ problems: []; members: { report?: object }[] }>(
      `${cluster.admin("a")}/cluster`,
    );
    expect(report.problems).toEqual([]);
    expect(report.members.filter((member) => member.report)).toHaveLength(3);
  }, SOON);
}

/** `chromium` is undefined where its helper has said that the page is left out. */
export async function expectOnPage(
  cluster: TroubledCluster,
  chromium: Chromium | undefined,
  text: string,
): Promise<void> {
  const page = await chromium?.newPage({ viewport: { width: 1_440, height: 900 } });
  if (!page) return;
  whenOver(() => page.close());
  await page.goto(`${cluster.admin("a")}/visualizer/#live`);
  await expect.poll(() => page.locator("body").innerText(), SOON).toContain(text);
  await page.close();
}

/** Begins a situation, looks at it from `a`, and ends it. */
export async function expectInAllViews(
  cluster: TroubledCluster,
  chromium: Chromium | undefined,
  situation: Situation,
): Promise<void> {
  const { id, node, also, seenOn = "a" } = situation;
  const before = { program: cluster.program(seenOn), length: cluster.log(seenOn).length };
  const log = (): string =>
    cluster.log(seenOn).slice(cluster.program(seenOn) === before.program ? before.length : 0);
  await situation.begin();

  // A problem can have several lines.
  const own = async () =>
    (await problemsOf(cluster, seenOn)).filter((each, i, all) => each.id !== all[i - 1]?.id);
  const expected = [{ id, node, sinceMs: expect.any(Number) }, ...(also ? [{ id: also }] : [])];
  await expect.poll(own, SOON).toMatchObject(expected);
  await expect.poll(log, SOON).toContain(situation.logged);

  const { remedy } = (await own())[0]!;
  await vi.waitFor(async () => {
    const { code, output } = await cluster.command("a", "status");
    expect(code, output).toBe(1);
    expect(output.split("\n")[0]).toContain(remedy);
    expect(output).toMatch(situation.status);
  }, SOON);

  const doctor = await cluster.command("a", "doctor", "--config", cluster.configFile("a"));
  expect(doctor).toEqual({ code: 1, output: expect.stringContaining(remedy) });

  const metrics = await (await fetch(`${cluster.admin(seenOn)}/metrics`)).text();
  const raised = metrics.match(/^session_mesh_problems\S+(?= [1-9])/gm);
  expect(raised).toEqual(expected.map((each) => `session_mesh_problems{id="${each.id}"}`));
  if (!missing("prometheus")) {
    expect(alertsFiredBy({ 'up{job="session-mesh"}': 1, [raised![0]]: 1 })).toEqual([alertOf(id)]);
  }
  await expectOnPage(cluster, chromium, remedy.replaceAll("`", ""));

  if (!situation.end) return;
  await situation.end();
  await untilHealthy(cluster);
  const sinceLastAlarm = (): string => log().slice(log().lastIndexOf(situation.logged));
  if (situation.over) await expect.poll(sinceLastAlarm, SOON).toMatch(situation.over);
}
