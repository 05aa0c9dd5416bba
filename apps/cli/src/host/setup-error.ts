/** The error of `init`, `join` and `tomcat`. */
import { type ErrorId, errorMessage, type ErrorValues } from "../errors.js";

/** The machine cannot be set up as asked; the message says what to do. */
export class SetupError extends Error {
  override readonly name = "SetupError";
}

export function setupError<Id extends ErrorId>(id: Id, values: ErrorValues<Id>): SetupError {
  return new SetupError(errorMessage(id, values));
}
