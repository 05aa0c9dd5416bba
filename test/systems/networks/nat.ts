/**
 * A machine behind NAT: in a namespace of its own, seen by others only as the router before it, which
 * lets in nothing that was not asked for. All such machines have the same address at home.
 *
 *   sm-PID-N-1-home ── veth ── sm-PID-N-1 (masquerade) ── the network of namespaces.ts
 */
import { type Host, ip } from "@session-mesh/rig";

const ROUTER = "192.168.7.1";
/** The address of every machine behind a router. */
export const HOME = "192.168.7.2";

/** What the router passes on: answers, and whatever leaves. */
const rulesOf = (ports: string): string => `
  table ip nat {
    chain out { type nat hook postrouting priority 100; oifname "net" masquerade ${ports}; }
  }
  table ip wall {
    chain input { type filter hook input priority 0; iifname "net" counter drop; }
    chain forward { type filter hook forward priority 0; iifname "net" ct state new counter drop; }
  }
`;

/** How a router names what is behind it. */
export interface Nat {
  /** The router uses a new port for each destination, which defeats STUN. */
  readonly isSymmetric: boolean;
}

/** Makes a router of a machine, and a machine behind it. */
export async function putBehindNat(
  { namespace: router }: Host,
  { isSymmetric }: Nat = { isSymmetric: false },
): Promise<Host> {
  const namespace = `${router}-home`;
  await ip("netns", "add", namespace);
  await ip("-n", router, "link", "add", "home", "type", "veth", "peer", "net", "netns", namespace);
  await ip("-n", router, "address", "add", `${ROUTER}/24`, "dev", "home");
  await ip("-n", router, "link", "set", "home", "up");
  await ip("-n", namespace, "address", "add", `${HOME}/24`, "dev", "net");
  await ip("-n", namespace, "link", "set", "lo", "up");
  await ip("-n", namespace, "link", "set", "net", "up");
  await ip("-n", namespace, "route", "add", "default", "via", ROUTER);
  await ip("netns", "exec", router, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
  await ip("netns", "exec", router, "nft", rulesOf(isSymmetric ? "fully-random" : ""));
  return { namespace, address: HOME };
}

/** Removes what {@link putBehindNat} made; the router stays. */
export async function removeHome({ namespace }: Host): Promise<void> {
  await ip("netns", "del", namespace);
}
