/** Signalling inside one process: every end hears what is sent to its name. */
import type { Signalling } from "session-mesh/webrtc";

/** One end and its listener. */
export interface SwitchboardEnd extends Signalling {
  /** The names of all ends that listen. */
  readonly listening: readonly string[];
}

/** Ends that can signal to one another. */
export interface Switchboard {
  createEnd(): SwitchboardEnd;
}

/** Creates one without ends. */
export function createSwitchboard(): Switchboard {
  const ends = new Map<string, (from: string, signal: string) => void>();
  let count = 0;
  return {
    createEnd() {
      const name = `end ${(count += 1)}`;
      return {
        name,
        get listening() {
          return [...ends.keys()];
        },
        send(to, signal) {
          setImmediate(() => ends.get(to)?.(name, signal));
          return ends.has(to);
        },
        listen(received) {
          ends.set(name, received);
          return () => void ends.delete(name);
        },
      };
    },
  };
}
