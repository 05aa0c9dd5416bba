/** Harmful events of the recent past. They count as a standing problem while they recur. */
import type { EventBody, Millis, Refusal } from "@session-mesh/core";

/** A symptom is over when it has not recurred for this long. */
const QUIET_MS: Millis = 60_000;

/** A refused node dials again within seconds, so an older refusal is over. */
const REDIAL_MS: Millis = 15_000;

/**
 * A slow moment degrades a few writes, and any port gets scanned. Such events count only after this
 * long.
 */
const LASTING_MS: Millis = 10_000;

/** The nodes of another installation each call once, if one of them had this address before. */
const INSISTING_MS: Millis = 2_000;

/** Unauthenticated clients could cause any number of distinct events. */
const SYMPTOMS_MAX = 64;

type EventOf<Type> = Extract<EventBody, { type: Type }>;

type SymptomEvent = EventOf<
  | ("stale-served" | "acks-settled" | "limit-refused")
  | ("node-name-taken" | "update-refused" | "frame-rejected")
>;

/** The latest event of a series, and how many the series has. */
export interface Symptom {
  readonly event: SymptomEvent;
  readonly count: number;
}

interface Series {
  event: SymptomEvent | EventOf<"peer-refused">;
  count: number;
  readonly firstAtMs: Millis;
  lastAtMs: Millis;
}

/** Groups events into series. */
export class Symptoms {
  readonly #nowMs: () => Millis;
  readonly #series = new Map<string, Series>();

  constructor(nowMs: () => Millis) {
    this.#nowMs = nowMs;
  }

  /** Returns whether the event is a new symptom at once. */
  hear(event: EventBody): boolean {
    const latest = withoutPort(event) as Series["event"];
    const key = keyOf(latest);
    if (key === undefined) return false;
    const atMs = this.#nowMs();
    const series = this.#series.get(key);
    if (series) Object.assign(series, { event: latest, count: series.count + 1, lastAtMs: atMs });
    if (series || this.#series.size >= SYMPTOMS_MAX) return false;
    this.#series.set(key, { event: latest, count: 1, firstAtMs: atMs, lastAtMs: atMs });
    return !mustLast(latest);
  }

  /** Drops the series of these events, because their cause is known to be over. */
  end(...types: SymptomEvent["type"][]): void {
    for (const type of types) this.#series.delete(type);
  }

  /** The series that go on. */
  current(): Symptom[] {
    return this.#ongoing().flatMap(({ event, count, firstAtMs, lastAtMs }) =>
      event.type === "peer-refused" || (mustLast(event) && lastAtMs - firstAtMs < LASTING_MS)
        ? []
        : { event, count },
    );
  }

  /**
   * The ongoing refusals. `known` are the replica's, which end once the address answers. The
   * replica does not see callers that failed the handshake, so those are added unless they may be a
   * known node.
   */
  refusals(known: readonly Refusal[]): Refusal[] {
    const recent = this.#ongoing().flatMap(({ event, firstAtMs, lastAtMs }) => {
      if (event.type !== "peer-refused") return [];
      return isCaller(event) && lastAtMs - firstAtMs < INSISTING_MS ? [] : event;
    });
    const ofNodes = known.filter(({ address }) => recent.some((each) => each.address === address));
    const callers = recent.filter(isCaller);
    for (const caller of callers) {
      if (ofNodes.some(({ code }) => code === caller.code))
        this.#series.delete(keyOf(caller) ?? "");
    }
    return [...ofNodes, ...callers.filter((caller) => this.#series.has(keyOf(caller) ?? ""))];
  }

  #ongoing(): Series[] {
    const nowMs = this.#nowMs();
    for (const [key, { event, lastAtMs }] of this.#series) {
      const isDial = event.type === "peer-refused" || event.type === "node-name-taken";
      if (nowMs - lastAtMs >= (isDial || mustLast(event) ? REDIAL_MS : QUIET_MS))
        this.#series.delete(key);
    }
    return [...this.#series.values()];
  }
}

function mustLast(event: Series["event"]): boolean {
  return event.type === "acks-settled" || (event.type === "frame-rejected" && !event.peer);
}

/** A caller that fails the handshake is known only by its socket, and not by a URL. */
function isCaller({ address }: Refusal): boolean {
  return address !== "" && !address.includes("//");
}

/** A caller's port differs every time. */
function withoutPort(event: EventBody): EventBody {
  if (event.type !== "peer-refused" || !isCaller(event)) return event;
  return { ...event, address: event.address.replace(/:\d+$/, "") };
}

function keyOf(event: EventBody): string | undefined {
  switch (event.type) {
    case "acks-settled":
      return event.degraded ? event.type : undefined;
    case "stale-served":
    case "update-refused":
      return event.type;
    case "limit-refused":
      return `${event.type} ${event.limit}`;
    case "node-name-taken":
      return `${event.type} ${event.member}`;
    case "frame-rejected":
      return event.peer === undefined ? event.type : `${event.type} ${event.peer}`;
    case "peer-refused":
      return `${event.type} ${event.code} ${event.byPeer} ${event.address}`;
    default:
      return undefined;
  }
}
