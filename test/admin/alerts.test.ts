/** The alert rules and the dashboard agree with Prometheus, a real node and the manual. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { missing } from "../interop/debian.js";
import { startNode, tempFolder } from "../kit/index.js";
import { startAdmin } from "./reader.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const RULES = "docs/monitoring/alerts.yml";
const CASES = "test/admin/alerts.test.yml";
const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const { panels } = JSON.parse(read("docs/monitoring/dashboard.json")) as {
  panels: { targets: { expr: string }[] }[];
};
const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));

test("rules and dashboard use only metrics that a node exports", async () => {
  const mesh = await startNode({});
  const { origin } = await startAdmin(mesh);
  const exported = await (await fetch(`${origin}/metrics`)).text();
  const used = [read(RULES), ...queries].join().match(/session_mesh_\w+/g) ?? [];
  expect(used.length).toBeGreaterThan(queries.length);
  const isExported = (name: string): boolean =>
    exported.includes(`# TYPE ${`${name} `.replace("_bucket ", " histogram")}`);
  expect(used.filter((name) => !isExported(name))).toEqual([]);
});

test("each alert has a paragraph and a test case, and each paragraph an alert", () => {
  const alerts = [...read(RULES).matchAll(/alert: (\w+).*?MONITORING\.md#(\S+)/gs)];
  const paragraphs = [...read("docs/MONITORING.md").matchAll(/^### (.+)\n\n`(SessionMesh\w+)`/gm)];
  expect(alerts).toHaveLength(read(RULES).split("- alert:").length - 1);
  expect(alerts.map(([, name, anchor]) => [name, anchor])).toEqual(
    paragraphs.map(([, title, name]) => [name, title!.toLowerCase().replaceAll(" ", "-")]),
  );
  for (const [, name] of alerts) expect(read(CASES)).toContain(`"${name}"`);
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

  test("fires each alert on its fault, and none in normal operation", () => {
    expectSuccess("test", "rules", CASES);
  });
});
