/**
 * Runs in a pod, so it imports only Node's modules. Users count their views at the first URL until
 * the input ends. Then each visits the last URL, and the tally is printed. No request is retried.
 */
import { once } from "node:events";
import { Agent, get } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const [url, lastUrl] = process.argv.slice(1);
const tally = { users: 16, requests: 0, failed: 0, lost: 0, stale: 0, cookiesMax: 0, errors: {} };

class User {
  #views = 0;
  #jar = new Map();
  #agent;

  constructor(keepAlive) {
    this.#agent = new Agent({ keepAlive, timeout: 3_000 });
  }

  async visit(target) {
    tally.requests += 1;
    try {
      const views = await this.#load(target);
      if (views <= this.#views) tally.lost += 1;
      this.#views = views;
    } catch (error) {
      const reason = error.code ?? error.message;
      tally.failed += 1;
      tally.errors[reason] = (tally.errors[reason] ?? 0) + 1;
    }
  }

  async #load(target) {
    const kept = [...this.#jar.values()].filter(({ endMs }) => endMs > Date.now());
    tally.cookiesMax = Math.max(tally.cookiesMax, kept.length);
    const headers = { cookie: kept.map(({ pair }) => pair).join("; ") };
    const options = { agent: this.#agent, headers, signal: AbortSignal.timeout(20_000) };
    const response = await new Promise((resolve, reject) => {
      const request = get(target, options, resolve).on("error", ({ code }) => {
        reject(new Error(`${code} on a ${request.reusedSocket ? "kept" : "new"} connection`));
      });
    });
    for (const line of response.headers["set-cookie"] ?? []) {
      const endMs = Date.now() + 1_000 * (/max-age=(\d+)/i.exec(line)?.[1] ?? Infinity);
      this.#jar.set(line.split("=")[0], { pair: line.split(";")[0], endMs });
    }
    if (response.headers["session-mesh-stale"]) tally.stale += 1;
    const views = Number.parseInt(await text(response));
    if (response.statusCode !== 200 || !views) throw new Error(`status ${response.statusCode}`);
    return views;
  }
}

const users = Array.from({ length: tally.users }, (_, index) => new User(index % 2 === 0));
for (const user of users) await user.visit(url);
console.log("started");
const busy = users.slice(0, 4).map(async (user) => {
  while (!process.stdin.readableEnded) {
    await user.visit(url);
    await sleep(400);
  }
});
await Promise.all([once(process.stdin.resume(), "end"), ...busy]);
const failedBefore = tally.failed;
for (const user of users) await user.visit(lastUrl);
console.log(JSON.stringify({ ...tally, failedLast: tally.failed - failedBefore }));
