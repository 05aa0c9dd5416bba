/**
 * Seeds by name: every address that DNS has for a name is a seed, and the name is looked up again
 * and again, so that nodes are found that came after this one started.
 *
 *   seeds ["mesh.internal:7946"] ──A 10.0.0.5, A 10.0.0.6──▶ ["ws://10.0.0.5:7946", "ws://10.0.0.6:7946"]
 *
 * What cannot be looked up stays what it was: DNS being down costs a node none of its peers. A
 * name that has never been found is itself the seed, to be dialled as it is.
 */
import { isIP, isIPv4, isIPv6 } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "@session-mesh/core";
import { dnsNameOf, hostOf, withHost } from "../values/addresses.js";
import type { NameLookup } from "./discovery-lookup.js";
import { logLine } from "../messages/log-lines.js";
import { DNS_CACHE_GRACE_MS, ownHosts } from "../values/own-name.js";
import type { Duration } from "../values/units.js";

/** How DNS names in `seeds` are looked up. */
export interface DiscoveryOptions {
  /** DNS servers to ask, as `"10.0.0.10"` or `"10.0.0.10:5353"`. Default: the machine's own. */
  readonly servers?: readonly string[];
  /** The time between two lookups. It varies at random by up to a fifth. @default 10_000 */
  readonly intervalMs?: Duration;
}

/** Addresses taken of one name: as many as a node remembers members by default. */
const ADDRESSES_MAX = 256;

/** How soon a lookup that failed is tried again; doubled each time, up to the interval. */
const RETRY_MS: Millis = 1_000;

/** A new node waits this long for its first peer when it closes. */
const FIRST_LOOKUP_MS: Millis = 3_000;

/** How far a wait strays from the interval, so that nodes started together do not ask together. */
const JITTER = 0.2;

/** The longest wait that a timer of Node's keeps: a longer one would be over at once. */
const WAIT_MS_MAX: Millis = 2_147_483_647;

/** What discovery needs. */
export interface DiscoverySettings {
  readonly lookup: NameLookup;
  readonly intervalMs: Millis;
  /** The seeds under which DNS should list this node too. */
  readonly namingSelf?: readonly string[];
  readonly listenHost?: string | undefined;
  /** Takes the few lines that an operator must see. */
  log(line: string): void;
}

/** `mayBeOutdated`: DNS has not listed this node yet, so it may not list the others either. */
type SeedsListener = (seeds: readonly string[], mayBeOutdated: boolean) => void;

/** The seeds of a node as they are now. */
export class Discovery {
  readonly #settings: DiscoverySettings;
  readonly #seeds: readonly string[];
  /** The addresses of each DNS seed, once a lookup has succeeded. */
  readonly #found = new Map<string, readonly string[]>();
  readonly #failing = new Set<string>();
  readonly #stop = new AbortController();
  #ownAddress = "";
  #mayBeOutdated = false;
  #lacksIpv6 = false;
  #firstLookup: Promise<unknown> | undefined;

  /** `seeds` are canonical addresses. */
  constructor(seeds: readonly string[], settings: DiscoverySettings) {
    this.#seeds = seeds;
    this.#settings = settings;
  }

  /** The current seed addresses, excluding this node's own. */
  seeds(): string[] {
    const others = this.#seeds.filter((seed) => seed !== this.#ownAddress);
    const all = others.flatMap((seed) => this.#found.get(seed) ?? [seed]);
    const own = [this.#ownAddress, ...(this.#found.get(this.#ownAddress) ?? [])];
    return [...new Set(all)].filter((address) => !own.includes(address));
  }

  /** Whether the first lookup has neither ended nor become overdue. */
  get isStarting(): boolean {
    return this.#firstLookup !== undefined;
  }

  /** Waits while `isStarting`, and resolves with what is left of `deadlineMs`. */
  async awaitFirstLookup(deadlineMs: Millis, signal: AbortSignal): Promise<Millis> {
    const startMs = performance.now();
    // Another seed may have answered, and the drain needs time too.
    const waitMs = Math.min(deadlineMs / 2, FIRST_LOOKUP_MS);
    const limit = delay(waitMs, undefined, { ref: false, signal });
    await Promise.race([this.#firstLookup, limit.catch(() => {})]);
    return Math.max(0, Math.floor(deadlineMs - (performance.now() - startMs)));
  }

  /** Whether this node listens only on IPv4, while its address for others is IPv6. */
  get lacksIpv6(): boolean {
    return this.#lacksIpv6;
  }

  /** Whether DNS should list the addresses of all members, if they are like this node's. */
  listsMembers(ownAddress: string): boolean {
    const { namingSelf = [] } = this.#settings;
    return namingSelf.length > 0 && /^wss?:/.test(ownAddress) && isIP(hostOf(ownAddress)) !== 0;
  }

  /** The addresses that were found for a seed with a DNS name. */
  addressesOf(seed: string): readonly string[] {
    return this.#found.get(seed) ?? [];
  }

  /** The name by which an address was found. */
  nameOf(address: string): string | undefined {
    for (const [seed, addresses] of this.#found) {
      if (addresses.includes(address)) return dnsNameOf(seed);
    }
    return undefined;
  }

  /** Starts the lookups, if a seed is a DNS name. `changed` is called whenever the seeds change. */
  start(ownAddress: string, changed: SeedsListener): void {
    this.#ownAddress = ownAddress;
    this.#reviewFamily();
    const isNamed = (address: string): boolean => dnsNameOf(address) !== undefined;
    const named = this.#seeds.filter((seed) => seed !== ownAddress && isNamed(seed));
    if (named.length === 0) return;
    // This node's own name is looked up too, to learn the addresses at which it would meet itself.
    if (ownAddress !== "" && isNamed(ownAddress)) named.push(ownAddress);
    this.#mayBeOutdated = named.some(
      (seed) => seed !== ownAddress && this.#settings.namingSelf?.includes(seed),
    );
    if (this.#mayBeOutdated) changed(this.seeds(), true);
    const lookedUp = new Promise<void>((done) => void this.#keepLookingUp(named, changed, done));
    const overdue = delay(FIRST_LOOKUP_MS, undefined, { ref: false });
    this.#firstLookup = Promise.race([lookedUp, overdue]).then(
      () => (this.#firstLookup = undefined),
    );
  }

  /** Ends it for good; `changed` is not called any more. */
  stop(): void {
    this.#stop.abort();
    this.#settings.lookup.cancel();
  }

  async #keepLookingUp(
    named: readonly string[],
    changed: SeedsListener,
    onLookedUp: () => void,
  ): Promise<void> {
    const { intervalMs } = this.#settings;
    const { signal } = this.#stop;
    let known = this.seeds().join();
    let retryMs = RETRY_MS;
    const cachedUntilMs = performance.now() + DNS_CACHE_GRACE_MS;
    while (!signal.aborted) {
      await Promise.all(named.map((seed) => this.#lookUp(seed)));
      if (signal.aborted) return;
      const seeds = this.seeds();
      const wasOutdated = this.#mayBeOutdated;
      this.#mayBeOutdated &&= performance.now() < cachedUntilMs && !this.#isListed();
      this.#reviewFamily();
      if (seeds.join() !== known || wasOutdated !== this.#mayBeOutdated) {
        changed(seeds, this.#mayBeOutdated);
      }
      known = seeds.join();
      onLookedUp();
      const isFailing = this.#failing.size > 0;
      const waitMs = isFailing || this.#mayBeOutdated ? Math.min(retryMs, intervalMs) : intervalMs;
      retryMs = isFailing && !this.#mayBeOutdated ? retryMs * 2 : RETRY_MS;
      const jitter = 1 + JITTER * (2 * Math.random() - 1);
      // Rejects when it is stopped, which the loop sees for itself.
      const delayMs = Math.min(waitMs * jitter, WAIT_MS_MAX);
      await delay(delayMs, undefined, { ref: false, signal }).catch(() => {});
    }
  }

  #isListed(): boolean {
    const own = ownHosts(this.#settings.listenHost);
    const listed = (this.#settings.namingSelf ?? []).flatMap((seed) => this.#found.get(seed) ?? []);
    return listed.some((address) => own.includes(hostOf(address)));
  }

  #reviewFamily(): void {
    if (!isIPv4(this.#settings.listenHost ?? "") || this.#ownAddress === "") return;
    const own = this.#found.get(this.#ownAddress) ?? [this.#ownAddress];
    this.#lacksIpv6 = own.every((address) => isIPv6(hostOf(address)));
  }

  /** Never rejects. */
  async #lookUp(seed: string): Promise<void> {
    const name = dnsNameOf(seed) ?? "";
    try {
      const hosts = await this.#settings.lookup.addressesOf(name);
      const addresses = hosts.map((host) => withHost(seed, host));
      this.#found.set(seed, addresses.sort().slice(0, ADDRESSES_MAX));
      if (this.#failing.delete(seed)) this.#settings.log(`${name} can be looked up again.`);
    } catch (error) {
      if (this.#stop.signal.aborted || this.#failing.has(seed)) return;
      this.#failing.add(seed);
      const { code = String(error) } = error as NodeJS.ErrnoException;
      this.#settings.log(logLine("SM_SEED_LOOKUP_FAILED", { name, code }));
    }
  }
}
