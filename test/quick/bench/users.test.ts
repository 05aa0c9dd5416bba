/** The users of the benchmark's events count each anomaly that they meet, and only that. */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { Users } from "../../bench/events/users.js";
import { listenOnLoopback, until } from "../../kit/index.js";

/** A shop whose carts, by the names of the logged-in users, a test can damage. */
async function startShop() {
  const shop = { carts: new Map<string, string[]>(), isDown: false, url: "" };
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const form = new URLSearchParams(body);
      const user = form.get("user") ?? request.headers.cookie?.slice("id=".length) ?? "";
      if (request.url === "/login") shop.carts.set(user, []);
      if (request.url === "/logout") shop.carts.delete(user);
      const cart = shop.carts.get(user);
      if (request.url === "/cart") cart?.push(form.get("item")!);
      response.writeHead(shop.isDown ? 503 : 200, { "set-cookie": `id=${user}` });
      response.end(JSON.stringify({ user: cart ? user : null, cart: cart ?? [] }));
    });
  });
  shop.url = `http://127.0.0.1:${await listenOnLoopback(server)}`;
  onTestFinished(() => void server.close().closeAllConnections());
  return shop;
}

test("each user who is logged out, loses a change or is logged in again counts once", async () => {
  const shop = await startShop();
  const users = new Users(shop.url, 3);
  await users.arrive();
  const settled = users.settle();
  users.start();
  await until("the leaver has logged out", () => !shop.carts.has("user-2"));
  await Promise.all([settled, users.leave()]);
  expect(users.counts).toMatchObject({ failed: 0, loggedOut: 0, lost: 0, undone: 0 });

  shop.carts.delete("user-0");
  shop.carts.set("user-1", []).set("user-2", []);
  await users.leave();
  await users.leave();
  expect(users.counts).toMatchObject({ failed: 0, loggedOut: 1, lost: 1, undone: 1 });
});

test("an error page counts as a failed request, and not as a logout", async () => {
  const shop = await startShop();
  const users = new Users(shop.url, 1);
  await users.arrive();
  shop.isDown = true;
  await users.leave();
  expect(users.counts).toMatchObject({ failed: 1, loggedOut: 0 });
});

test("a long time without a page is an outage, but only while the users click", async () => {
  const shop = await startShop();
  const users = new Users(shop.url, 1);
  await users.arrive();
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
  shop.isDown = true;
  users.start();
  skippedMs += 20_000;
  await users.stop();
  shop.isDown = false;
  skippedMs += 100_000;
  await users.leave();
  expect(users.counts.outageSeconds).toBe(20);
});
