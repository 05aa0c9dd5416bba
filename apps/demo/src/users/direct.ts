/**
 * Requests to one process directly, past the balancer; not counted as a user's.
 */
import { send } from "@session-mesh/rig";
import type { Shown } from "./shown.js";

/** Reads a session at `origin` without changing it. Rejects on failure. */
export async function peek(origin: string, cookie: string): Promise<Shown> {
  const url = `${origin}/peek`;
  const { status, text } = await send(url, { cookie });
  if (status !== 200) throw new Error(`${url} answered ${status}`);
  return JSON.parse(text) as Shown;
}
