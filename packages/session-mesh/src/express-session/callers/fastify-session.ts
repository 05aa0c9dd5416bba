/** How `@fastify/session` calls its store. */
import { hasGeneration } from "../generations.js";
import { Caller } from "./caller.js";

export function isOfFastify(data: object): boolean {
  return "sessionId" in data && !Object.hasOwn(data, "sessionId");
}

/** Only this library calls the store's `compareAndSet`. */
export class FastifyCaller extends Caller {
  override readonly savesOnlySessions: boolean = true;

  /** With generations, it reuses ids. */
  override hasGenerated(data: object): boolean {
    return !hasGeneration(data);
  }
}
