/**
 * The seeds at which a machine may be missing. After all nodes have restarted, they are the only
 * trace of a member that has not.
 */
import { isIP } from "node:net";
import type { Discovery } from "../transports/discovery.js";
import { hostOf, isLoopbackHost } from "../values/addresses.js";
import type { NodeState } from "./node-state.js";
import { unknownSeeds } from "./peer-problems.js";

/** Keeps a report within the length of a signal. */
const VACANT_SEEDS_MAX = 5;

/** What DNS has said of the seeds. */
export type SeedNames = Pick<Discovery, "addressesOf" | "nameOf">;

/** The configured seeds that do not answer, unless they are another address of a known node. */
export function vacantSeeds(
  state: Pick<NodeState, "health" | "machines" | "unreached" | "remembered">,
  names: SeedNames,
): string[] {
  const { health, machines, remembered } = state;
  const answered = health.seeds.filter(({ node }) => node !== undefined);
  const known = [...health.members, ...machines, ...answered].flatMap(({ address }) => [
    address,
    ...names.addressesOf(address),
  ]);
  const places = new Set(known.map(placeOf));
  const kinds = new Set(known.flatMap((address) => kindOf(address) ?? []));
  // A host's name also has addresses at which no node would listen: IPv6, or Debian's 127.0.1.1.
  const isSpare = (seed: string): boolean =>
    names.nameOf(seed) !== undefined && kinds.size > 0 && !kinds.has(kindOf(seed) ?? "");
  return unknownSeeds(state)
    .map(({ address }) => address)
    .filter((seed) => !remembered.includes(seed) && !places.has(placeOf(seed)) && !isSpare(seed))
    .slice(0, VACANT_SEEDS_MAX);
}

/** While TLS is turned on, each seed is listed with both schemes. */
function placeOf(address: string): string {
  return address.replace(/^wss:/, "ws:").replace("//localhost:", "//127.0.0.1:");
}

/** The IP version, and whether the address is local. Undefined for a name. */
function kindOf(address: string): string | undefined {
  const host = URL.canParse(address) ? hostOf(address) : "";
  return isIP(host) === 0 ? undefined : `${isIP(host)} ${isLoopbackHost(host)}`;
}
