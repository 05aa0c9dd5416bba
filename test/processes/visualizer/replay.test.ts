/** A run that the simulator recorded, as the visualizer shows it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { History } from "../../../apps/visualizer/src/model/history.js";
import { readRecording, RecordingError } from "../../../apps/visualizer/src/sources/recording.js";
import { replay } from "../../../apps/visualizer/src/sources/replay.js";
import { suiteRunIn } from "../../../apps/visualizer/src/sources/suite-address.js";
import { sharedFolder } from "../../kit/runner/shared-setup.js";
import { bundleSimulation, type Simulation } from "../../simulation/bundle.js";
import { failureText } from "../../simulation/failure-text.js";
import { Recording } from "../../simulation/recording.js";
import { canaryNamed } from "../../simulation/run-canaries.js";

const folder = sharedFolder();
const file = join(folder, "run.jsonl");
/** With this defect, a write may have an earlier clock than what its author saw (M2). */
const canary = canaryNamed("low-clock");
let report: ReturnType<Simulation["runSeed"]>;

beforeAll(async () => {
  using bundle = await bundleSimulation({ canary });
  const { runSeed } = (await import(bundle.url)) as Simulation;
  for (let seed = 1; seed <= 60; seed++) {
    using recording = new Recording(file, { seed, canary: canary.name, build: undefined });
    report = runSeed(seed, { record: recording.record });
    if (report.failure) return;
  }
  throw new Error("the canary got away");
}, 300_000);

const blob = (text: string): Blob => new Blob([text]);
const header = (fields: object): string => JSON.stringify({ recording: "session-mesh", ...fields });

describe("a recorded failure of a planted defect", () => {
  test("begins before the violation and ends on it", async () => {
    const source = replay(await readRecording(blob(readFileSync(file, "utf8"))));
    const history = new History({ factsMax: Infinity });
    const atMs = report.failure?.atMs ?? Number.NaN;
    source.start((batch) => {
      history.receive(batch);
      history.seek(batch.showFromMs ?? 0);
    });
    expect(history.nowMs).toBeLessThan(atMs);
    expect(history.viewModel().violation).toBeUndefined();
    expect(history.jump("violation")).toBe(true);
    expect(history.nowMs).toBe(atMs);
    const { violation, marks } = history.viewModel();
    expect(violation).toEqual(report.failure);
    expect(marks.at(-1)).toMatchObject({ kind: "violation", atMs });
    // The seed alone does not show a defect that was built in.
    expect(source.address(0)).toBeUndefined();
  });

  test("can be continued interactively only in a page built with the same defect", async () => {
    const runIn = async (pageBuild: string): Promise<unknown> =>
      (await readRecording(blob(readFileSync(file, "utf8")), pageBuild)).run;
    expect(await runIn("3fa9c1e")).toBeUndefined();
    expect(await runIn(`3fa9c1e-${canary.name}`)).toMatchObject({ seed: report.seed });
  });

  test("is reported with instructions for viewing it", () => {
    const own = failureText(report, {});
    const address = /npm run visualizer, then open \/(\?\S+)/.exec(own)?.[1];
    expect(suiteRunIn(address ?? "")).toMatchObject({ seed: report.seed });
    const override = { nodes: 3, users: { name: "it's" } };
    const other = /open \/(\?\S+)/.exec(failureText(report, { override }))?.[1];
    expect(suiteRunIn(other ?? "")).toMatchObject({ seed: report.seed, override });
    expect(failureText(report, { canary: canary.name })).toContain("--record FILE");
  });
});

describe("a recording", () => {
  test("is refused with a hint where to open it when its version is higher", async () => {
    const reading = readRecording(blob(`${header({ version: 2, build: "3fa9c1e" })}\n{}\n`));
    await expect(reading).rejects.toThrow(/version 2.*up to 1.*3fa9c1e/);
  });

  test("is refused when it has another format", async () => {
    for (const text of ["", "hello", '{"a":1}\n', `${header({ version: 1 })}\nnonsense\n`]) {
      await expect(readRecording(blob(text))).rejects.toThrow(RecordingError);
    }
  });

  test("may contain unknown entries and end in the middle of a line", async () => {
    const lines = [
      header({ version: 1, seed: 7 }),
      '{"atMs":1,"type":"eclipse"}',
      '{"atMs":2,"type":"note","node":"-","text":"halves ½"}',
      '{"atMs":3,"ty',
    ];
    const recording = await readRecording(blob(lines.join("\n")));
    expect(recording.facts).toEqual([{ atMs: 2, type: "note", node: "-", text: "halves ½" }]);
    expect(replay(recording).address(2.5)).toBe("?suite=7&at=2");
  });
});
