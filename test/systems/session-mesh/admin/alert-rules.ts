/** Evaluates the shipped alert rules with Prometheus' own tool. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tempFolder } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";

export const RULES = "docs/monitoring/alerts.yml";

/** The alerts that have a paragraph of their own, by its anchor. */
export const NAMED_ALERTS: Record<string, string> = Object.fromEntries(
  readFileSync(join(ROOT, RULES), "utf8")
    .split("- alert: ")
    .flatMap((rule) => [...rule.matchAll(/^(\w+).*MONITORING\.md#([\w-]+)/gs)])
    .map(([, name, anchor]) => [anchor, name]),
);

export const alertOf = (id: string): string => NAMED_ALERTS[id] ?? "SessionMeshProblem";

/**
 * The names of the alerts that fire when these series have kept their values for 31 minutes. A text
 * gives the values in promtool's notation.
 */
export function alertsFiredBy(series: Record<string, number | string>): string[] {
  const input_series = Object.entries(series).map(([name, value]) => ({
    series: name,
    values: typeof value === "string" ? value : `${value}+0x31`,
  }));
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})';
  // promtool prints the result of a query only where it differs from the expected one.
  const promql_expr_test = [
    { expr, eval_time: "31m", exp_samples: [{ labels: "none", value: 1 }] },
  ];
  const file = join(tempFolder(), "case.yml");
  const tests = [{ interval: "1m", input_series, promql_expr_test }];
  writeFileSync(file, JSON.stringify({ rule_files: [join(ROOT, RULES)], tests }));
  const { stdout, stderr } = spawnSync("promtool", ["test", "rules", file], { encoding: "utf8" });
  const [, got] = (stdout + stderr).split("got:");
  if (got === undefined) throw new Error(stdout + stderr);
  return [...got.matchAll(/alertname="(\w+)"/g)].map(([, name]) => name!).sort();
}
