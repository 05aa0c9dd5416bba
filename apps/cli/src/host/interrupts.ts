/** Ctrl-C or a lost connection must not end a deploy or a restart halfway. */

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Until `release`, they only abort `signal`. */
export function catchInterrupts(): { readonly signal: AbortSignal; readonly release: () => void } {
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  for (const name of SIGNALS) process.on(name, abort);
  const release = (): void => {
    for (const name of SIGNALS) process.off(name, abort);
  };
  return { signal: controller.signal, release };
}
