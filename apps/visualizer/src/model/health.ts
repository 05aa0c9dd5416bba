/** The state of a live cluster, put together from what each node says of itself and its peers. */
import type { MemberState, Millis, ReplicaStatus } from "@session-mesh/core";

/** The first message of an event stream. */
export interface NodeStatus extends ReplicaStatus {
  /** A fingerprint of each session; undefined if there are too many to show. */
  readonly held?: readonly (readonly [session: string, a: number, b: number])[];
  readonly isRevealing?: boolean;
  /** The version of session-mesh. */
  readonly version?: string;
  /** Its answer at `/status`, unless it is watched over WebRTC. */
  readonly report?: Report | undefined;
}

/** How many sessions a node holds. Its report leaves out those that have ended. */
export function sessionCountOf({ report, sessions }: NodeStatus): number {
  return report?.sessions ?? sessions.hot + sessions.cold;
}

/** An entry of a node's list of problems. */
export interface Problem {
  readonly id: string;
  /** The node at fault. */
  readonly node: string;
  readonly text: string;
  readonly remedy: string;
}

/** The answer of `/verdict`: what `session-mesh status` prints. */
export interface Verdict {
  readonly node: string;
  readonly isWell: boolean;
  readonly hasWarning: boolean;
  readonly headline: string;
  readonly problems: readonly Problem[];
  /** The headings, then a row for each node. */
  readonly table: readonly (readonly string[])[];
  readonly applications: readonly ApplicationRow[];
  readonly notes: readonly string[];
  readonly counts: readonly {
    readonly node: string;
    readonly sessions: number;
    readonly degradedWrites: number;
  }[];
}

/** Such as "m5", or "m5 (staff)", as `status` writes it. */
export function placeOf({ node, tomcat }: ApplicationRow): string {
  return tomcat ? `${node} (${tomcat})` : node;
}

/** An application in one Tomcat. */
export interface ApplicationRow {
  readonly node: string;
  /** Only on a machine with several. */
  readonly tomcat?: string | undefined;
  readonly name: string;
  readonly state: "starting" | "serving" | "draining" | "failed" | "gone" | "unknown";
  /** How long it has been in that state. */
  readonly forMs?: Millis;
  readonly release?: string;
  readonly jar?: string;
}

/** The part of `/status` that the page shows. */
export interface Report {
  readonly uptimeMs: Millis;
  readonly memoryBytes: number;
  readonly sessions: number;
  readonly limits: readonly { readonly name: string; readonly share: number }[];
  readonly problems: readonly Problem[];
  readonly vanished?: readonly { readonly node: string }[];
  readonly members: readonly { readonly state: string; readonly lagMs?: Millis }[];
}

/** A member as one node sees it. */
export interface PeerView {
  readonly state: MemberState;
  readonly isDraining: boolean;
  readonly linkCount: number;
  /** When the link closed, by the page's clock, if known. */
  readonly unlinkedAtMs: Millis | undefined;
}

/** What the page knows through one admin endpoint. */
export interface Observation {
  readonly admin: string;
  /** The last answer, which is outdated if there is a `failure`. */
  readonly status: NodeStatus | undefined;
  readonly peers: ReadonlyMap<string, PeerView>;
  readonly isLeaving: boolean;
  readonly failure:
    | { readonly atMs: Millis; readonly text: string; readonly isToken: boolean }
    | undefined;
}

/** One row of the member table. */
export interface Member {
  readonly name: string;
  readonly state: "running" | "draining" | "refused" | "left" | "down";
  /** Undefined if the node does not answer the page. */
  readonly status: NodeStatus | undefined;
  readonly failure: Observation["failure"];
  /** When it left or went down, if known. */
  readonly goneAtMs: Millis | undefined;
  /** Its address in the mesh, and the processes that have listed it last. */
  readonly listing?: { readonly address: string | undefined; readonly writers: readonly number[] };
  /** It is down, and only the page remembers it: the nodes that answer have started since. */
  readonly isUnlisted?: boolean;
}

/** Whether the page knows that a node is stopping, while the node's status does not say so yet. */
export function isAboutToDrain({ state, status }: Member): boolean {
  return state === "draining" && status?.isDraining === false;
}

/** The cluster at present. */
export interface Health {
  readonly members: readonly Member[];
  /** Nodes that have just come up and still lack a link, and since when. They are on no side yet. */
  readonly connecting: ReadonlyMap<string, Millis>;
  /** Running nodes in groups that reach one another, directly or not. */
  readonly sides: readonly (readonly string[])[];
  /** Pairs of running nodes without a link. */
  readonly cuts: readonly (readonly [string, string])[];
  /** When the last of those links closed, if known. */
  readonly cutAtMs: Millis | undefined;
  /** The problems of the nodes that answer. */
  readonly problems: readonly Problem[];
  /** The endpoints that do not answer. */
  readonly failed: readonly Observation[];
}

/** Whether any node answers the page. */
export function isAnswered({ members }: Pick<Health, "members">): boolean {
  return members.some(({ status }) => status);
}

/** A node that comes up has this long to link before a missing link is a cut. */
const CONNECT_MS: Millis = 6_000;

const byName = new Intl.Collator("en", { numeric: true });

/** Trusts only the nodes that answer now, but a member stays until one of them accounts for it. */
export function healthOf(
  observations: readonly Observation[],
  nowMs: Millis,
  before?: Health,
): Health {
  const answering = new Map<string, Observation>();
  const names = new Set<string>();
  for (const observation of observations) {
    if (!observation.status) continue;
    names.add(observation.status.node);
    if (observation.failure) continue;
    answering.set(observation.status.node, observation);
    for (const [name, { state }] of observation.peers) if (state !== "gone") names.add(name);
  }
  const failed = observations.filter(({ failure }) => failure);
  const problems = [...answering.values()].flatMap(({ status }) => status?.report?.problems ?? []);
  const blamed = (wanted: string): string[] =>
    problems.filter(({ id }) => id === wanted).map(({ node }) => node);
  // A node that vanished long ago is no member any more, but still a problem.
  const vanished = [...answering.values()].flatMap(({ status }) => status?.report?.vanished ?? []);
  for (const { node } of vanished) names.add(node);
  const forgotten = forgottenMembers(before, [...answering.values()]);
  for (const { name } of forgotten) names.add(name);
  const members = [...names]
    .toSorted(byName.compare)
    .map((name): Member => {
      const member = memberOf(name, answering, failed);
      const earlier = forgotten.find((each) => each.name === name);
      const isUnlisted = !!earlier && member.state === "down" && answering.size > 0;
      return {
        ...member,
        isUnlisted,
        listing: earlier?.listing ?? listingOf(name, [...answering.values()]),
      };
    })
    .map((each): Member =>
      blamed("node-refused").includes(each.name) && !hasPeer(each)
        ? { ...each, state: "refused", goneAtMs: undefined }
        : each,
    )
    .filter(
      ({ name, state }) =>
        state !== "down" ||
        vanished.some(({ node }) => node === name) ||
        !isGivenUp(name, answering),
    );
  const running = members.filter(({ state }) => state === "running").map(({ name }) => name);
  const viewsOf = ([a, b]: readonly [string, string]) => [
    ...(answering.has(a) ? [answering.get(a)?.peers.get(b)] : []),
    ...(answering.has(b) ? [answering.get(b)?.peers.get(a)] : []),
  ];
  const pairs = running.flatMap((a, index) => running.slice(index + 1).map((b) => [a, b] as const));
  const unlinked = pairs.filter((pair) => isCut(viewsOf(pair)));
  const connecting = connectingAmong(unlinked.flat(), nowMs, before);
  const isSettled = (name: string): boolean => !connecting.has(name);
  const cuts = unlinked.filter((pair) => pair.every(isSettled));
  const sides = sidesOf(running.filter(isSettled), (a, b) => {
    // The page may read neither of the two, which is no evidence of a partition.
    if (cuts.length === 0) return true;
    const views = viewsOf([a, b]);
    return views.length > 0 && views.every(isLinked);
  });
  const cutAtMs = lastUnlinked(cuts.flatMap(viewsOf));
  return { members, connecting, sides, cuts, cutAtMs, problems, failed };
}

function listingOf(
  name: string,
  answering: readonly Observation[],
): NonNullable<Member["listing"]> {
  const statuses = answering.flatMap(({ status, peers }) => {
    const isMissed = status?.report?.vanished?.some(({ node }) => node === name);
    return status && (status.node === name || peers.has(name) || isMissed) ? status : [];
  });
  const { address } =
    statuses.flatMap(({ members }) => members).find(({ node }) => node === name) ?? {};
  return { address, writers: statuses.map(({ writer }) => writer) };
}

/** The members that nobody lists, because all processes that did have ended or do not answer. */
function forgottenMembers(before: Health | undefined, answering: readonly Observation[]): Member[] {
  const statuses = answering.flatMap(({ status }) => status ?? []);
  return (before?.members ?? []).filter(({ name, state, listing }) => {
    if (state === "left" || state === "draining" || !listing?.writers.length) return false;
    // A process without a fixed name returns under a new one, at the same address.
    const isAccountedFor = statuses.some(
      ({ writer, members }) =>
        listing.writers.includes(writer) ||
        members.some(({ address }) => address === listing.address),
    );
    return !isAccountedFor && listingOf(name, answering).writers.length === 0;
  });
}

function connectingAmong(names: readonly string[], nowMs: Millis, before: Health | undefined) {
  const connecting = new Map<string, Millis>();
  // A page that has just opened has seen no node come up.
  if (!before?.members.length) return connecting;
  for (const name of names) {
    const ran = before.members.some((each) => each.name === name && each.state === "running");
    const sinceMs = ran ? before.connecting.get(name) : nowMs;
    if (sinceMs !== undefined && nowMs - sinceMs < CONNECT_MS) connecting.set(name, sinceMs);
  }
  return connecting;
}

/** `a, b | c`. */
export function sidesText({ sides }: Health): string {
  return sides.map((side) => side.join(", ")).join(" | ");
}

/** `a – b, a – c`. */
export function cutsText({ cuts }: Health): string {
  return cuts.map((pair) => pair.join(" – ")).join(", ");
}

function memberOf(
  name: string,
  answering: ReadonlyMap<string, Observation>,
  failed: readonly Observation[],
): Member {
  const own = answering.get(name);
  if (own) {
    const state = own.isLeaving ? "draining" : "running";
    return { name, state, status: own.status, failure: undefined, goneAtMs: undefined };
  }
  const last = failed.findLast(({ status }) => status?.node === name);
  const views = [...answering.values()].flatMap(({ peers }) => peers.get(name) ?? []);
  const silent = { name, status: undefined, failure: last?.failure };
  const linked = views.find(isLinked);
  if (linked) {
    return { ...silent, state: linked.isDraining ? "draining" : "running", goneAtMs: undefined };
  }
  const hasLeft = last?.isLeaving || views.some(({ state }) => state === "left");
  const goneAtMs = lastUnlinked(views) ?? last?.failure?.atMs;
  return { ...silent, state: hasLeft ? "left" : "down", goneAtMs };
}

/** A node that refuses a stranger names itself too, but keeps running with its peers. */
function hasPeer({ status }: Member): boolean {
  return status?.members.some(({ isLinked: linked }) => linked) === true;
}

/** Whether the nodes that answer have stopped counting it, as after `session-mesh forget`. */
function isGivenUp(name: string, answering: ReadonlyMap<string, Observation>): boolean {
  const views = [...answering.values()].map(({ peers }) => peers.get(name));
  return (
    views.some((view) => view?.state === "gone") &&
    views.every((view) => !view || view.state === "gone")
  );
}

/**
 * Where only one of two nodes answers the page, the other may just have died. The link counts as
 * cut only once the first has heard that the other is alive.
 */
function isCut(views: readonly (PeerView | undefined)[]): boolean {
  if (views.length === 1) return views[0]?.state === "alive" && !isLinked(views[0]);
  return !views.every(isLinked);
}

function isLinked(view: PeerView | undefined): boolean {
  return view !== undefined && view.linkCount > 0 && view.state === "alive";
}

function lastUnlinked(views: readonly (PeerView | undefined)[]): Millis | undefined {
  const times = views.flatMap((view) => view?.unlinkedAtMs ?? []);
  return times.length > 0 ? Math.max(...times) : undefined;
}

function sidesOf(names: readonly string[], areLinked: (a: string, b: string) => boolean) {
  const left = new Set(names);
  const sides: string[][] = [];
  for (const first of left) {
    left.delete(first);
    const side = [first];
    for (const name of side) {
      for (const other of left) if (areLinked(name, other) && left.delete(other)) side.push(other);
    }
    sides.push(side.toSorted(byName.compare));
  }
  return sides;
}
