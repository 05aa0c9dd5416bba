/** Finds, before any sidecar runs, the address at which all hosts reach each one. */
import { errorMessage } from "../errors.js";
import type { Hosts } from "./hosts.js";
import { RemoteStep } from "./remote-step.js";
import { clockProblems } from "./setup-checks.js";
import type { Machine } from "./steps/machine-facts.js";
import type { Dialled, Listening, Target } from "./steps/port-probe.js";

const PRIVATE = /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.|f[cd])/;

/** A private address comes first. */
const targetsOf = (host: string, { addresses, port }: Machine): Target[] =>
  addresses
    .toSorted((a, b) => Number(PRIVATE.test(b)) - Number(PRIVATE.test(a)))
    .map((address) => ({ host, address, port }));

/** Adds a problem for a closed port, and for a wrong clock. */
export async function findAddresses(
  hosts: Hosts,
  machines: ReadonlyMap<string, Machine>,
): Promise<Map<string, string>> {
  const steps = new Map(
    hosts.names.map((host) => [host, new RemoteStep(hosts.host(host), "listen", host)]),
  );
  try {
    const aheadMs = await hosts.check(async (host) => {
      const { nowMs } = await steps.get(host)!.next<Listening>();
      return nowMs - Date.now();
    });
    for (const problem of clockProblems(aheadMs)) hosts.addProblem(...problem);
    const targets = hosts.names.flatMap((host) => targetsOf(host, machines.get(host)!));
    const dialled = await hosts.check((host) => {
      steps.get(host)!.send(targets.filter((target) => target.host !== host));
      return steps.get(host)!.next<Dialled[]>();
    });
    const addresses = new Map<string, string>();
    for (const host of hosts.names) {
      const faults = targetsOf(host, machines.get(host)!).map(({ address, port }) => ({
        address,
        texts: [...dialled].flatMap(([other, all]) => {
          const reason = all.find((each) => each.host === host && each.address === address)?.fault;
          const source = machines.get(other)!.addresses.join(" or ");
          const values = { other, address, port, source };
          return reason ? errorMessage("SM_SITE_FIREWALL", { ...values, reason }) : [];
        }),
      }));
      const reached = faults.find(({ texts }) => texts.length === 0);
      if (reached) addresses.set(host, reached.address);
      else for (const text of faults[0]?.texts ?? []) hosts.addProblem(host, text);
    }
    return addresses;
  } finally {
    await Promise.all([...steps.values()].map((step) => step.end()));
  }
}
