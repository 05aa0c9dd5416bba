/** The error that the library throws for a wrong option or a node that cannot run. */
import { plainText } from "@session-mesh/core";
import { type ErrorId, errorMessage, ERRORS, type ErrorValues } from "./errors.js";

/**
 * What went wrong: an option is wrong, an address is taken, the storage cannot be used, the mesh was
 * closed or has stopped after an internal fault.
 */
export type MeshErrorCode = "option" | "listen" | "storage" | "closed" | "failed";

/**
 * An error of a node. Its message names the remedy. Nothing was changed, unless the message says
 * so.
 */
export class MeshError extends Error {
  override readonly name = "MeshError";
  readonly code: MeshErrorCode;
  /** @internal The id that the message ends with, such as `SM_PORT_IN_USE`. */
  declare readonly id?: string;

  constructor(code: MeshErrorCode, message: string, options?: ErrorOptions) {
    super(`[session-mesh] ${message}`, options);
    this.code = code;
  }
}

type MeshErrorId = {
  [Id in ErrorId]: (typeof ERRORS)[Id] extends { code: MeshErrorCode } ? Id : never;
}[ErrorId];

/** The MeshError with this id. */
export function meshError<Id extends MeshErrorId>(
  id: Id,
  values: ErrorValues<Id>,
  options?: ErrorOptions,
): MeshError {
  const error = new MeshError(ERRORS[id].code, errorMessage(id, values), options);
  // Not enumerable, so that logs do not repeat the id that the message already has.
  return Object.defineProperty(error, "id", { value: id });
}

/** The message for an error of another class, such as TypeError. */
export function errorText<Id extends ErrorId>(id: Id, values: ErrorValues<Id>): string {
  return plainText(`[session-mesh] ${errorMessage(id, values)}`);
}

/** Tells a client that was refused at a limit when to try again, in seconds. */
export const RETRY_AFTER: Readonly<Record<"Retry-After", string>> = { "Retry-After": "30" };
