/**
 * The nodes shown in a room. A node is added when it is first seen, and removed a few seconds after
 * it leaves.
 */
import type { EventBody, Millis } from "@session-mesh/core";
import type { StreamEvent } from "../model/fact.js";
import { PushedBytes } from "../sources/pushed-bytes.js";
import type { Action } from "../sources/source.js";
import { ShownNames } from "./shown-names.js";

/** How long a node stays visible after it has left. */
const SHOWN_MS: Millis = 8_000;

export class ShownNodes {
  readonly #emit: (told: readonly StreamEvent[]) => void;
  readonly #names = new ShownNames();
  readonly #pushed = new PushedBytes();
  /** The nodes shown, with the time of removal for those that have left. */
  readonly #shown = new Map<string, ReturnType<typeof setTimeout> | undefined>();

  constructor(emit: (told: readonly StreamEvent[]) => void) {
    this.#emit = emit;
  }

  nameOf(node: string): string {
    return this.#names.of(node);
  }

  /** Translates an action's display names to node names. */
  inAction(action: Action): Action {
    return this.#names.renamed(action, (shown) => this.#names.nodeOf(shown));
  }

  /** Takes facts in order, and passes on those about the nodes shown. */
  receive(streamEvents: Iterable<StreamEvent>): void {
    const told = [...streamEvents].flatMap((streamEvent) => this.#review(streamEvent));
    const shown = told.map((each) => this.#names.renamed(each, (node) => this.#names.of(node)));
    if (shown.length > 0) this.#emit(shown);
  }

  #review(streamEvent: StreamEvent): StreamEvent[] {
    if (streamEvent.type === "node-started") this.#enter(streamEvent.node);
    if (streamEvent.type === "node-ended") this.#leave(streamEvent.node);
    if (streamEvent.type !== "event") return [streamEvent];
    const { node, event } = streamEvent;
    // The mesh also reports tabs that are no longer shown, or not shown yet.
    if (![node, otherIn(event) ?? node].every((each) => this.#shown.has(each))) return [];
    const frame = this.#pushed.frameOf(node, event);
    return frame ? [streamEvent, frame] : [streamEvent];
  }

  #enter(node: string): void {
    clearTimeout(this.#shown.get(node));
    this.#shown.set(node, undefined);
  }

  #leave(node: string): void {
    clearTimeout(this.#shown.get(node));
    const forget = (): void => {
      this.#shown.delete(node);
      this.#emit([{ type: "node-forgotten", node: this.#names.of(node) }]);
      this.#names.forget(node);
    };
    this.#shown.set(node, setTimeout(forget, SHOWN_MS));
  }
}

/** The other node that an event is about. */
function otherIn(event: EventBody): string | undefined {
  if (event.type === "member-changed") return event.member;
  return event.type === "link-opened" || event.type === "link-closed" ? event.peer : undefined;
}
