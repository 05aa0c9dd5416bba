/**
 * Seed names that stand for this node too, as that of a headless Service does in Kubernetes. Until
 * DNS lists this node under such a name, the answer is older than the node and may lack its peers.
 */
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import type { Millis } from "@session-mesh/core";
import { dnsNameOf, hostOf, isWildcardHost } from "./addresses.js";

/** CoreDNS keeps an answer for 30 s. The rest is for the Service's update and the dial. */
export const DNS_CACHE_GRACE_MS: Millis = 45_000;

/** Whether this process runs in a pod. */
export const isInKubernetes = (): boolean => Boolean(process.env["KUBERNETES_SERVICE_HOST"]);

/** The canonical `seeds` under which DNS is expected to list this node. */
export function seedsNamingSelf(seeds: readonly string[], advertise: string | undefined): string[] {
  const ownName = advertise === undefined ? "" : hostOf(advertise);
  return seeds.filter((seed) => {
    const name = dnsNameOf(seed);
    if (name === undefined) return false;
    return isInKubernetes() || /\.svc(\.|$)/.test(name) || `${ownName}.`.includes(`.${name}.`);
  });
}

/** The IP addresses at which a node that listens on `host` may be listed. */
export function ownHosts(host: string | undefined): string[] {
  if (host !== undefined && isIP(host) !== 0 && !isWildcardHost(host)) return [host];
  return Object.values(networkInterfaces()).flatMap((all = []) =>
    all.map(({ address }) => address),
  );
}
