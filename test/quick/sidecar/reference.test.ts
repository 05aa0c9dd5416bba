/** The sidecar's guide and reference name only keys that exist, and every metric. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createAdmin } from "session-mesh/admin";
import { describe, expect, test } from "vitest";
import { CONFIG_KEYS } from "../../../packages/sidecar/src/config/keys.js";
import { loadConfig } from "../../../packages/sidecar/src/config/load.js";
import { registerListenerMetrics } from "../../../packages/sidecar/src/protocols/listener/listener-metrics.js";
import { tempFile } from "../../kit/index.js";
import { openListener } from "../../kit/sidecars/redis-listener.js";
import { ROOT } from "../../kit/sources.js";

const guide = readFileSync(join(ROOT, "docs/guides/SIDECAR.md"), "utf8");
const reference = readFileSync(join(ROOT, "docs/reference/SIDECAR-SETTINGS.md"), "utf8");

function section(heading: string): string {
  const found = reference.split(/^## /m).find((part) => part.startsWith(`${heading}\n`));
  if (found === undefined) throw new Error(`there is no heading ${heading}`);
  return found;
}

/** The rows of a section's tables, without their headings. */
function rows(heading: string): string[] {
  const lines = section(heading).split("\n");
  const isHeading = (index: number): boolean => lines[index + 1]?.startsWith("|--") ?? false;
  return lines.filter(
    (line, index) => line.startsWith("|") && !line.startsWith("|--") && !isHeading(index),
  );
}

function spans(text: string): string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? "");
}

test("every key has a description", () => {
  const silent = CONFIG_KEYS.filter(
    ({ name, description }) => !name.startsWith("limits.") && description === "",
  );
  expect(silent).toEqual([]);
});

describe("the guide's examples", () => {
  test("the example configuration is valid", () => {
    const shown = /```json\n([\s\S]*?)```/.exec(guide)?.[1] ?? "";
    const secretFile = JSON.stringify(tempFile("a-secret-of-a-cluster\n"));
    const file = tempFile(shown.replaceAll(/"\/etc\/session-mesh\/[\w-]+"/g, secretFile));
    const { config, warnings } = loadConfig({ file, environment: {}, flags: {} });
    expect(config.redis.listen).toHaveLength(2);
    expect(warnings).toEqual([]);
  });

  test("the example variables and flags exist", () => {
    const variables = [...(guide + reference).matchAll(/SESSION_MESH_[A-Z_]+(?==)/g)].map(
      ([name]) => name,
    );
    const flags = [...guide.matchAll(/--((?:\w+\.)+\w+)/g)].map((match) => match[1]);
    expect(variables.length).toBeGreaterThan(2);
    expect(flags.length).toBeGreaterThan(0);
    expect(CONFIG_KEYS.map(({ variable }) => variable)).toEqual(expect.arrayContaining(variables));
    expect(CONFIG_KEYS.map(({ name }) => name)).toEqual(expect.arrayContaining(flags));
  });

  test("every documented bound is a configuration key", () => {
    const named = rows("Bounds").flatMap((row) => spans(row.split("|")[1] ?? ""));
    expect(named.length).toBeGreaterThan(5);
    expect(CONFIG_KEYS.map(({ name }) => name)).toEqual(expect.arrayContaining(named));
  });
});

test("every metric of the Redis port is documented, and no other", async () => {
  const listener = await openListener();
  const admin = createAdmin(listener.mesh);
  registerListenerMetrics(admin.registry, listener.server);
  const names = (await admin.registry.getMetricsAsJSON())
    .map(({ name }) => name)
    .filter((name) => name.startsWith("session_mesh_redis_"));
  await admin.close();
  await listener.close();
  const documented = rows("Metrics").flatMap((row) => spans(row.split("|")[1] ?? ""));
  expect(documented.map((name) => `session_mesh_redis_${name.replace(/\{.*/, "")}`).sort()).toEqual(
    names.sort(),
  );
});
