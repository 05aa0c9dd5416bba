/**
 * SvelteKit's `fetch` sends the cookies of `event.cookies`, and runs the app's hooks again. So a new
 * session's cookie goes into that jar as soon as the session is saved.
 *
 * SvelteKit also copies the jar into its response. That copy is taken out again, because the session
 * may have changed since, and only the final save decides on the response's cookies.
 */
import { parseSetCookie, stringifySetCookie } from "cookie";
import { type CookieJar, setIn } from "./cookie-jar.js";

export class EarlyCookie {
  readonly #jar: CookieJar;
  readonly #name: string;
  /** What this request has put into the jar: one value for each of its ids. */
  readonly #values = new Set<string>();
  #header: string | undefined;
  #id: string | undefined;

  constructor(jar: CookieJar, name: string) {
    this.#jar = jar;
    this.#name = name;
  }

  /**
   * Puts a Set-Cookie header into the jar. Without one, it withdraws the earlier one. `id` is that of
   * the handler's session.
   */
  update(header: string | undefined, id: string): void {
    // Another request has ended the session. If that was an inner login, its cookie must stay.
    if (header === undefined && id === this.#id) return;
    this.#id = id;
    const earlier = this.#header;
    this.#header = header;
    if (header !== undefined) this.#set(header);
    else if (earlier !== undefined)
      this.#set(stringifySetCookie({ ...parseSetCookie(earlier), value: "", maxAge: 0 }));
  }

  /**
   * Takes the Set-Cookie headers of the handler's response and of the final save, and returns those
   * that the response keeps and those that it gets.
   */
  finish(
    given: readonly string[],
    saved: readonly string[],
  ): [readonly string[], readonly string[]] {
    if (this.#values.size === 0) return [given, saved];
    const isOurs = (header: string): boolean => header.startsWith(`${this.#name}=`);
    const isCopy = (header: string): boolean =>
      isOurs(header) && this.#values.has(parseSetCookie(header).value ?? "");
    const kept = given.filter((header) => !isCopy(header));
    // An inner request has replaced the saved session, as a login does.
    if (this.#header !== undefined && kept.some(isOurs)) {
      const isOther = (header: string): boolean => !isOurs(header);
      return [kept.filter(isOther), [...saved.filter(isOther), ...kept.filter(isOurs)]];
    }
    // A framework that sends its jar after the response's own cookies must not undo them.
    for (const header of saved.filter(isOurs)) this.#set(header);
    return [kept, saved];
  }

  #set(header: string): void {
    try {
      setIn(this.#jar, header);
      this.#values.add(parseSetCookie(header).value ?? "");
    } catch {
      // SvelteKit closes its jar after `resolve`. The response gets its cookie all the same.
    }
  }
}
