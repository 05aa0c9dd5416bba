/** Closes what a test opened. */
import type { SpawnOptions } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Program, scratchDirectory, takeChildOutput } from "@session-mesh/rig";
import type { TestContext } from "vitest";

const closers: (() => unknown)[] = [];

/** Calls `close` after the running test. What was opened last is closed first. */
export function whenOver(close: () => unknown): void {
  closers.push(close);
}

/** Returns `opened`, and closes it after the running test. */
export function closedLater<T extends { close(): unknown }>(opened: T): T {
  whenOver(() => opened.close());
  return opened;
}

/** Returns `started`, and stops it after the running test. */
export function stoppedLater<T extends { stop(): unknown }>(started: T): T {
  whenOver(() => started.stop());
  return started;
}

/** Creates a folder that is removed after the running test. */
export function tempFolder(): string {
  const { path, remove } = scratchDirectory();
  whenOver(remove);
  return path;
}

/** Writes a file that is removed after the running test, and returns its path. */
export function tempFile(content: string | Uint8Array, path = join(tempFolder(), "file")): string {
  writeFileSync(path, content);
  whenOver(() => rmSync(path));
  return path;
}

/** Runs Node with these arguments, until the running test is over. */
export function runNode(args: readonly string[], options?: SpawnOptions): Program {
  return stoppedLater(new Program(process.execPath, args, options));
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
