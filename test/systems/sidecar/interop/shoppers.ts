/** Users who shop at the same time. No user's requests overlap, so a plain map is the oracle. */
import { isDeepStrictEqual } from "node:util";
import { createPrng } from "../../../../packages/core/src/context.js";
import { Browser } from "../../../kit/index.js";

/** More than an app server has threads. */
const USERS = 6;

/** Returns the requests after which a user saw a wrong session. */
export async function shop(origins: readonly string[], visits = 1): Promise<string[]> {
  const faults: string[] = [];
  const user = async (index: number): Promise<void> => {
    const [browser, random, name] = [new Browser(), createPrng(index), `user${index}`];
    const step = async (path: string, expected: object): Promise<void> => {
      const { status } = await browser.get(random.pick(origins) + path);
      // With `peek`, PHP uses `read_and_close`.
      const shown = await browser.json(random.pick(origins) + random.pick(["/show", "/show?peek"]));
      if (status === 200 && isDeepStrictEqual(shown, expected)) return;
      faults.push(`${name}: ${path} answered ${status}, and left ${JSON.stringify(shown)}`);
    };
    for (let visit = 0; visit < visits; visit++) {
      await step(`/login?user=${name}`, { user: name });
      await step("/set?key=theme&value=dark", { user: name, theme: "dark" });
      await step("/set?key=cart&value=book", { user: name, theme: "dark", cart: "book" });
      await step("/unset?key=cart", { user: name, theme: "dark" });
      // Many apps log out and in by one attribute, and keep the session.
      await step("/unset?key=user", { theme: "dark" });
      await step(`/set?key=user&value=${name}`, { user: name, theme: "dark" });
      await step("/logout", {});
    }
  };
  await Promise.all(Array.from({ length: USERS }, (_, index) => user(index)));
  return faults;
}
