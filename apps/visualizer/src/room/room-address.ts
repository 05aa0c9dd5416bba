/**
 * Where the page's address names a room. All but its name is in the fragment, which a browser does
 * not send:
 *
 *   ?room=NAME                    for tabs of this browser
 *   ?room=NAME#key=…&via          for any browser, by way of the node that serves the page
 *   ?room=NAME#key=…&via=URL      or of another one
 *
 * Tabs of one browser that name no key share the one that the first of them made.
 */
import { adminAt } from "../sources/live-address.js";
import type { Room } from "./pass.js";

const NAME_LENGTH_MAX = 64;
const KEY = /^[\w-]{22,64}$/;

/** The room that the address names; undefined if it names none. */
export function roomIn({ href }: { readonly href: string }): Room | undefined {
  const page = new URL(href);
  const name = page.searchParams.get("room")?.slice(0, NAME_LENGTH_MAX);
  if (!name) return undefined;
  const said = new URLSearchParams(page.hash.slice(1));
  const given = said.get("key") ?? "";
  const remembered = `session-mesh room ${name}`;
  const key = KEY.test(given) ? given : (localStorage.getItem(remembered) ?? createKey());
  localStorage.setItem(remembered, key);
  const via = said.get("via");
  if (via === null) return { name, key };
  return { name, key, via: adminAt(URL.canParse(via) ? via : new URL("..", page).href) };
}

/** The end of the room's invitation URL. */
export function addressOfRoom({ name, key, via }: Room): string {
  const place = via === undefined ? "" : `&via=${encodeURIComponent(via)}`;
  return `?room=${encodeURIComponent(name)}#key=${key}${place}`;
}

function createKey(): string {
  const octets = crypto.getRandomValues(new Uint8Array(16));
  return btoa(String.fromCharCode(...octets))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}
