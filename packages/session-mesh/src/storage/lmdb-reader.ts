/** Reads a whole store in another process, because a damaged store can crash its reader. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { meshError } from "../messages/mesh-error.js";
import { requireWith } from "./find-package.js";
import { READER_STARTED, readerProgram, type StorePath } from "./lmdb-writer.js";

/** These come from an administrator or a lack of memory, never from a damaged file. */
const OUTSIDE_SIGNALS = new Set(["SIGKILL", "SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT"]);

const OUTPUT_LENGTH_MAX = 8_192;

/** False if the store is damaged. Rejects if the reader could not find that out. */
export async function canBeRead(path: StorePath, place: string): Promise<boolean> {
  const program = readerProgram(requireWith("lmdb").resolve("lmdb"), path);
  let output = "";
  let hasStarted = false;
  let problem: string;
  try {
    const reader = spawn(process.execPath, ["-e", program], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    // A process that could not be created may have no streams.
    reader.stderr?.on("data", (chunk) => {
      output += chunk;
      hasStarted ||= output.includes(READER_STARTED);
      output = output.slice(-OUTPUT_LENGTH_MAX);
    });
    const [code, signal] = await once(reader, "close");
    if (hasStarted && !OUTSIDE_SIGNALS.has(signal)) return code === 0;
    problem = /^\w*Error\b.*/m.exec(output)?.[0] ?? signal ?? `exit code ${code}`;
  } catch (error) {
    problem = (error as Error).message;
  }
  const outcome = hasStarted ? "was ended" : "did not start";
  const reason = `the process that checks it ${outcome}: ${problem}`;
  throw meshError("SM_STORAGE_UNAVAILABLE", { place, reason });
}
