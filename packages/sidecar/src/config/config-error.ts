/** The error for an invalid configuration: one line for each problem. */
import { type ErrorId, errorMessage, type ErrorValues } from "../errors.js";

/** The configuration is wrong; nothing was opened. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";

  constructor(readonly problems: readonly string[]) {
    super(problems.join("\n"));
  }
}

/** A ConfigError with one problem. */
export function configError<Id extends ErrorId>(id: Id, values: ErrorValues<Id>): ConfigError {
  return new ConfigError([errorMessage(id, values)]);
}
