/** Finds the configuration that `doctor` checks. */
import { readFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { settingsOfProcess } from "../node/mesh-from-env.js";
import type { MeshOptions } from "../settings/options.js";
import { decodeText } from "../settings/saved-text.js";
import { Variables } from "../settings/variables.js";
import type { DoctorTarget } from "./doctor.js";
import { usageError } from "./output.js";

/** How a program reads its configuration. */
export interface Examiner {
  /** The file that applies if none is named. */
  readonly usualFile?: string | undefined;
  /** Reads a JSON file, or without one only the variables. */
  examine(file: string | undefined): Promise<DoctorTarget>;
}

const OF_APP: Examiner = {
  examine: async (file) => ({
    options: file ? await readOptions(file) : settingsOfProcess({}).options,
  }),
};

/** Throws if nothing configures a node here, because a check of the defaults would prove nothing. */
export function findDoctorTarget(
  named: string | undefined,
  examiner: Examiner = OF_APP,
): () => Promise<DoctorTarget> {
  const variables = new Variables(process.env);
  const file = named ?? variables.written("config") ?? examiner.usualFile;
  if (!(file ?? variables.describeNode())) throw usageError("SM_CLI_CONFIG_REQUIRED", {});
  return async () =>
    file && /\.[cm]?js$/.test(file)
      ? { options: await importOptions(file) }
      : examiner.examine(file);
}

async function readOptions(file: string): Promise<MeshOptions> {
  const text = await readFile(file)
    .then(decodeText)
    .catch(({ message }: Error) => {
      throw usageError("SM_CONFIG_UNREADABLE", { reason: message });
    });
  try {
    return JSON.parse(text);
  } catch {
    // The parser's message quotes the file, which may contain the secret.
    throw usageError("SM_CLI_CONFIG_NOT_JSON", { file });
  }
}

async function importOptions(file: string): Promise<MeshOptions> {
  const { default: options } = await import(pathToFileURL(file).href).catch((error: unknown) => {
    throw usageError("SM_CLI_CONFIG_IMPORT", { file, reason: String(error) });
  });
  if (options) return options;
  throw usageError("SM_CLI_CONFIG_NO_EXPORT", { file });
}
