/** Ctrl-C or a lost connection must not end a deploy or a restart halfway. */

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Until `restore`, they only abort `signal`. */
export function catchInterrupts(): { readonly signal: AbortSignal; readonly restore: () => void } {
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  for (const name of SIGNALS) process.on(name, abort);
  const restore = (): void => {
    for (const name of SIGNALS) process.off(name, abort);
  };
  return { signal: controller.signal, restore };
}
