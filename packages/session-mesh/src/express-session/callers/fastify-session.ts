/** How `@fastify/session` calls its store. */
import { generationOf, METADATA } from "../generations.js";
import { Caller } from "./caller.js";

export function isOfFastify(data: object): boolean {
  return "sessionId" in data && !Object.hasOwn(data, "sessionId");
}

/** Only this library calls the store's `compareAndSet`. */
export class FastifyCaller extends Caller {
  override readonly savesOnlySessions: boolean = true;
  override readonly bookkeeping: ReadonlySet<string> = new Set([METADATA]);

  /** Each later generation reuses the id of the first. */
  override hasGenerated(sid: string, data: object): boolean {
    return generationOf(data, sid) === sid;
  }
}
