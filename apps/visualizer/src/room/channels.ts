/**
 * Signalling for rooms. Tabs of one browser use a same-origin channel. Other browsers use the relay
 * of an admin server that has `rooms` set.
 */
import type { Millis } from "@session-mesh/core";
import type { Channel, Said } from "./meeting.js";

/** The delay before reconnecting to the relay. */
const RETRY_MS: Millis = 2_000;

/** Messages queued while disconnected. Older ones are dropped. */
const WAITING_MAX = 64;

/** For tabs of one browser. */
export function channelOfTabs(place: string): Channel {
  const channel = new BroadcastChannel(`session-mesh room ${place}`);
  return {
    say: (said) => channel.postMessage(said),
    enter(heard) {
      channel.onmessage = ({ data }) => heard(data as Said);
    },
    leave: () => channel.close(),
  };
}

/** Open to any browser that reaches the admin server at this address. */
export function channelAtNode(admin: string, place: string): Channel {
  const url = new URL(`rooms/${place}`, admin);
  url.protocol = url.protocol === "https:" ? "wss:" : "ws:";
  let socket: WebSocket | undefined;
  let waiting: string[] = [];
  let retry: ReturnType<typeof setTimeout> | undefined;
  const enter: Channel["enter"] = (heard, opened) => {
    const entered = new WebSocket(url);
    socket = entered;
    entered.onopen = () => {
      for (const text of waiting) entered.send(text);
      waiting = [];
      opened();
    };
    entered.onmessage = ({ data }) => {
      const said = parseSaid(data);
      if (said) heard(said);
    };
    entered.onclose = () => {
      retry = setTimeout(() => enter(heard, opened), RETRY_MS);
    };
  };
  return {
    say(said) {
      const text = JSON.stringify(said);
      if (socket?.readyState === 1) socket.send(text);
      else waiting = [...waiting.slice(1 - WAITING_MAX), text];
    },
    enter,
    leave() {
      clearTimeout(retry);
      if (!socket) return;
      socket.onclose = null;
      socket.close();
    },
  };
}

/** Input from the relay and its other clients is untrusted. */
function parseSaid(data: unknown): Said | undefined {
  if (typeof data !== "string") return undefined;
  try {
    const said = JSON.parse(data) as Partial<Record<"here" | "isAnswer" | "to", unknown>> | null;
    const { here, isAnswer } = said ?? {};
    if (typeof here === "string") return { here, isAnswer: isAnswer === true };
    const { to, from, signal } = (said ?? {}) as Partial<Record<string, unknown>>;
    const areTexts = [to, from, signal].every((each) => typeof each === "string");
    return areTexts ? ({ to, from, signal } as Said) : undefined;
  } catch {
    return undefined;
  }
}
