/**
 * P7 with real frameworks: three instances of each example are restarted one after the other, without
 * and with traffic, and then reloaded by PM2. Every request must succeed, for its own user.
 */
import { once } from "node:events";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";
import { afterAll, beforeAll, describe, test, type TestContext, vi } from "vitest";
import { WebSocket } from "ws";
import {
  Browser,
  listen,
  MINUTES,
  PortBlock,
  Program,
  scratchDirectory,
  until,
} from "../../../kit/index.js";
import { copyProject } from "../../../kit/packed/pinned.js";
import { hasChromium, launchChromium } from "../../visualizer/browser/chromium.js";
import {
  build,
  canRunExamples,
  environment,
  type Example,
  EXAMPLES,
  install,
  logIn,
  logOut,
  run,
} from "./example-apps.js";
import { npmPackage } from "../../../kit/packed/packing.js";

const NAMES = Object.keys(EXAMPLES) as Example[];
const scratch = scratchDirectory();
const folderOf = (name: string): string => join(scratch.path, name);

// The tests mostly wait for the readiness delay.
vi.setConfig({ maxConcurrency: 4, testTimeout: 10 * MINUTES, hookTimeout: 15 * MINUTES });

afterAll(() => scratch.remove());

/** A logged-in user whose every visit counts up. */
class User {
  readonly #browser = new Browser();
  readonly #name: string;
  #views = 0;

  constructor(name: string) {
    this.#name = name;
  }

  async logIn(example: Example, origin: string): Promise<this> {
    await logIn(example, this.#browser, origin, this.#name);
    return this;
  }

  /** Throws unless the page greets this user. Returns whether it has counted all visits. */
  async visit(origin: string): Promise<boolean> {
    const { status, text } = await this.#browser.get(origin);
    const [, name, views] = /Hello, (\w+): (\d+) views/.exec(text) ?? [];
    if (name !== this.#name) throw new Error(`${this.#name} got ${status}: ${name ?? text}`);
    this.#views += 1;
    return Number(views) === this.#views;
  }
}

function logInUsers(example: Example, origins: readonly string[]): Promise<User[]> {
  const users = ["ada", "bea", "cy"].map((name) => new User(name));
  return Promise.all(users.map((user, i) => user.logIn(example, origins[i % origins.length]!)));
}

/** On a busy machine a node may answer with a stale count, but no visit may be lost. */
async function untilAllCounted(users: readonly User[], origins: readonly string[]): Promise<void> {
  for (const origin of origins) {
    for (const user of users) await until("all visits are counted", () => user.visit(origin));
  }
}

const isReady = (origin: string): Promise<boolean> =>
  fetch(`${origin}/readyz`).then(
    async (response) => (await response.text(), response.ok),
    () => false,
  );

/** Lets the users visit `origins()` in turn while `deploy` runs. */
async function withTraffic(
  users: User[],
  origins: () => Promise<string[]>,
  deploy: () => Promise<unknown>,
): Promise<void> {
  let isOver = false;
  const traffic = async (): Promise<void> => {
    for (let turn = 0; !isOver; turn += 1) {
      const ready = await origins();
      // Like a load balancer, this acts on a health check that is a moment old.
      await sleep(300);
      await Promise.all(users.map((user, i) => user.visit(ready[(turn + i) % ready.length]!)));
    }
  };
  await Promise.all([traffic(), deploy().finally(() => (isOver = true))]);
}

async function portsFor({ onTestFinished }: TestContext): Promise<PortBlock> {
  const ports = await PortBlock.take();
  onTestFinished(() => ports.release());
  return ports;
}

async function startInstances(
  example: Example,
  context: TestContext,
  runtime = [process.execPath],
) {
  const [command = "", ...flags] = runtime;
  const ports = await portsFor(context);
  const meshes = [ports.next(), ports.next(), ports.next()];
  const webs = meshes.map(() => ports.next());
  const origins = webs.map((port) => `http://127.0.0.1:${port}`);
  const apps: Program[] = [];
  context.onTestFinished(async () => void (await Promise.all(apps.map((app) => app.stop()))));
  const start = async (i: number): Promise<void> => {
    const env = { ...process.env, ...environment(webs[i]!, meshes[i]!, meshes) };
    apps[i] = new Program(command, [...flags, ...EXAMPLES[example]], {
      cwd: folderOf(example),
      env,
    });
    await apps[i].until("it is ready", () => isReady(origins[i]!), 2 * MINUTES);
    // On a very busy machine, a node gives up on its seeds and is ready alone for a while.
    const isAlone = (): boolean => /runs alone(?!.*No longer alone)/s.test(apps[i]!.output);
    if (apps.length > 1) await apps[i].until("it has joined", () => !isAlone(), 2 * MINUTES);
  };
  for (const i of [0, 1, 2]) await start(i);
  const restartAll = async (): Promise<void> => {
    for (const i of [0, 1, 2]) {
      const app = apps[i]!;
      context.expect(await app.stop("SIGTERM"), app.output).toBe(0);
      context.expect(app.output).not.toMatch(/SM_S(ESSION|HUTDOWN|IGNAL)|Error/);
      if (example === "nestjs") context.expect(app.output).toContain("shutdown hook ran");
      await start(i);
    }
  };
  return { origins, restartAll };
}

/** What only some of the examples have. */
const EXTRAS: Partial<Record<Example, (origins: string[], context: TestContext) => Promise<void>>> =
  {
    async next(origins, context) {
      const browser = new Browser();
      const first = await browser.get(`${origins[0]}/?campaign=spring`);
      context
        .expect(first.text, "the page sees the session of proxy.ts")
        .toContain("1 views, campaign spring");
      context.expect(first.headers.get("cache-control")).toContain("no-store");
      await returnsAfterLogin("next", origins, context);
    },
    sveltekit: (origins, context) => returnsAfterLogin("sveltekit", origins, context),
    async hono([one = "", two = ""], { expect }) {
      const browser = new Browser();
      await logIn("hono", browser, one, "ada");
      const socket = new WebSocket(`${two}/socket`, { headers: { cookie: browser.cookieHeader } });
      expect(String((await once(socket, "message"))[0])).toBe("Hello, ada");
      socket.close();
    },
  };

/** Both the guard and the login end in a thrown redirect. */
async function returnsAfterLogin(
  example: Example,
  [one, two = "", three]: string[],
  { expect }: TestContext,
): Promise<void> {
  const browser = new Browser();
  expect((await new Browser().get(`${one}/%61ccount`)).status).not.toBe(200);
  expect((await browser.get(`${one}/account`)).headers.get("location")).toBe("/");
  expect((await logIn(example, browser, two, "ada")).headers.get("location")).toBe("/account");
  expect(await browser.json(`${three}/account`)).toEqual({ user: "ada" });
}

/**
 * `pm2 scale` returns before the new workers have started. A worker of Next listens before it has
 * called `drainOnSignal`, and a reload in between resets the connections that it has accepted.
 */
async function untilWorkersServe(origin: string, firstMeshPort: number, count: number) {
  const ports = Array.from({ length: 16 }, (_, i) => firstMeshPort + i);
  const nodeCount = async (): Promise<number> =>
    (await Promise.all(ports.map(accepts))).filter(Boolean).length;
  await until("each worker has a node", async () => (await nodeCount()) >= count, 2 * MINUTES);
  // Workers get new connections in turn, and Next answers only when its start is complete.
  for (let turn = 0; turn < 2 * count; turn += 1) {
    const [response] = await once(get(`${origin}/readyz`, { agent: false }), "response");
    response.resume();
  }
}

async function accepts(port: number): Promise<boolean> {
  const socket = connect(port, "127.0.0.1");
  return once(socket, "connect")
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/** Starts a PM2 of the test's own, with one app in cluster mode. */
async function startPm2(
  context: TestContext,
  app: { cwd: string; script: string; args?: string[]; instances: number; listen_timeout?: number },
) {
  const ports = await portsFor(context);
  // Workers take the ports that follow the mesh's.
  const [web, mesh] = [ports.next(), ports.next()];
  const home = folderOf(`pm2-${web}`);
  const env = {
    ...process.env,
    PM2_HOME: home,
    PM2_DISABLE_VERSION_CHECK: "true",
    PM2_DISCRETE_MODE: "true",
  };
  const pm2 = (...args: string[]) =>
    run(process.execPath, [folderOf("pm2/node_modules/pm2/bin/pm2"), ...args], { env });
  const config = {
    listen_timeout: 30_000,
    ...app,
    name: "shop",
    exec_mode: "cluster",
    kill_timeout: 35_000,
    env: environment(web, mesh, [mesh]),
  };
  mkdirSync(home);
  writeFileSync(join(home, "ecosystem.json"), JSON.stringify({ apps: [config] }));
  context.onTestFinished(async () => void (await pm2("kill")));
  await pm2("start", join(home, "ecosystem.json"));
  const origin = `http://127.0.0.1:${web}`;
  const untilReady = () => until("a worker is ready", () => isReady(origin), 2 * MINUTES);
  await untilReady();
  return {
    origin,
    untilReady,
    reload: () => pm2("reload", "shop"),
    async scale(count: number): Promise<void> {
      await pm2("scale", "shop", String(count));
      await untilWorkersServe(origin, mesh, count);
    },
  };
}

describe.skipIf(!canRunExamples)("the examples", () => {
  beforeAll(async () => {
    const packed = await npmPackage("library", scratch.path);
    copyProject(join(import.meta.dirname, "pm2"), folderOf("pm2"));
    await Promise.all([
      install(folderOf("pm2"), packed),
      ...NAMES.map((example) => build(example, folderOf(example), packed)),
      hasChromium && build("browser", folderOf("browser"), packed),
    ]);
  });

  test.skipIf(!hasChromium)("browser: two tabs share a list", async (context) => {
    const server = createServer(express().use(express.static(folderOf("browser"))));
    const origin = await listen(server);
    const chromium = await launchChromium();
    context.onTestFinished(() => chromium.close());
    const tabs = await chromium.newContext();
    tabs.setDefaultTimeout(2 * MINUTES);
    for (const name of ["a", "b"]) {
      const tab = await tabs.newPage();
      await tab.goto(`${origin}/#${name}`);
      await tab.waitForSelector("body[data-started]");
      await tab.click("#add");
    }
    for (const tab of tabs.pages()) {
      await tab.waitForSelector("li:nth-child(2)");
      const lines = await tab.locator("li").allTextContents();
      context.expect(lines.sort()).toEqual(["from tab a", "from tab b"]);
    }
  });

  // Next's logout is a server action.
  test.concurrent.for(NAMES.filter((name) => name !== "next"))(
    "%s: a logout holds on another server, also for a copy of the cookie",
    async (example, context) => {
      const [one = "", two = ""] = (await startInstances(example, context)).origins;
      const browser = new Browser();
      await logIn(example, browser, one, "ada");
      context.expect((await browser.get(two)).text).toContain("Hello, ada");
      context.expect((await logOut(example, browser.copy(), one)).status).toBe(303);
      await until("ada is logged out", async () =>
        (await browser.get(two)).text.includes("stranger"),
      );
    },
  );

  test.concurrent.for(NAMES)("%s: rolling restarts log nobody out", async (example, context) => {
    const { origins, restartAll } = await startInstances(example, context);
    await EXTRAS[example]?.(origins, context);
    const users = await logInUsers(example, origins);
    await restartAll();
    const readyOrigins = async (): Promise<string[]> => {
      const ready = await Promise.all(origins.map(isReady));
      return origins.filter((_, i) => ready[i]);
    };
    await withTraffic(users, readyOrigins, restartAll);
    await untilAllCounted(users, origins);
  });

  test.concurrent.for(NAMES)(
    "%s: pm2 reload of one worker and of three logs nobody out",
    async (example, context) => {
      const [script, ...args] = EXAMPLES[example];
      const { origin, reload, scale } = await startPm2(context, {
        cwd: folderOf(example),
        script,
        args,
        instances: 1,
      });
      const users = await logInUsers(example, [origin]);
      await reload();
      await scale(3);
      await withTraffic(users, async () => [origin], reload);
      await untilAllCounted(users, [origin]);
    },
  );

  test.concurrent.for([["bun"], ["deno", "run", "--allow-all"]])(
    "hono under %s: a rolling restart logs nobody out",
    async (runtime, context) => {
      const version = await run(runtime[0]!, ["--version"]).catch(() => undefined);
      context.skip(!version, `${runtime[0]} is not installed; .ci/run takes it from conda-forge`);
      const { origins, restartAll } = await startInstances("hono", context, runtime);
      const users = await logInUsers("hono", origins);
      await restartAll();
      await untilAllCounted(users, origins);
    },
  );

  test.concurrent("pm2 reload of a worker with storage logs nobody out", async (context) => {
    const cwd = folderOf("pm2");
    cpSync(new URL("stored-app.mjs", import.meta.url), join(cwd, "stored-app.mjs"));
    const { origin, reload, untilReady } = await startPm2(context, {
      cwd,
      script: "stored-app.mjs",
      instances: 1,
      listen_timeout: 3_000,
    });
    const browser = new Browser();
    for (const views of ["1", "2"]) {
      context.expect((await browser.get(origin)).text).toBe(views);
      await reload();
      await untilReady();
    }
    context.expect((await browser.get(origin)).text).toBe("3");
  });
});
