/**
 * The examples that bundle, on the way that a newcomer takes: development with `.env`, a build with a
 * prerendered page beside a running node, and production.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import {
  Browser,
  freePort,
  MINUTES,
  Program,
  scratchDirectory,
  startNode,
  whenOver,
} from "../../../kit/index.js";
import { copyProject } from "../../../kit/packed/pinned.js";
import { ROOT } from "../../../kit/sources.js";
import { hasChromium, startChromium } from "../../visualizer/browser/chromium.js";
import { canRunExamples, environment, EXAMPLES, install, run } from "./example-apps.js";
import { npmPackage } from "../../../kit/packed/packing.js";

vi.setConfig({ testTimeout: 10 * MINUTES, hookTimeout: 15 * MINUTES });

/** Node's arguments for each dev server. */
const DEV = {
  next: ["node_modules/.bin/next", "dev", "--hostname", "127.0.0.1"],
  sveltekit: ["node_modules/.bin/vite", "dev", "--host", "127.0.0.1"],
  "react-router": ["node_modules/.bin/react-router", "dev", "--host", "127.0.0.1"],
};
type Example = keyof typeof DEV;

/** Routes that an app may add to each example. */
const MORE: Record<Example, Record<string, string>> = {
  next: {
    "app/count/route.ts": `import { getMesh } from "../../session";
      export const GET = async () => Response.json((await getMesh()).sessions.ofUser("ada").length);`,
  },
  sveltekit: {
    "src/routes/api/+server.js": `export async function GET({ locals: { session }, url }) {
        if (url.searchParams.has("login")) await session.regenerate(), (session.user = "bob");
        return new Response(session.user + " " + (session.cart ??= crypto.randomUUID()));
      }`,
    "src/routes/shop/+server.js": `export async function GET({ locals: { session }, fetch, url }) {
        if (url.searchParams.has("login")) await session.regenerate(), (session.user = "ada");
        await session.save();
        const inner = await fetch(url.searchParams.has("inner") ? "/api?login" : "/api");
        return new Response(await inner.text());
      }`,
  },
  "react-router": {},
};

const scratch = scratchDirectory();
afterAll(() => scratch.remove());
let packed: Promise<string> | undefined;
const folderOf = (example: Example): string => join(scratch.path, example);
const BARE = { PATH: process.env["PATH"], HOME: process.env["HOME"], NEXT_TELEMETRY_DISABLED: "1" };

async function serve(example: Example, words: readonly string[], port: number, more: object) {
  const env = { ...BARE, ...more };
  const app = new Program(process.execPath, [...words], {
    cwd: folderOf(example),
    env,
    detached: true,
  });
  whenOver(() => app.stop());
  const origin = `http://127.0.0.1:${port}`;
  const isReady = () =>
    fetch(`${origin}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  await app.until("it is ready", isReady, 3 * MINUTES);
  return { app, origin };
}

async function startProduction(example: Example) {
  const port = await freePort();
  const more = { ...environment(port, await freePort(), []), HOST: "127.0.0.1" };
  return serve(example, EXAMPLES[example], port, more);
}

async function expectEachViewToCountOnce({ app, origin }: { app: Program; origin: string }) {
  const browser = new Browser();
  for (const views of [1, 2, 3]) {
    expect((await browser.get(origin)).text, app.output).toContain(`: ${views} views`);
    // Next can render the page once more after its response.
    await sleep(500);
  }
  expect(app.output).not.toMatch(/Error|unstable value/);
}

describe.skipIf(!canRunExamples).each(Object.keys(DEV) as Example[])("%s", (example) => {
  const cwd = folderOf(example);

  beforeAll(async () => {
    copyProject(join(ROOT, "examples", example), cwd);
    for (const [name, code] of Object.entries(MORE[example])) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), (name.endsWith(".js") ? "// @ts-nocheck\n" : "") + code);
    }
    await install(cwd, await (packed ??= npmPackage("library", scratch.path)));
  });

  test("takes its secret from .env in development", async () => {
    writeFileSync(join(cwd, ".env"), "SESSION_SECRET=a-secret-for-development\n");
    whenOver(() => rmSync(join(cwd, ".env")));
    const port = await freePort();
    const more = { SESSION_MESH_LISTEN_PORT: String(await freePort()) };
    await expectEachViewToCountOnce(
      await serve(example, [...DEV[example], "--port", String(port)], port, more),
    );
  });

  test("builds without a secret, and joins no running node", async () => {
    const live = await startNode();
    const env = { ...BARE, SESSION_MESH_SEEDS: live.address, SESSION_MESH_LISTEN_PORT: "0" };
    const { stdout, stderr } = await run("npm", ["run", "build"], { cwd, env });
    expect(live.status().members).toHaveLength(1);
    expect(stdout + stderr).not.toContain("[session-mesh]");
  });

  test("counts each view once in production, and prerenders neither a session nor readiness", async () => {
    const server = await startProduction(example);
    await expectEachViewToCountOnce(server);
    const about = await fetch(`${server.origin}/about`);
    expect(await about.text()).toContain("rendered by the build");
    expect(about.headers.getSetCookie()).toEqual([]);
    const { headers } = await fetch(`${server.origin}/readyz`);
    expect(headers.get("x-nextjs-cache")).toBeNull();
  });

  if (example === "next") {
    test.skipIf(!hasChromium)("writes nothing for a prefetch, and logs out", async () => {
      const { origin } = await startProduction(example);
      const chromium = await startChromium();
      const open = async () => {
        const tab = await (await chromium.newContext()).newPage();
        tab.setDefaultTimeout(MINUTES);
        return tab;
      };
      const [tab, other] = [await open(), await open()];
      const prefetch = async (): Promise<void> => {
        const asked = tab.waitForResponse((response) => new URL(response.url()).pathname === "/");
        await tab.goto(`${origin}/about`, { waitUntil: "networkidle" });
        await asked;
      };
      await prefetch();
      expect(await tab.context().cookies()).toEqual([]);
      await tab.click("a");
      await tab.getByText("stranger: 1 views").waitFor();
      await prefetch();
      await tab.click("a");
      await tab.getByText("stranger: 2 views").waitFor();

      const logIn = async (page: typeof tab): Promise<void> => {
        await page.goto(origin);
        await page.getByLabel("Name").fill("ada");
        await page.getByRole("button", { name: "Log in" }).click();
        await page.getByText("Hello, ada").waitFor();
      };
      await logIn(other);
      for (const [name, greeting] of [
        ["Log out", "Hello, ada"],
        ["Log out everywhere", "Hello, stranger"],
      ] as const) {
        await logIn(tab);
        await tab.getByRole("button", { name, exact: true }).click();
        await tab.getByText("Hello, stranger").waitFor();
        await other.reload();
        await other.getByText(greeting).waitFor();
      }
    });
  }

  if (example === "sveltekit") {
    test("gives the app's own fetch the session that was just saved", async () => {
      const { origin } = await startProduction(example);
      const browser = new Browser();
      for (const [query, user] of [
        ["", "undefined"],
        ["?login", "ada"],
        ["?login&inner", "bob"],
      ]) {
        const { text, headers } = await browser.get(`${origin}/shop${query}`);
        expect(text).toContain(user);
        expect(headers.getSetCookie().filter((line) => line.startsWith("sm.sid="))).toHaveLength(1);
        expect(headers.get("cache-control")).toContain("private");
        expect((await browser.get(`${origin}/api`)).text).toBe(text);
      }
    });
  }
});
