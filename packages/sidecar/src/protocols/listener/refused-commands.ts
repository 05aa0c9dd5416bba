/**
 * The commands that a listener has refused although the real server would run them. Many clients
 * hide such an error, so each command becomes a problem of the node, which is logged and shown by
 * `status`.
 */
import type { Mesh, Millis } from "session-mesh";
import { type Finding, finding } from "session-mesh/internal";

/** How long a refusal remains a problem. */
const ACTIVE_MS: Millis = 300_000;

/** Clients choose the names. Further and malformed ones count as `OTHER`. */
const NAMES_MAX = 64;
const NAME = /^[a-z][a-z_.|-]{0,39}$/;
const OTHER = "other";

/** What usually sends the commands that are not supported. */
const SENDERS: readonly (readonly [commands: RegExp, sender: string])[] = [
  [
    /^(b?[lr]m?(push|pop)|b?lmove|l(len|range|rem|trim|index|set|insert|pos)$)/,
    "job queues (Sidekiq, Celery, Laravel, BullMQ)",
  ],
  [/^b?z/, "job queues, Symfony's Lock and rate limiters with a sliding window"],
  [/^x/, "job queues on streams (Symfony Messenger, BullMQ)"],
  [/subscribe$|publish$|^pubsub/, "broadcasts (Socket.IO, Action Cable, Spring's session events)"],
  [/^client\|(tracking|caching)/, "client-side caches"],
  [/^role/, "clients that are set up for Sentinel"],
  [/^(fcall|function)/, "libraries that use Redis functions"],
  [/^(slowlog|latency|monitor|memory|debug|acl)/, "monitoring and administration tools"],
  [/^(pf|geo|bit|[gs]etbit|sort|json\.|ft\.)/, "an app's statistics and searches"],
];

export interface RefusedCommand {
  /** As the client sent it; a subcommand as `client|kill`. */
  readonly name: string;
  readonly client: string;
  /** The error, unless the command is unknown. */
  readonly reason?: string | undefined;
}

export class RefusedCommands {
  /** Totals since the start, by name. */
  readonly counts: Map<string, number> = new Map();
  readonly #mesh: Mesh;
  readonly #active = new Map<string, { readonly found: Finding; untilMs: Millis }>();

  constructor(mesh: Mesh) {
    this.#mesh = mesh;
    mesh.problems.addSource(() => this.#findings());
  }

  note(refused: RefusedCommand): void {
    const given = refused.name.toLowerCase();
    const hasSpace = this.counts.has(given) || this.counts.size < NAMES_MAX;
    const name = hasSpace && NAME.test(given) ? given : OTHER;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    const known = this.#active.get(name);
    const found = known?.found ?? this.#findingOf({ ...refused, name });
    this.#active.set(name, { found, untilMs: performance.now() + ACTIVE_MS });
    if (!known) this.#mesh.problems.review();
  }

  #findings(): Finding[] {
    const nowMs = performance.now();
    for (const [name, { untilMs }] of this.#active) {
      if (untilMs <= nowMs) this.#active.delete(name);
    }
    return [...this.#active.values()].map(({ found }) => found);
  }

  #findingOf({ name, client, reason }: RefusedCommand): Finding {
    const command = name === OTHER ? "a command" : name.toUpperCase().replace("|", " ");
    const end = `Has not refused ${command} for five minutes.`;
    return finding(
      { id: "command-refused", node: this.#mesh.node, subject: name, end },
      "SM_COMMAND_REFUSED",
      { command, client, reason: reason ?? "not supported", advice: adviceFor(name, reason) },
    );
  }
}

function adviceFor(name: string, reason: string | undefined): string {
  if (reason !== undefined) return "The app may hide this error: act on it, or use Redis for this";
  const [, sender] = SENDERS.find(([commands]) => commands.test(name)) ?? [];
  if (!sender) return "Find what sends it, and give that part of the app a server of its own";
  return `It is usually sent by ${sender}, which need a Redis server of their own`;
}
