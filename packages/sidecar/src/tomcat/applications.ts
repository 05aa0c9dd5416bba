/** What the applications on this machine have told its sidecar. It is kept in memory only. */
import type { Millis } from "session-mesh";
import {
  type Application,
  type AttributeCount,
  hasEnded,
  type LocalApplications,
  plainText,
  REMOVED_MS,
} from "session-mesh/internal";
import { type Namesake, type NamesakeQuestion, namesakesIn } from "./namesakes.js";
import { RecentOverlaps } from "./recent-overlaps.js";
import { isLasting, type NamedFacts, shortName, type TomcatFacts } from "./tomcat-facts.js";

/** The states that an application can report. */
export const APPLICATION_STATES = ["starting", "serving", "draining", "failed", "gone"] as const;

/** An application reports every two seconds. After this long without a report, it is gone. */
const SILENCE_MS: Millis = 10_000;
const FORGOTTEN_MS: Millis = 86_400_000;

const APPLICATIONS_MAX = 64;
const TEXT_LENGTH_MAX = 100;
const SERVLETS_MAX = 8;
const SHARED_OBJECTS_MAX = 8;

/** Names of attributes may come from users. The rarer ones are counted together. */
const ATTRIBUTES_MAX = 16;
const OTHERS = "(others)";

interface ApplicationEntry {
  readonly overlapped: RecentOverlaps;
  readonly application: Application;
  facts?: TomcatFacts | undefined;
  /** These three come with the facts, and outlast them. */
  keyParts?: Pick<Application, "keyPrefix" | "route">;
  base?: string;
  isDeploying?: boolean | undefined;
  /** By `performance.now()`, so that setting the clock ends no application. */
  readonly heardAtMs: Millis;
  readonly firstHeardAtMs: Millis;
  deployedAtMs?: Millis;
  checksStoppedAtMs?: Millis | undefined;
  /** These two outlast a restart of Tomcat, after which sticky users stay away for a while. */
  usedAtMs?: Millis;
  usersFrom?: Application["usersFrom"];
}

/** The latest report of each application. */
export class Applications implements LocalApplications {
  readonly #entries = new Map<string, ApplicationEntry>();

  /**
   * `instance` tells apart the servers and parallel versions that run an application on this
   * machine. Returns false if there is no room for another.
   */
  hear(instance: string, reported: Application): boolean {
    const key = bounded(instance);
    const application = {
      ...withAttributesMax(reported, ATTRIBUTES_MAX),
      name: bounded(reported.name),
      release: bounded(reported.release),
      jar: bounded(reported.jar),
    };
    const heardAtMs = performance.now();
    const fresh = {
      application,
      heardAtMs,
      firstHeardAtMs: heardAtMs,
      overlapped: new RecentOverlaps(),
    };
    const own = this.#entries.get(key) ?? fresh;
    const isFull = (): boolean => !this.#entries.has(key) && this.#entries.size >= APPLICATIONS_MAX;
    for (const [other, entry] of this.#entries) {
      const isOver = entry.application.state === "gone" || silenceOf(entry) >= SILENCE_MS;
      const isSucceeded =
        other !== key && entry.application.name === application.name && !isSibling(entry, own);
      if (isOver && isSucceeded) own.overlapped.hear(entry.overlapped.list());
      if (isOver && (isSucceeded || isFull())) this.#entries.delete(other);
    }
    if (isFull()) return false;
    this.#entries.set(key, {
      ...own,
      application,
      heardAtMs,
      ...(application.state === "gone" && { facts: undefined }),
    });
    return true;
  }

  /** Returns false unless that instance has reported. */
  hearFacts(instance: string, facts: TomcatFacts): boolean {
    const entry = this.#entries.get(bounded(instance));
    if (!entry) return false;
    entry.facts = facts;
    entry.base = facts.catalinaBase;
    const { keyPrefix, route } = facts;
    entry.keyParts = {
      ...(keyPrefix && { keyPrefix: keyPrefix.slice(0, 2 * TEXT_LENGTH_MAX) }),
      ...(route && { route: bounded(route) }),
    };
    const { overlapped = [] } = facts;
    entry.overlapped.hear(overlapped.map(({ name, agoMs }) => ({ name: bounded(name), agoMs })));
    if (facts.isDeploying) entry.deployedAtMs = entry.heardAtMs;
    // A balancer needs about as long to take a Tomcat back as to drop it.
    const isRecent = entry.heardAtMs - (entry.deployedAtMs ?? -Infinity) < (facts.noticeMs ?? 0);
    entry.isDeploying = isRecent || facts.isDeploying;
    // A Tomcat that restarts during its maintenance knows of no checks, and is still without them.
    if (facts.uncheckedMs) entry.checksStoppedAtMs = entry.heardAtMs - facts.uncheckedMs;
    else if (facts.uncheckedMs === 0 || facts.checkIntervalMs) entry.checksStoppedAtMs = undefined;
    if (facts.idleMs !== undefined && !(facts.isUnvisited && entry.usedAtMs !== undefined))
      entry.usedAtMs = entry.heardAtMs - facts.idleMs;
    entry.usersFrom = facts.usersFrom ?? entry.usersFrom;
    return true;
  }

  /** Whether that instance had regular health checks, and they have stopped. */
  isUnchecked(instance: string): boolean {
    return this.#entries.get(bounded(instance))?.checksStoppedAtMs !== undefined;
  }

  /** Those of the applications that still report. */
  facts(): NamedFacts[] {
    return [...this.#entries.values()]
      .filter((entry) => silenceOf(entry) < SILENCE_MS)
      .flatMap((entry) =>
        entry.facts
          ? { ...entry.facts, name: entry.application.name, ...this.#tomcatOf(entry) }
          : [],
      );
  }

  list(): Application[] {
    return this.#remembered().map((entry) => {
      const { isDeploying, checksStoppedAtMs, heardAtMs, usedAtMs, usersFrom, facts } = entry;
      const overlapped = entry.overlapped.list();
      const failedServlets = facts?.failedServlets?.slice(0, SERVLETS_MAX).map(bounded) ?? [];
      const sharedObjects = (facts?.sharedObjects ?? [])
        .slice(0, SHARED_OBJECTS_MAX)
        .map(({ name, holder }) => ({ name: bounded(name), holder: bounded(holder) }));
      const application = {
        ...entry.application,
        ...this.#tomcatOf(entry),
        ...entry.keyParts,
        ...(isDeploying !== undefined && { isDeploying }),
        ...(isDeploying && facts?.isDeploying === false && { hasDeployed: true as const }),
        ...(facts?.keys && silenceOf(entry) < SILENCE_MS && { keys: facts.keys }),
        ...(facts?.overlaps !== undefined && { overlaps: facts.overlaps }),
        ...(facts?.logins && { logins: facts.logins }),
        ...(overlapped.length > 0 && { overlapped }),
        ...(sharedObjects.length > 0 && { sharedObjects }),
        ...(failedServlets.length > 0 && { failedServlets }),
        ...(facts?.uncheckedMs === 0 &&
          facts.checkIntervalMs !== undefined && { checkIntervalMs: facts.checkIntervalMs }),
        ...(facts?.isNoticeShort && { isNoticeShort: true }),
        ...(facts?.hasManyUsers && { hasManyUsers: true }),
        ...(usersFrom && { usersFrom }),
        ...(facts?.idleMs !== undefined && { idleMs: Math.round(heardAtMs - usedAtMs!) }),
        ...(facts?.balancer && { balancer: facts.balancer }),
        ...(facts?.checker && { checker: facts.checker }),
        ...(facts?.checksum && { checksum: facts.checksum }),
        ...(facts?.answers && { answers: facts.answers }),
        ...(checksStoppedAtMs !== undefined && {
          uncheckedMs: Math.round(heardAtMs - checksStoppedAtMs),
        }),
      };
      const silenceMs = silenceOf(entry);
      const newest = this.#newestBeside(entry);
      if (newest !== entry) return { ...application, supersededBy: newest.application.release };
      if (silenceMs < SILENCE_MS || hasEnded(application)) return application;
      return { ...application, state: "gone", sinceMs: Math.round(Date.now() - silenceMs) };
    });
  }

  listWithin(lengthMax: number): Application[] {
    return fitted(this.list(), lengthMax);
  }

  answer({ scope }: NamesakeQuestion, node: string): Namesake[] {
    return namesakesIn(this.facts(), node, scope);
  }

  #remembered(): ApplicationEntry[] {
    return [...this.#entries.values()].filter((entry) => silenceOf(entry) < FORGOTTEN_MS);
  }

  #tomcatOf({ base }: ApplicationEntry): Pick<Application, "tomcat"> {
    const bases = [...new Set(this.#remembered().flatMap((entry) => entry.base ?? []))];
    return base && bases.length > 1 ? { tomcat: bounded(shortName(base, bases)) } : {};
  }

  /** Of the versions that serve in one Tomcat. It compares them as text, so 9 comes after 10. */
  #newestBeside(entry: ApplicationEntry): ApplicationEntry {
    const versions = [...this.#entries.values()].filter(
      (each) =>
        each.application.name === entry.application.name &&
        each.application.state === "serving" &&
        each.facts?.catalinaBase === entry.facts?.catalinaBase &&
        silenceOf(each) < SILENCE_MS,
    );
    if (!versions.includes(entry)) return entry;
    const nameOf = ({ facts }: ApplicationEntry): string => facts?.fileName ?? "";
    return versions.reduce((a, b) => (nameOf(b) > nameOf(a) ? b : a), entry);
  }
}

/** Whether an instance that has ended ran in another Tomcat beside this one, and is expected back. */
function isSibling(ended: ApplicationEntry, running: ApplicationEntry): boolean {
  if (!ended.base || !running.base || ended.base === running.base) return false;
  const isUndeployed = ended.application.isRemoved && silenceOf(ended) >= REMOVED_MS;
  return isLasting(ended.base) && running.firstHeardAtMs <= ended.heardAtMs && !isUndeployed;
}

/** Shortens a list to so many characters of JSON: by attributes, details, and then applications. */
function fitted(applications: readonly Application[], lengthMax: number): Application[] {
  let list = [...applications];
  const isTooLong = (): boolean => JSON.stringify(list).length > lengthMax;
  for (const max of [4, 1, 0]) {
    if (isTooLong()) list = list.map((each) => withAttributesMax(each, max));
  }
  if (isTooLong()) list = list.map((each) => ({ ...each, keys: undefined }));
  if (isTooLong()) list = list.map(withoutDeployFacts);
  while (list.length > 0 && isTooLong()) list.pop();
  return list;
}

function withoutDeployFacts(application: Application): Application {
  const traffic = { idleMs: undefined, usersFrom: undefined, hasManyUsers: undefined };
  return {
    ...application,
    ...traffic,
    answers: undefined,
    checksum: undefined,
    checker: undefined,
  };
}

function silenceOf({ heardAtMs }: ApplicationEntry): Millis {
  return performance.now() - heardAtMs;
}

function withAttributesMax(application: Application, max: number): Application {
  return {
    ...application,
    localAttributes: commonest(application.localAttributes, max),
    unreadableAttributes: commonest(application.unreadableAttributes, max),
    ...(application.overlapped && { overlapped: application.overlapped.slice(0, max || 1) }),
    ...(application.sharedObjects && {
      sharedObjects: application.sharedObjects.slice(0, max || 1),
    }),
    ...(application.failedServlets && {
      failedServlets: application.failedServlets.slice(0, max || 1),
    }),
  };
}

function commonest(counts: readonly AttributeCount[], max: number): AttributeCount[] {
  const sum = (some: readonly AttributeCount[]): number =>
    some.reduce((total, { count }) => total + count, 0);
  const named = counts
    .filter(({ name }) => name !== OTHERS)
    .sort((a, b) => b.count - a.count)
    .slice(0, max)
    .map(({ name, count }) => ({ name: bounded(name), count }));
  const rest = sum(counts) - sum(named);
  return rest > 0 ? [...named, { name: OTHERS, count: rest }] : named;
}

function bounded(text: string): string {
  return plainText(text.slice(0, TEXT_LENGTH_MAX)).slice(0, TEXT_LENGTH_MAX);
}
