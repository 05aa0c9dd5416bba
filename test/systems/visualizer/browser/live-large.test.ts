/** The live page on sidecars with more sessions than they list. Its panels must say the same. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { closedLater, freePort, runNode, stoppedLater, TcpLink } from "../../../kit/index.js";
import { connectTo } from "../../../kit/sidecars/resp-connection.js";
import { BUILT, type Sidecar, startSidecar } from "../../../kit/sidecars/sidecars.js";
import { hasChromium, startChromium } from "./chromium.js";

const SOON = { timeout: 40_000 };
const TOKEN = "a+token+as+base64/writes+it=";
const SESSIONS = 10_000;
const STALL_MS = 1_500;

/** Three sidecars, each with a link before its admin server. Through a tunnel, the page reads a. */
async function startSite(isDirect: boolean, { tokenOfC = TOKEN, count = SESSIONS } = {}) {
  const sidecars: Sidecar[] = [];
  const links: TcpLink[] = [];
  for (const node of ["a", "b", "c"]) {
    const port = await freePort();
    const link = closedLater(await TcpLink.open(port));
    const token = node === "c" ? tokenOfC : TOKEN;
    const admin = { port, token, ...(isDirect && { url: `http://127.0.0.1:${link.port}` }) };
    const seeds = sidecars.map(({ mesh }) => mesh);
    const config = { node, secret: "5f1c".repeat(16), listen: { port: 0 }, seeds, admin };
    const sidecar = stoppedLater(await startSidecar(config, BUILT));
    sidecars.push(sidecar);
    links.push(link);
  }
  const redis = await connectTo(sidecars[0]!.address);
  for (let first = 0; first < count; first += 500) {
    const pairs = Array.from({ length: 500 }, (_, at) => [`session:${first + at}`, "tea"]);
    await redis.call("MSET", ...pairs.flat());
  }
  const browser = await startChromium();
  const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
  await page.goto(`http://127.0.0.1:${links[0]!.port}/visualizer/?details#token=${TOKEN}`);
  await textOf(page, ".member-table").toMatch(new RegExp(`(\\b${count}\\b[^]*){3}`));
  return { page, redis, sidecars, links };
}

const textOf = (page: Page, selector: string) =>
  expect.poll(() => page.locator(selector).innerText(), SOON);

async function search(page: Page, text: string): Promise<void> {
  await page.getByRole("searchbox").fill(text);
  await page.getByRole("button", { name: "Find session" }).click();
}

/** The cells of a row of the session's table. */
const rowOf = (page: Page, name: string) =>
  expect.poll(
    () => page.locator(`.copies tr:has(> th:text-is("${name}")) td`).allInnerTexts(),
    SOON,
  );

const HASH = expect.stringMatching(/^-?\w+\.-?\w+$/);
const ANSWER = ".session-search ul";

describe.skipIf(!hasChromium)("the live page of a large cluster", { timeout: 360_000 }, () => {
  test.each([
    ["directly", true],
    ["through a tunnel", false],
  ])("follows a session that has not changed to its end, %s", async (_how, isDirect) => {
    const { page, redis } = await startSite(isDirect);
    await textOf(page, ".matrix > header p").toMatch(/^10000 sessions; \d+ shown/);
    await search(page, "session:4321");
    await textOf(page, ANSWER).toMatch(/Found 1 live session[^]*a: live, b: live, c: live/);
    await rowOf(page, "hash").toEqual([HASH, HASH, HASH]);
    await textOf(page, ".verdict").toBe("same everywhere");
    const shortId = await page.locator(`${ANSWER} .link`).innerText();
    await textOf(page, "#session-title").toBe(`Session ${shortId}`);

    const others = Array.from({ length: 6 }, (_, at) => `c${at}=${"x".repeat(4_000)}`).join("; ");
    for (const [text, answer] of [
      ["   ", "Enter a cookie"],
      [shortId, "Found 1 live session"],
      [others, "too long"],
      [`${others}; sid=session:4321-and-no-more`, "too long"],
      ["AbCd_123", "short id"],
      ["an-invented-cookie-0123456789", "No session was found"],
    ] as const) {
      await search(page, text);
      await textOf(page, ANSWER).toContain(answer);
      if (text !== shortId) await textOf(page, ".session").toContain(answer);
    }
    await redis.call("SET", "a-key-as-long-as-an-id", "tea");
    await search(page, `${others}; sid=a-key-as-long-as-an-id`);
    await textOf(page, ANSWER).toContain("Found 1 live session");

    await redis.call("DEL", "a-key-as-long-as-an-id");
    await textOf(page, ANSWER).toMatch(/was ended[^]*a: deleted, b: deleted, c: deleted/);
    await textOf(page, ".session .fate").toContain("was ended");
    await redis.call("DEL", "session:7");
    await search(page, "session:7");
    await textOf(page, ANSWER).toContain("was ended");
    await rowOf(page, "state").toEqual(["deleted", "deleted", "deleted"]);
  });

  test("compares sessions that do not change on nodes that it reads directly", async () => {
    const { page, links } = await startSite(true);
    const expectCompared = async (): Promise<void> => {
      await textOf(page, ".matrix > header p").toBe(
        "10000 sessions; 200 shown, equal on all nodes",
      );
      await textOf(page, ".agreement").toContain("3 nodes hold equal copies of the 200 sessions");
      await rowOf(page, "hash").toEqual([HASH, HASH, HASH]);
    };
    await expectCompared();
    links[2]!.close();
    await page.getByRole("button", { name: "c, no answer" }).waitFor(SOON);
    await expectCompared();
    await links[2]!.listen();
    await page.getByRole("button", { name: "c, running" }).waitFor(SOON);
    await expectCompared();
  });

  test("draws a node with another token as running without an answer", async () => {
    const { page } = await startSite(true, { tokenOfC: "the-token-that-only-c-accepts" });
    const nodeC = page.getByRole("button", { name: "c, no answer" });
    await nodeC.waitFor(SOON);
    expect(await nodeC.getAttribute("data-state")).toBe("running");
    await textOf(page, ".world .legend").toBe("Connected: a, b, c");
    await textOf(page, ".sentence").toMatch(/^No problem found: 3 /);
    await search(page, "session:99");
    await textOf(page, ANSWER).toContain("a: live, b: live, c: live");
    await rowOf(page, "hash").toEqual([HASH, HASH, HASH]);
    await textOf(page, ".verdict").toBe("same everywhere");
  });

  test("blames no node for a logout on a busy cluster, and neither does `sessions`", async () => {
    const startedAtMs = Date.now();
    const { page, redis, sidecars, links } = await startSite(false, { count: 0 });
    const answerOfCommand = async (key: string): Promise<string> => {
      const command = runNode([...BUILT, "sessions", "--stdin", `127.0.0.1:${links[0]!.port}`], {
        env: { SESSION_MESH_ADMIN_TOKEN: TOKEN },
        stdio: "pipe",
      });
      command.child.stdin?.end(key);
      await command.exited;
      return command.stdout + command.stderr;
    };
    // A node that gets no processor for a moment postdates the logouts that have waited for it.
    await redis.call("MESH.SAVE", "ada", "600000", "create", "SET", "1", "user", "ada");
    process.kill(sidecars[0]!.pid, "SIGSTOP");
    const loggedOut = redis.call("MESH.DESTROY", "ada");
    await sleep(STALL_MS);
    process.kill(sidecars[0]!.pid, "SIGCONT");
    await loggedOut;

    await textOf(page, ".sentence").toMatch(/^No problem found: 3 /);
    await search(page, "ada");
    await textOf(page, ANSWER).toContain("a: ended, b: ended, c: ended");
    await textOf(page, ".session .fate").toContain("was ended");
    for (const answer of [
      await page.locator(ANSWER).innerText(),
      await page.locator(".session .fate").innerText(),
      await answerOfCommand("ada"),
    ]) {
      expect(answer).toMatch(/between about .* and now\. The exact time is not stored\./);
      expect(answer).not.toContain("away");
      const [, earliest = ""] = /between about (\S+ \S+)/.exec(answer) ?? [];
      // The text has whole seconds.
      expect(Date.parse(earliest)).toBeGreaterThan(startedAtMs - 1_000);
    }
  });

  test("tells a node that does not answer the page from one that has died", async () => {
    const { page, sidecars, links } = await startSite(true);
    const placeOfBox = () => page.evaluate(`document.querySelector("[type=search]").offsetTop`);
    const place = await placeOfBox();
    const nodeC = (state: string) => page.getByRole("button", { name: `c, ${state}` });
    await search(page, "session:4321");
    await textOf(page, ".agreement").toContain("Sessions are safe");

    links[2]!.close();
    await nodeC("no answer").waitFor(SOON);
    expect(await nodeC("no answer").getAttribute("data-state")).toBe("running");
    await textOf(page, ".world > header p").toBe("3 nodes");
    await rowOf(page, "hash").toEqual([HASH, HASH, HASH]);
    await links[2]!.listen();
    await nodeC("running").waitFor(SOON);

    links[2]!.cut();
    await nodeC("no answer").waitFor(SOON);
    await search(page, "session:99");
    await textOf(page, ANSWER).toContain("a: live, b: live, c: live");
    links[2]!.heal();
    await nodeC("running").waitFor(SOON);
    await rowOf(page, "hash").toEqual([HASH, HASH, HASH]);

    await sidecars[2]!.stop();
    await nodeC("out of reach").waitFor(SOON);
    await page.locator(".alarms li").first().waitFor(SOON);
    await textOf(page, ".agreement").toContain("The copies on c are unknown.");
    await rowOf(page, "hash").toEqual([HASH, HASH, "unknown"]);
    await textOf(page, ".verdict").toBe("unknown on some nodes");
    await textOf(page, ANSWER).toContain("c: no answer");
    await page.getByLabel("table").check();
    await textOf(page, ".matrix tbody").not.toContain("all nodes");
    expect(await placeOfBox()).toBe(place);
    await page.getByRole("searchbox").clear();
    await textOf(page, ANSWER).toBe("");
  });
});
