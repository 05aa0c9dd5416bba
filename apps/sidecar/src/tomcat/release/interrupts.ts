/** Ctrl-C or a lost connection must not end a deploy halfway. */

/** From now on, they only abort the signal that this returns. */
export function catchInterrupts(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => controller.abort());
  return controller.signal;
}
