/**
 * Where the page's address says that a live cluster is. All of it is in the fragment, which a browser
 * does not send:
 *
 *   #live                                   the node that serves this page
 *   #live=http://10.0.0.5:9464&token=…      another one, or several, with commas between them
 *   #observe=https://mesh.example.com/observe&node=app-7&token=…   a node that only others reach, by the
 *                                           one that takes offers there; &ice=stun:… behind NAT
 *   …&demo=http://127.0.0.1:8090&key=…      and a supervisor that cuts, kills and deploys
 */

import { observedAt, type Via } from "./observed-node.js";

export interface LiveAddress {
  /** The first admin servers to ask. They list the others. */
  readonly admins: readonly string[];
  readonly token: string | undefined;
  /** The relay for all nodes, if the page reaches none directly. */
  readonly via: Via | undefined;
  /** The demo's supervisor, if there is one. */
  readonly supervisor: { readonly url: string; readonly key: string } | undefined;
}

/** Parses the page's URL. Returns undefined if it names no live cluster. */
export function liveAddress({ href }: { readonly href: string }): LiveAddress | undefined {
  const page = new URL(href);
  // URLSearchParams would read a token's `+` as a space.
  const said = new URLSearchParams(page.hash.slice(1).replaceAll("+", "%2B"));
  const observed = said.get("observe") ?? "";
  if (URL.canParse(observed)) {
    const via = { url: observed, ice: said.getAll("ice") };
    const token = said.get("token") ?? undefined;
    return { admins: [observedAt(said.get("node") ?? "")], token, via, supervisor: undefined };
  }
  if (!said.has("live") && !said.has("token")) return undefined;
  const given = (said.get("live") ?? "").split(",").filter((url) => URL.canParse(url));
  const admins = given.length > 0 ? given : [new URL("..", page).href];
  const [demo, key] = [said.get("demo") ?? "", said.get("key")];
  return {
    admins: admins.map(adminAt),
    token: said.get("token") ?? undefined,
    via: undefined,
    supervisor: URL.canParse(demo) && key !== null ? { url: adminAt(demo), key } : undefined,
  };
}

/** Normalizes an admin URL to the base of its endpoints. */
export function adminAt(url: string): string {
  const { origin, pathname } = new URL(url);
  return `${origin}${pathname.replace(/\/*$/, "/")}`;
}
