/** Closes what a test opened. */
import type { SpawnOptions } from "node:child_process";
import { Program, scratchDirectory, takeChildOutput } from "@session-mesh/rig";
import type { TestContext } from "vitest";

const closers: (() => unknown)[] = [];

/** Calls `close` after the running test. What was opened last is closed first. */
export function whenOver(close: () => unknown): void {
  closers.push(close);
}

/** Creates a folder that is removed after the running test. */
export function tempFolder(): string {
  const { path, remove } = scratchDirectory();
  whenOver(remove);
  return path;
}

/** Runs Node with these arguments, until the running test is over. */
export function runNode(args: readonly string[], options?: SpawnOptions): Program {
  const program = new Program(process.execPath, args, options);
  whenOver(() => program.stop());
  return program;
}

export async function closeAll({ task }: TestContext): Promise<void> {
  const output = takeChildOutput();
  if (task.result?.state === "fail") process.stderr.write(output);
  const errors: unknown[] = [];
  for (const close of closers.splice(0).reverse()) {
    try {
      await close();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
}
