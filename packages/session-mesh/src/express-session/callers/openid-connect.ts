/** How express-openid-connect calls its store. */
import type { OpenResponses } from "../open-responses.js";
import type { WrappedSession } from "../read-marks.js";
import type { Reads } from "../reads.js";
import { refuseResponse } from "../response-guard.js";
import { Caller, type Save } from "./caller.js";

/** It saves a {@link WrappedSession}. */
export class OpenIdCaller extends Caller {
  readonly #responses: OpenResponses;

  constructor(reads: Reads, responses: OpenResponses) {
    super(reads);
    this.#responses = responses;
  }

  override isOfVisitor({ data }: WrappedSession): boolean {
    return !("id_token" in data);
  }

  /** The library itself waits for its save, so only a failure needs the response. */
  override async guard({ data }: WrappedSession, save: Save): Promise<void> {
    try {
      await save();
    } catch (error) {
      refuseResponse(this.#responses.answeredRequestOf(data) ?? {}, error);
      throw error;
    }
  }
}
