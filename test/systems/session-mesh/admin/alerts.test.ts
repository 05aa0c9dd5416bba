/** The alert rules and the dashboard agree with Prometheus, a real node and the manual. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { PROBLEM_IDS } from "../../../../packages/session-mesh/src/messages/finding.js";
import { registerApplicationMetrics } from "../../../../packages/sidecar/src/tomcat/application-metrics.js";
import { Applications } from "../../../../packages/sidecar/src/tomcat/applications.js";
import { missing } from "../../../kit/processes/debian.js";
import { startNode, tempFolder } from "../../../kit/index.js";
import { alertOf, alertsFiredBy, NAMED_ALERTS, RULES } from "./alert-rules.js";
import { startAdmin } from "../../../kit/nodes/admin-reader.js";

const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const { panels } = JSON.parse(read("docs/monitoring/dashboard.json")) as {
  panels: { targets: { expr: string }[] }[];
};
const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));

test("rules and dashboard use only metrics that a node exports", async () => {
  const mesh = await startNode({});
  const { admin, origin } = await startAdmin(mesh);
  registerApplicationMetrics(admin.registry, new Applications());
  const exported = await (await fetch(`${origin}/metrics`)).text();
  const used = [read(RULES), ...queries].join().match(/session_mesh_\w+/g) ?? [];
  expect(used.length).toBeGreaterThan(queries.length);
  const isExported = (name: string): boolean =>
    exported.includes(`# TYPE ${`${name} `.replace("_bucket ", " histogram")}`);
  expect(used.filter((name) => !isExported(name))).toEqual([]);
});

test("each problem and each alert has a paragraph, and each paragraph names its alert", () => {
  const paragraphs = [
    ...read("docs/guides/MONITORING.md").matchAll(/^### (.+)\n\n`(SessionMesh\w+)`/gm),
  ];
  const documented = paragraphs.map(([, title, name]) => [
    title!.toLowerCase().replaceAll(" ", "-"),
    name,
  ]);
  const expected = {
    ...Object.fromEntries(PROBLEM_IDS.map((id) => [id, alertOf(id)])),
    ...NAMED_ALERTS,
  };
  expect(Object.fromEntries(documented)).toEqual(expected);
});

const skipped = missing("prometheus");

describe.skipIf(skipped)(`promtool${skipped}`, { timeout: 60_000 }, () => {
  function expectSuccess(...args: string[]): void {
    const { status, stdout, stderr } = spawnSync("promtool", args, { cwd: ROOT, encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
  }

  test("accepts the rules and the dashboard's queries", () => {
    const folder = tempFolder();
    const rules = queries.map((query, index) => ({
      record: `panel_${index}`,
      expr: query.replaceAll("$__rate_interval", "1m"),
    }));
    const file = join(folder, "dashboard.yml");
    writeFileSync(file, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
    expectSuccess("check", "rules", RULES, file);
  });

  test("accepts the metrics of a node", async () => {
    const { origin } = await startAdmin(await startNode({}));
    const input = await (await fetch(`${origin}/metrics`)).text();
    const { status, stderr } = spawnSync("promtool", ["check", "metrics"], {
      input,
      encoding: "utf8",
    });
    expect(status, stderr).toBe(0);
  });

  const up = 'up{job="session-mesh"}';
  const healthy = { [up]: 1, session_mesh_alive: 1, 'session_mesh_problems{id="clock-off"}': 0 };

  test.each(PROBLEM_IDS)("fires exactly one alert for the problem %s", (id) => {
    const series = { ...healthy, [`session_mesh_problems{id="${id}"}`]: 1 };
    expect(alertsFiredBy(series)).toEqual([alertOf(id)]);
  });

  test("fires when a node finds copies that differ, and not for an old finding", () => {
    const found = (values: string) => ({ ...healthy, session_mesh_copies_differing_total: values });
    expect(alertsFiredBy(found("0+0x20 1+0x10"))).toEqual(["SessionMeshCopiesDiffer"]);
    expect(alertsFiredBy(found("3+0x31"))).toEqual([]);
  });

  test("fires when nodes do not answer, vanish or are too old, and not when all is well", () => {
    expect(alertsFiredBy(healthy)).toEqual([]);
    expect(alertsFiredBy({ [up]: 0 })).toEqual([
      "SessionMeshNoNodeScraped",
      "SessionMeshNodeNotScraped",
    ]);
    expect(alertsFiredBy({ other: 1 })).toEqual(["SessionMeshTargetsVanished"]);
  });
});
