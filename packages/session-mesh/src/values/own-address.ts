/** The addresses at which other machines can reach this one. */
import type { networkInterfaces } from "node:os";

/** Bridges to containers and virtual machines, which other machines do not reach. */
const LOCAL_BRIDGE = /^(docker\d|br-[\da-f]{12}|virbr|lx[cd]br|incusbr|podman|cni|vboxnet|vmnet)/;
const LINK_LOCAL = /^(169\.254\.|fe80:)/i;

/** An address of this machine. */
export interface Candidate {
  readonly address: string;
  readonly device: string;
}

/**
 * The addresses at which other machines may reach this one. IPv6 counts only if there is no IPv4.
 */
export function candidatesOf(devices: ReturnType<typeof networkInterfaces>): Candidate[] {
  const all = Object.entries(devices)
    .filter(([device]) => !LOCAL_BRIDGE.test(device))
    .flatMap(([device, addresses = []]) =>
      addresses
        .filter(({ internal, address }) => !internal && !LINK_LOCAL.test(address))
        .map(({ address }) => ({ address, device })),
    );
  const ipv4 = all.filter(({ address }) => !address.includes(":"));
  return ipv4.length > 0 ? ipv4 : all;
}
