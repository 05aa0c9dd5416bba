/** The command's error messages, with a file for each area. `npm run manual` lists them in the manual. */
import { ConfigError, SERVER_ERRORS } from "@session-mesh/sidecar";
import { messageOf, type MessageValues } from "session-mesh/internal";
import { LIVE_ERRORS } from "./errors/live.js";
import { MACHINE_ERRORS } from "./errors/machine.js";
import { RELEASE_ERRORS } from "./errors/release.js";
import { SITE_ERRORS } from "./errors/site.js";
import { TOMCAT_ERRORS } from "./errors/tomcat.js";
import { TRANSFER_ERRORS } from "./errors/transfer.js";

type Catalog = typeof SERVER_ERRORS &
  typeof LIVE_ERRORS &
  typeof MACHINE_ERRORS &
  typeof RELEASE_ERRORS &
  typeof SITE_ERRORS &
  typeof TOMCAT_ERRORS &
  typeof TRANSFER_ERRORS;

/** Every error of the binary: the command's, the server's and the library's. */
export const ERRORS: Catalog = {
  ...SERVER_ERRORS,
  ...LIVE_ERRORS,
  ...MACHINE_ERRORS,
  ...RELEASE_ERRORS,
  ...SITE_ERRORS,
  ...TOMCAT_ERRORS,
  ...TRANSFER_ERRORS,
};

/** The id that ends an error message. */
export type ErrorId = keyof typeof ERRORS;

/** The values that an error's message needs. */
export type ErrorValues<Id extends ErrorId> = MessageValues<(typeof ERRORS)[Id]>;

/** Builds the message of an error. The caller chooses the error's class. */
export function errorMessage<Id extends ErrorId>(id: Id, values: ErrorValues<Id>): string {
  return messageOf(id, ERRORS[id], values);
}

/** Wrong input, which ends the command with exit code 78. */
export function configError<Id extends ErrorId>(id: Id, values: ErrorValues<Id>): ConfigError {
  return new ConfigError([errorMessage(id, values)]);
}
