/** How express-session calls its store. */
import type { Session } from "express-session";
import { Caller } from "./caller.js";

/** Whether express-session made this object for `sid`; there may be two copies of express-session. */
export function isOfExpressSession(data: object, sid: string): boolean {
  const { id, req, save } = data as Partial<Session> & { req?: unknown };
  return typeof save === "function" && typeof req === "object" && id === sid;
}

/** Only this library calls the store's `generate`, `regenerate` and `createSession`. */
export class ExpressSessionCaller extends Caller {
  override readonly savesOnlySessions: boolean = true;
  override readonly generatesUnread: boolean = true;
}
