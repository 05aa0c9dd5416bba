/** Users of the application `live`, who log in, POST and keep WebSockets open. */
import { setTimeout as sleep } from "node:timers/promises";
import { Cart } from "../../../kit/crowd/cart.js";
import { chat } from "../../../kit/crowd/chat.js";
import { Crowd } from "../../../kit/crowd/crowd.js";
import type { Browser } from "../../../kit/index.js";

const THINKING_MS = 150;

/** Four users stay, one comes and goes, and one has a WebSocket. `url` is the application's. */
export function startUsers(url: string): Crowd {
  const crowd = new Crowd({ closesConnections: true });
  const logIn = async (): Promise<Cart> => {
    const cart = new Cart(crowd, `${url}/cart`);
    crowd.counts.logins += 1;
    const answer = await crowd.ask(cart.browser, `${url}/login`, { method: "POST" });
    if (answer?.text !== "ok") throw new Error(`a login gave ${answer?.text.slice(0, 600)}`);
    return sleep(THINKING_MS, cart);
  };
  const shop = async (clicks: number): Promise<void> => {
    const cart = await logIn();
    for (let size = 0; size < clicks && !crowd.isOver; size++)
      await cart.add().then(() => sleep(THINKING_MS));
  };
  const talk = async (): Promise<void> => {
    const cart = await logIn();
    await chat(crowd, cart.browser, `${url}/socket`, async (count) => {
      if (count % 20 === 0) await cart.add();
      await sleep(THINKING_MS);
    });
  };
  crowd.add(4, () => shop(Infinity));
  crowd.add(1, () => crowd.repeat(() => shop(2)));
  return crowd.add(1, talk);
}

/** A browser repeats a request whose idle connection was closed, and fetch does not. */
export async function post(browser: Browser, url: string): Promise<string> {
  return (await browser.get(url, { method: "POST", headers: { connection: "close" } })).text;
}
