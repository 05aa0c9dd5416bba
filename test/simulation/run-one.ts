/** Runs one seed, or some scenarios, with a line for each thing that happens. */
import { execFileSync } from "node:child_process";
import { UsageError, type Command } from "./arguments.js";
import { bundleSimulation, type Simulation } from "./bundle.js";
import { failureText } from "./failure-text.js";
import { Recording } from "./recording.js";
import { canaryNamed } from "./run-canaries.js";

/** Prints the trace of a seed. Returns whether it passed. */
export async function replay(command: Command & { kind: "seed" }): Promise<boolean> {
  const { seed, canary: name, record } = command;
  const canary = name === undefined ? undefined : canaryNamed(name);
  const override = command.override ?? canary?.override;
  using bundle = await bundleSimulation({ canary });
  const { drawOptions, overridden, runSeed } = (await import(bundle.url)) as Simulation;
  const options = overridden(drawOptions(seed), override);
  const header = { seed, canary: name, override, build: build(), options };
  using recording = record === undefined ? undefined : new Recording(record, header);
  using lines = new Lines();
  lines.write(`seed ${seed} draws ${JSON.stringify(options)}`);
  const report = runSeed(seed, { override, log: lines.write, record: recording?.record });
  const { failure, hash, eventCount, virtualMs, convergenceMs } = report;
  const virtualS = (virtualMs / 1_000).toFixed(1);
  lines.write(`${eventCount} events in ${virtualS} s of virtual time, trace hash ${hash}`);
  if (convergenceMs !== undefined) {
    lines.write(`all nodes were equal ${(convergenceMs / 1_000).toFixed(1)} s after the heal`);
  }
  if (failure) lines.write(failureText(report, { override, canary: name }));
  return failure === undefined;
}

/** Plays the scenarios whose names contain these words. Returns whether all passed. */
export async function playScenario(command: Command & { kind: "scenario" }): Promise<boolean> {
  using bundle = await bundleSimulation();
  const { SCENARIOS, scenario, SimulationFailure } = (await import(bundle.url)) as Simulation;
  const all = Object.values(SCENARIOS).flat();
  const wanted = command.name.toLowerCase();
  const found = all.filter(({ name }) => name.toLowerCase().includes(wanted));
  if (found.length === 0 || (command.record !== undefined && found.length > 1)) {
    const names = (found.length === 0 ? all : found).map(({ name }) => `  ${name}`);
    const why =
      found.length === 0 ? "no scenario's name holds" : "--record takes one, and several hold";
    throw new UsageError(`${why} "${command.name}":\n${names.join("\n")}`);
  }
  using lines = new Lines();
  let haveAllPassed = true;
  for (const { name, play } of found) {
    lines.write(`\n${name}`);
    using recording =
      command.record === undefined
        ? undefined
        : new Recording(command.record, { scenario: name, build: build() });
    try {
      play((options) => scenario({ ...options, log: lines.write, record: recording?.record }));
    } catch (error) {
      if (!(error instanceof SimulationFailure)) throw error;
      haveAllPassed = false;
      lines.write(`FAILED   ${error.message}`);
    }
  }
  lines.write(`\n${found.length} played, ${haveAllPassed ? "all passed" : "some FAILED"}`);
  return haveAllPassed;
}

/** The commit that runs, where git knows it. */
function build(): string | undefined {
  try {
    return execFileSync("git", ["rev-parse", "--short", "HEAD"], {
      encoding: "utf8",
      stdio: "pipe",
    }).trim();
  } catch {
    return undefined;
  }
}

/** Buffers output, because a trace has tens of thousands of lines. */
class Lines implements Disposable {
  #lines: string[] = [];

  readonly write = (line: string): void => {
    this.#lines.push(line);
    if (this.#lines.length >= 1_000) this[Symbol.dispose]();
  };

  [Symbol.dispose](): void {
    if (this.#lines.length > 0) process.stdout.write(`${this.#lines.join("\n")}\n`);
    this.#lines = [];
  }
}
