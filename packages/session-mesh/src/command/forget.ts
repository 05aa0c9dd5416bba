/** `session-mesh forget`: ends the problem of a node that will not return. */
import { ask, type Target } from "./node-client.js";
import { EXIT, type Outcome } from "./output.js";

/** The node that is asked tells the others. */
export async function forget(target: Target, name: string): Promise<Outcome> {
  const path = `/forget?${new URLSearchParams({ name })}`;
  const json = await ask<object>(target, path, { method: "POST" });
  const line = `Forgot ${name}. Remove it from \`seeds\` too. If it returns, it joins as usual.`;
  return { code: EXIT.ok, json, lines: [line] };
}
