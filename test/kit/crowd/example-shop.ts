/** The users of the shop in examples/tomcat, at a site's URL. */
import { setTimeout as sleep } from "node:timers/promises";
import { Browser } from "session-mesh/testing";
import { think } from "../sites/thinking.js";
import { Cart } from "./cart.js";
import { chat } from "./chat.js";
import { Crowd } from "./crowd.js";

const PATIENCE_MS = 40_000;

/** Eight users who POST and GET their cart, ten times a second. */
export function startShoppers(url: string, patienceMs = PATIENCE_MS): Crowd {
  const crowd = new Crowd({ patienceMs });
  return crowd.add(8, async () => {
    const cart = new Cart(crowd, `${url}/shop/cart`);
    const addition = { method: "POST", body: new URLSearchParams({ add: "1" }) };
    for (let isPost = true; !crowd.isOver; isPost = !isPost) {
      await (isPost ? cart.add(addition) : cart.look());
      await think(100);
    }
  });
}

/** Users who POST every two seconds, and wait for minutes if they must. */
export function startSlowShoppers(url: string, count: number): Crowd {
  const [crowd, thinkMs] = [new Crowd({ closesConnections: true }), 2_000];
  return crowd.add(count, async (index) => {
    const cart = new Cart(crowd, `${url}/shop/cart`);
    await think((thinkMs * index) / count);
    await crowd.repeat(() => cart.add().then(() => think(thinkMs)));
  });
}

/** Users who add a book while their last click is still adding one. One plain Tomcat loses none. */
export function startHastyShoppers(url: string): Crowd {
  const [crowd, count, slowMs] = [new Crowd({ patienceMs: PATIENCE_MS }), 8, 1_000];
  return crowd.add(count, async (index) => {
    const cart = new Cart(crowd, `${url}/shop/cart`);
    // At any moment, some user is between the two clicks.
    await sleep((slowMs * index) / count);
    await cart.add({}, "?add");
    await crowd.repeat(async () => {
      const second = sleep(0.7 * slowMs).then(() => cart.add({}, "?add"));
      await Promise.all([cart.add({}, `?add&afterMs=${slowMs}`), second]);
      await cart.look();
      crowd.counts.overlaps += 1;
      await think(100);
    });
  });
}

/** Users who each have a session, and keep a WebSocket open. */
export function startChatters(url: string, count: number): Crowd {
  const crowd = new Crowd();
  return crowd.add(count, async () => {
    const browser = new Browser();
    await browser.get(`${url}/shop/cart`, { method: "POST" });
    await chat(crowd, browser, `${url}/shop/echo`, () => think(300));
  });
}

/** How many books each customer buys before logging out. Some stay for the whole test. */
const CART_SIZES = [1, 3, 10, 30, Infinity, Infinity];

/** Users of the front page who log in, fill a cart and log out. No logout may be undone in the end. */
export function startCustomers(url: string): Crowd {
  const crowd = new Crowd({ patienceMs: PATIENCE_MS });
  // The padding overflows Tomcat's buffer.
  const page = `${url}/shop/?padding=20000`;
  const post = async (browser: Browser, form: Record<string, string>): Promise<void> => {
    await think(200);
    const answer = await crowd.ask(browser, page, {
      method: "POST",
      body: new URLSearchParams(form),
    });
    if (answer?.status !== 302) throw new Error(`${form["action"]} got ${answer?.status}`);
  };
  const expectPage = async (browser: Browser, content: RegExp): Promise<void> => {
    const { status, text = "" } = (await crowd.ask(browser, page)) ?? {};
    if (status !== 200 || !content.test(text))
      throw new Error(`${status} ${text.trim()} in place of ${content}`);
  };
  return crowd.add(CART_SIZES.length, async (index) => {
    const loggedOut: Browser[] = [];
    await crowd.repeat(async () => {
      const browser = new Browser();
      await post(browser, { action: "add" });
      await post(browser, { action: "login", user: "ada", password: "demo" });
      crowd.counts.logins += 1;
      for (let count = 1; ; count++) {
        await expectPage(browser, new RegExp(`Logged in as ada.*cart: ${count} `, "s"));
        if (count === CART_SIZES[index] || crowd.isOver) break;
        await post(browser, { action: "add" });
      }
      const before = browser.copy();
      await post(browser, { action: "logout" });
      loggedOut.push(before);
    });
    for (const browser of loggedOut) await expectPage(browser, /Log in<.*cart: 0 /s);
  });
}
