/** The documents say what the code does: limits, options, metrics, events, log lines. */
import { readFileSync } from "node:fs";
import { createMesh, DEFAULT_LIMITS } from "session-mesh";
import { meshSession } from "session-mesh/express";
import { describe, expect, test } from "vitest";
import { LOG_LINES } from "../../../packages/session-mesh/src/messages/log-lines.js";
import { registerApplicationMetrics } from "../../../packages/sidecar/src/tomcat/application-metrics.js";
import { Applications } from "../../../packages/sidecar/src/tomcat/applications.js";
import { startNode } from "../../kit/index.js";
import { sectionOf } from "../../kit/manual.js";
import { startAdmin, ask } from "../../kit/nodes/admin-reader.js";
import { sources } from "../../kit/sources.js";

const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

const monitoring = (heading: string): string =>
  sectionOf("docs/reference/METRICS-AND-LOGS.md", heading);

/** The cells of a section's tables, without their headings. */
function rows(text: string): string[][] {
  return text
    .split("\n")
    .filter((line) => line.startsWith("|") && !line.startsWith("|--"))
    .slice(1)
    .map((line) =>
      line
        .slice(1, -1)
        .split(/(?<!\\)\|/)
        .map((cell) => cell.trim()),
    );
}

const spans = (text: string): string[] =>
  [...text.matchAll(/`([^`]+)`/g)].map((match) => match[1]!);

describe("limits", () => {
  test("every limit named in the documentation exists", () => {
    const named = sources(".md")
      .filter(({ path }) => path.startsWith("docs/"))
      .flatMap(
        ({ text }) => text.match(/(?<=`|limits\.)[a-z]\w*(Bytes|Entries|Ms)Max(?=`)/g) ?? [],
      );
    expect(named.length).toBeGreaterThan(10);
    const ofOthers = ["streamBytesMax", "clientsBytesMax"];
    expect(named.filter((name) => !(name in DEFAULT_LIMITS || ofOthers.includes(name)))).toEqual(
      [],
    );
  });
});

describe("options", () => {
  const wrong: never = { nonsense: 1 } as never;
  const optionsOf = async (call: () => unknown): Promise<string[]> => {
    const error: unknown = await new Promise((resolve) => resolve(call())).catch(
      (thrown: unknown) => thrown,
    );
    return /Valid options: ([^.]+)\./.exec((error as Error).message)?.[1]?.split(", ") ?? [];
  };

  test.each([
    ["createMesh", () => createMesh(wrong)],
    ["meshSession", () => meshSession({ sessions: {} } as never, wrong)],
  ])("the table of %s lists exactly its options", async (name, call) => {
    const expected = await optionsOf(call);
    expect(expected.length).toBeGreaterThan(8);
    const table = rows(sectionOf("docs/reference/API.md", `Options of \`${name}\``));
    const documented = table.flatMap(([names = ""]) => spans(names));
    const isPart = (option: string): boolean => option.includes(".");
    expect(documented.filter((option) => !isPart(option)).sort()).toEqual(expected.sort());
  });
});

describe("metrics and events", () => {
  test("the documentation lists exactly the metrics of a node", async () => {
    const mesh = await startNode();
    const { admin, origin } = await startAdmin(mesh);
    registerApplicationMetrics(admin.registry, new Applications());
    const { text } = await ask(`${origin}/metrics`);
    const shown = [...text.matchAll(/^# TYPE session_mesh_(\S+)/gm)].map((match) => match[1]!);
    const table = monitoring("Metrics");
    const explained = rows(table).flatMap(([cell = ""]) => spans(cell).map(nameOf));
    const anywhere = spans(table).map(nameOf);
    expect(shown.filter((name) => !anywhere.includes(name))).toEqual([]);
    expect(explained.filter((name) => !shown.includes(name))).toEqual([]);
  });

  test("the documentation lists exactly the events of a node", () => {
    const types = [...read("packages/core/src/events.ts").matchAll(/readonly type: "([\w-]+)"/g)];
    const expected = types.map((match) => match[1]!).sort();
    expect(expected.length).toBeGreaterThan(20);
    const table = rows(monitoring("Metrics"));
    expect(table.flatMap(([, cell = ""]) => spans(cell)).sort()).toEqual(expected);
  });
});

describe("log lines", () => {
  const text = sectionOf("docs/guides/MONITORING.md", "Problems").replace(/```[\s\S]*?```/g, "");

  test("the remedies name every code of a refusal", () => {
    const union = /export type RefusalCode =([^;]+);/.exec(read("packages/core/src/events.ts"));
    const codes = [...(union?.[1] ?? "").matchAll(/"([\w-]+)"/g)].map((match) => match[1]!);
    expect(codes.length).toBeGreaterThan(4);
    const lines = spans(text);
    expect(codes.filter((code) => !lines.includes(code))).toEqual([]);
  });

  test("the problems explain only log lines that exist, each once", () => {
    const explained = spans(text).filter((span) => span.startsWith("SM_"));
    const existing = Object.keys(LOG_LINES).filter((id) => explained.includes(id));
    expect(explained.sort()).toEqual(existing.sort());
  });

  test("every text is written somewhere", () => {
    const code = sources(".ts").filter(
      ({ path }) => /^(packages|apps)\/[\w-]+\/src\//.test(path) && !path.endsWith("log-lines.ts"),
    );
    const unused = Object.keys(LOG_LINES).filter(
      (id) => !code.some(({ text }) => text.includes(`"${id}"`)),
    );
    expect(unused).toEqual([]);
  });
});

/** `misses_total{outcome}` is the metric `misses_total`. */
function nameOf(span: string): string {
  return span.replace(/\{.*\}$/, "");
}
