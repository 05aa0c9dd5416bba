/** The dashboard's tiles, from a real Prometheus that scrapes three sidecars. One has a Tomcat. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePort, Program, tempFolder } from "../../kit/index.js";
import { missing } from "../../kit/processes/debian.js";
import { missingFor, TomcatFactory } from "../../kit/sites/tomcats.js";
import { ROOT } from "../../kit/sources.js";
import { type Name, TroubledCluster } from "../session-mesh/admin/troubled-cluster.js";

const whyNot = missingFor("10") ?? missing("prometheus");
if (whyNot) process.stderr.write(`The dashboard is not tested: ${whyNot}\n`);

const SOON = { timeout: 60_000, interval: 500 };
const GREY = "#808080";
const NAMES = ["a", "b", "c"] as const;

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly gridPos: { y: number };
  readonly targets: [{ expr: string }];
  readonly fieldConfig: {
    defaults: { thresholds: { steps: { color: string; value: number | null }[] } };
  };
}

const { panels, templating } = JSON.parse(
  readFileSync(join(ROOT, "docs/monitoring/dashboard.json"), "utf8"),
) as { panels: Panel[]; templating: { list: { name: string; allValue: string }[] } };
const TILES = panels.filter(({ type }) => type === "stat");
const ALL = templating.list.find(({ name }) => name === "instance")!.allValue;

/** Grafana gives a tile without data the colour of its first step. */
function colourOf({ fieldConfig }: Panel, shown = Number.NEGATIVE_INFINITY): string {
  const { steps } = fieldConfig.defaults.thresholds;
  return steps.findLast(({ value }) => value === null || shown >= value)!.color;
}

async function startSite() {
  const cluster = await TroubledCluster.start("machines");
  onTestFinished(() => cluster.stop());
  const [cwd, address] = [tempFolder(), `127.0.0.1:${await freePort()}`];
  const targets = NAMES.map((name) => new URL(cluster.admin(name)).host);
  const job = { job_name: "session-mesh", scrape_interval: "1s", static_configs: [{ targets }] };
  writeFileSync(join(cwd, "config.yml"), JSON.stringify({ scrape_configs: [job] }));
  const flags = ["--config.file=config.yml", "--storage.tsdb.path=data"];
  const prometheus = new Program("prometheus", [...flags, `--web.listen-address=${address}`], {
    cwd,
  });
  onTestFinished(async () => void (await prometheus.stop()));
  await prometheus.untilAnswers(`http://${address}/-/ready`, 200);

  const query = async (expr: string): Promise<number[]> => {
    const search = new URLSearchParams({ query: expr.replaceAll("$instance", ALL) });
    const response = await fetch(`http://${address}/api/v1/query?${search}`);
    if (!response.ok) throw new Error(await response.text());
    const { data } = (await response.json()) as { data: { result: { value: unknown[] }[] } };
    return data.result.map(({ value }) => Number(value[1]));
  };
  const colours = async (tiles = TILES): Promise<Record<string, string>> => {
    const entries = tiles.map(async (tile) => {
      const values = await query(tile.targets[0].expr);
      return [tile.title, values.map((value) => colourOf(tile, value)).join() || colourOf(tile)];
    });
    return Object.fromEntries(await Promise.all(entries));
  };
  const expectFirstRow = async (
    machines: string,
    problems: string,
    serving: string,
    down: string,
  ) => {
    await expect
      .poll(() => colours(TILES.filter(({ gridPos }) => gridPos.y === 0)), SOON)
      .toEqual({
        "Machines up": machines,
        Problems: problems,
        "Applications serving": serving,
        "Applications down": down,
      });
  };
  return { cluster, query, colours, expectFirstRow };
}

test("no tile is green without data", () => {
  expect(TILES.map((tile) => colourOf(tile))).not.toContain("green");
});

const slow = { skip: Boolean(whyNot), timeout: 300_000 };

test(
  "the first row is red while a machine, the only Tomcat or everything is dead",
  slow,
  async () => {
    const { cluster, query, colours, expectFirstRow } = await startSite();
    await expectFirstRow("green", "green", GREY, GREY);
    const factory = new TomcatFactory("10");
    onTestFinished(() => factory.close());
    const manager = { passwordFile: cluster.file("a", "redis-password"), timeoutMs: 10_000 };
    const tomcat = await factory.start(cluster.ports("a").app, { manager });
    await expectFirstRow("green", "green", "orange", "green");

    // The peers give a crashed node up after `goneAfterMs`.
    await cluster.kill("c");
    await expect.poll(() => query('session_mesh_members{state="gone"}'), SOON).toEqual([1, 1]);
    await expectFirstRow("red", "red", "orange", "green");
    await expect.poll(colours, SOON).toMatchObject({ "Nodes unreachable": "red" });
    await cluster.start("c");
    await expectFirstRow("green", "green", "orange", "green");

    await tomcat.kill();
    await expectFirstRow("green", "green", "red", "red");
    // A restarted sidecar knows nothing of the dead Tomcat.
    await cluster.start("a");
    await expect.poll(() => query("session_mesh_applications"), SOON).toEqual([]);
    await expectFirstRow("green", "green", "red", "red");

    for (const name of NAMES) await cluster.kill(name);
    await expect.poll(() => query("up"), SOON).toEqual([0, 0, 0]);
    await expectFirstRow("red", "red", "red", "red");
    expect(Object.values(await colours())).not.toContain("green");
  },
);

test(
  "a failed release is red, and an application that was undeployed everywhere is not",
  slow,
  async () => {
    const { cluster, colours, expectFirstRow } = await startSite();
    let states: Record<Name, string> = { a: "serving", b: "serving", c: "serving" };
    const report = (name: Name) =>
      cluster.redis(name, "MESH.REPORT", "1", "/shop", states[name], "60000", "", "");
    const reporting = setInterval(() => void Promise.allSettled(NAMES.map(report)), 1_000);
    onTestFinished(() => clearInterval(reporting));
    await expect
      .poll(async () => new Set(Object.values(await colours())), SOON)
      .toEqual(new Set(["green"]));

    states = { a: "serving", b: "serving", c: "failed" };
    await expectFirstRow("green", "green", "green", "red");
    states = { a: "serving", b: "draining", c: "starting" };
    await expectFirstRow("green", "green", "orange", "green");
    states = { a: "serving", b: "serving", c: "removed" };
    await expectFirstRow("green", "green", "green", "red");
    states = { a: "removed", b: "removed", c: "removed" };
    await expectFirstRow("green", "green", GREY, GREY);

    // A drained node runs, but takes no requests until its restart.
    await cluster.command("b", "drain");
    await expectFirstRow("red", "green", GREY, GREY);
    await cluster.start("b");
    await expectFirstRow("green", "green", GREY, GREY);

    // A node that an internal error has stopped still answers Prometheus.
    await cluster.inject("c", { hasBug: true });
    await expectFirstRow("red", "red", GREY, GREY);
  },
);
