/** Shortens host names where space is scarce. */
import type { ViewModel } from "../../model/view-model.js";

/** Drops the domain if all nodes share it. IP addresses stay whole. */
export function shortName(name: string, nodes: ViewModel["nodes"]): string {
  const [, host, domain] = /^([^.]+)(\.[a-z].*)$/i.exec(name) ?? [];
  if (!host || !domain) return name;
  return [...nodes.keys()].every((other) => other.slice(other.indexOf(".")) === domain)
    ? host
    : name;
}
