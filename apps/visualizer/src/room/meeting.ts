/** A broadcast channel on which tabs with the same pass exchange WebRTC offers and answers. */
import type { Signalling } from "session-mesh/webrtc";

export interface Meeting {
  /** A tab's signalling endpoint, addressed by its name. */
  createEnd(name: string): Signalling;
  /** Says where this tab is, and asks the others where they are. */
  announce(address: string): void;
  leave(): void;
}

/** Broadcasts to all other tabs in the room. */
export interface Channel {
  say(said: Said): void;
  /** `heard` receives the messages of other tabs. `opened` is called after each connect. */
  enter(heard: (said: Said) => void, opened: () => void): void;
  leave(): void;
}

/** A signalling message. */
export type Said =
  | { readonly here: string; readonly isAnswer: boolean }
  | { readonly to: string; readonly from: string; readonly signal: string };

/** `met` is called with the address of each present or arriving tab. */
export function meetIn(channel: Channel, met: (address: string) => void): Meeting {
  const ends = new Map<string, (from: string, signal: string) => void>();
  let own: string | undefined;
  const ask = (): void => {
    if (own !== undefined) channel.say({ here: own, isAnswer: false });
  };
  channel.enter((said) => {
    if ("to" in said) return ends.get(said.to)?.(said.from, said.signal);
    if (own !== undefined && !said.isAnswer) channel.say({ here: own, isAnswer: true });
    met(said.here);
  }, ask);
  return {
    createEnd: (name) => ({
      name,
      send(to, signal) {
        channel.say({ to, from: name, signal });
        return true;
      },
      listen(received) {
        ends.set(name, received);
        return () => void ends.delete(name);
      },
    }),
    announce(address) {
      own = address;
      ask();
    },
    leave: () => channel.leave(),
  };
}
