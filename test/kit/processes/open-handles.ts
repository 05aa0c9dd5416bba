/** Finds what a piece of code leaves open: listening servers, sockets and timers. */
import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";

const HANDLES = new Set(["TCPSERVERWRAP", "TCPWRAP", "PIPESERVERWRAP", "PIPEWRAP", "Timeout"]);

/** A closed handle is released within a few turns of the event loop. */
const CLOSING_TURNS = 10;

/** Runs `work`, and returns the kinds of the handles that it opened, and of those that are still open. */
export async function handlesOf(
  work: () => Promise<unknown>,
): Promise<{ opened: string[]; open: string[] }> {
  const opened: string[] = [];
  const open = new Map<number, string>();
  const inWork = new AsyncLocalStorage<true>();
  const hook = createHook({
    init(id, kind) {
      if (!HANDLES.has(kind) || !inWork.getStore()) return;
      opened.push(kind);
      open.set(id, kind);
    },
    destroy: (id) => void open.delete(id),
  }).enable();
  try {
    await inWork.run(true, work);
    for (let turn = 0; turn < CLOSING_TURNS; turn++) await nextTurn();
  } finally {
    hook.disable();
    inWork.disable();
  }
  return { opened, open: [...open.values()] };
}
