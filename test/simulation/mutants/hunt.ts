/** Runs the simulation on each mutant, until a seed fails or all have passed. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Report } from "@session-mesh/sim";
import { bundleSimulation } from "../bundle.js";
import { Pool } from "../pool.js";
import { TypeCheck } from "./type-check.js";
import { mutated, type Mutation, mutationsOf } from "./mutations.js";

/** A mistake in a file. */
export interface Mutant extends Mutation {
  /** From the root of the repository. */
  readonly file: string;
  readonly line: number;
}

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

const SOURCES = "packages/core/src";

/** Longer than any seed takes: a mutant that never ends is found. */
const RUN_MS_MAX = 60_000;

/** All mutants of the core, in the order of files and lines. */
export function allMutants(): Mutant[] {
  return sourceFiles().flatMap((file) => {
    const source = read(file);
    return mutationsOf(source).map((mutation) => {
      return { ...mutation, file, line: source.slice(0, mutation.start).split("\n").length };
    });
  });
}

/** So many that compile, each as likely as any other. */
export function* drawMutants(count: number, seed: number): Iterable<Mutant> {
  using types = new TypeCheck(ROOT);
  let left = count;
  // The order is random, and stable while the file is unchanged.
  const lots = allMutants().map((mutant) => {
    const { file, start, end, text } = mutant;
    const lot = createHash("sha1").update([seed, file, start, end, text].join()).digest("hex");
    return { mutant, lot };
  });
  for (const { mutant } of lots.sort((a, b) => (a.lot < b.lot ? -1 : 1))) {
    if (left === 0) return;
    if (!types.accepts(mutant.file, textsOf(mutant))) continue;
    left -= 1;
    yield mutant;
  }
}

/** What the first seed that fails says; undefined where the mutant survives them, and the scenarios. */
export async function hunt(mutant: Mutant, seeds: readonly number[]): Promise<Report | undefined> {
  const { file } = mutant;
  const { source, text } = textsOf(mutant);
  const edits = [{ file, find: source, replace: text }];
  const canary = { name: `${file}:${mutant.line}`, edits };
  using bundle = await bundleSimulation({ canary, entry: "test/simulation/mutants/entry.ts" });
  // One thread: a hunt takes long, and leaves the other cores to others.
  await using pool = new Pool(bundle, { threads: 1, runMsMax: RUN_MS_MAX });
  let failed: Report | undefined;
  const tasks = [...seeds, 0].map((seed) => ({ seed }));
  await pool.runAll(tasks, (report) => {
    if (report.failure) failed = report;
    return failed === undefined;
  });
  return failed;
}

function textsOf(mutant: Mutant): { source: string; text: string } {
  const source = read(mutant.file);
  return { source, text: mutated(source, mutant) };
}

/** The lines that the mistake changes, as they are and as they become. */
export function changeText({ file, ...mutation }: Mutant): string {
  const source = read(file);
  const from = source.lastIndexOf("\n", mutation.start) + 1;
  const to = source.indexOf("\n", mutation.end);
  const was = source.slice(from, to);
  const { start, end, text } = mutation;
  const becomes = was.slice(0, start - from) + text + was.slice(end - from);
  const lines = (sign: string, of: string): string[] =>
    of.split("\n").flatMap((line) => (line.trim() === "" ? [] : [`  ${sign} ${line}`]));
  return [...lines("-", was), ...lines("+", becomes)].join("\n");
}

function sourceFiles(): string[] {
  const paths = readdirSync(join(ROOT, SOURCES), { recursive: true, encoding: "utf8" });
  return paths
    .map((path) => `${SOURCES}/${path.replaceAll("\\", "/")}`)
    .filter((path) => path.endsWith(".ts") && !/\.(test|suite|bench)\.ts$/.test(path))
    .sort();
}

function read(file: string): string {
  return readFileSync(join(ROOT, file), "utf8");
}
