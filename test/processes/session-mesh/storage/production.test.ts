/** `meshFromEnv` in production: the data directory, alone and under workers. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { PortBlock, Program, tempFolder, until, whenOver } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";

vi.setConfig({ testTimeout: 120_000 });

const APP = join(import.meta.dirname, "env-app.js");

async function site(usual: Record<string, string | undefined> = {}) {
  const ports = await PortBlock.take();
  whenOver(() => ports.release());
  const [web, mesh] = [ports.next(), ports.next()];
  const dataDir = join(tempFolder(), "sessions");
  // The workspace's library has another name, and so does not find `session-mesh/lmdb` by itself.
  const NODE_PATH = join(ROOT, "test/node_modules");
  const launch = (more: object = {}, words: string[] = [process.execPath, APP]) => {
    const [command = "", ...args] = words;
    const own = { NODE_PATH, PORT: `${web}`, SESSION_MESH_LISTEN_PORT: `${mesh}` };
    const stored = { NODE_ENV: "production", SESSION_MESH_STORAGE_DATA_DIR: dataDir };
    const env = { ...process.env, ...own, ...stored, ...usual, ...more };
    const app = new Program(command, args, { env });
    whenOver(() => app.stop("SIGINT"));
    return app;
  };
  const start = async (...args: Parameters<typeof launch>) => {
    const app = launch(...args);
    await app.untilPrinted(/serving/, 60_000);
    return app;
  };
  const get = (path: string, cookie = "") =>
    fetch(`http://127.0.0.1:${web}${path}`, { headers: { cookie, connection: "close" } });
  const logIn = async () => {
    const cookie = (await get("/login")).headers.getSetCookie()[0]?.split(";")[0];
    return async (path = "/") => (await get(path, cookie)).text();
  };
  return { dataDir, launch, start, logIn };
}

const UNSET = { SESSION_MESH_STORAGE_DATA_DIR: undefined };

test("without the variable the app does not start, unless it is off or this is a build", async () => {
  const { launch, start } = await site(UNSET);
  const refused = launch();
  expect(await refused.exited).toBe(1);
  expect(refused.stderr).toMatch(/SESSION_MESH_STORAGE_DATA_DIR.*SM_STORAGE_REQUIRED/);
  await (await start({ SESSION_MESH_STORAGE_DATA_DIR: "off" })).stop("SIGKILL");
  await (await start({ NEXT_PHASE: "phase-production-build" })).stop("SIGKILL");
});

test("a server whose argument is a folder named build keeps its storage", async () => {
  const { start, logIn } = await site();
  const app = await start({}, [process.execPath, APP, "build"]);
  const ada = await logIn();
  await app.stop("SIGTERM");
  await start();
  expect(await ada()).toBe("ada");
});

test("a build leaves the directory of the running app alone", async () => {
  const { start } = await site();
  await start();
  const beside = { PORT: "0", SESSION_MESH_LISTEN_PORT: "0", NEXT_PHASE: "phase-production-build" };
  expect((await start(beside)).stderr).not.toContain("SM_STORAGE");
});

// `.ci/run` installs Bun and Deno.
const RUNTIMES = [[process.execPath], ["bun"], ["deno", "run", "--allow-all"]].filter(
  ([command = ""]) => spawnSync(command, ["--version"]).status === 0,
);

test.for(RUNTIMES)("under %s, the only server stops cleanly and keeps a login", async (runtime) => {
  // Only Node reads NODE_PATH here, so the app passes its storage itself.
  const { start, logIn } = await site({ ...UNSET, IN_CODE: tempFolder() });
  const app = await start({}, [...runtime, APP]);
  const ada = await logIn();
  expect(await app.stop("SIGTERM"), app.output).toBe(0);
  await start({}, [...runtime, APP]);
  expect(await ada()).toBe("ada");
});

async function reload(app: Program): Promise<void> {
  const count = () => app.stdout.split("reloaded").length;
  const before = count();
  app.child.kill("SIGHUP");
  await until("the workers are replaced", () => count() > before, 60_000);
}

test.each([1, 3])("%i workers keep logins and logouts over reloads and restarts", async (count) => {
  const { dataDir, start, logIn } = await site({ WORKERS: `${count}` });
  let app = await start();
  const leaving = await logIn();
  await reload(app);
  await reload(app);
  expect([await leaving(), await leaving("/problems")]).toEqual(["ada", "[]"]);
  expect(app.stderr).not.toContain("SM_STORAGE");
  // The spare directory has the first session, and lacks the second.
  await leaving("/logout");
  const staying = await logIn();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    await app.stop(signal);
    app = await start();
    for (let turn = 0; turn < count; turn += 1) {
      expect([await leaving(), await staying()]).toEqual(["nobody", "ada"]);
    }
  }
  expect(readdirSync(dataDir)).toHaveLength(count + 1);
});

test("workers take over the directory of a single process", async () => {
  const { start, logIn } = await site();
  const single = await start();
  const ada = await logIn();
  await single.stop("SIGTERM");
  // PM2's variables: without a secret or seeds, such an app would get a cluster of its own.
  await start({ WORKERS: "2", pm_id: "0", name: "shop" });
  expect([await ada(), await ada()]).toEqual(["ada", "ada"]);
});

test("a single process continues the newest directory of the workers", async () => {
  const { start, logIn } = await site();
  const single = await start();
  const leaving = await logIn();
  await single.stop("SIGTERM");
  const workers = await start({ WORKERS: "1" });
  await reload(workers);
  await leaving("/logout");
  const staying = await logIn();
  await workers.stop("SIGTERM");
  await start();
  expect([await leaving(), await staying()]).toEqual(["nobody", "ada"]);
});

test("another app does not get a subdirectory beside the workers", async () => {
  const { start, launch } = await site({ pm_id: "0" });
  await start({ name: "shop" });
  const other = launch({ name: "blog", PORT: "0" });
  expect(await other.exited).toBe(1);
  expect(other.stderr).toContain("SM_STORAGE_IN_USE");
});

// Only root may mount a disk of its own, on Linux.
const canMount = process.platform === "linux" && process.getuid?.() === 0;

test.runIf(canMount)(
  "a first start on a full disk says so, and stores once there is room",
  async () => {
    const disk = join(tempFolder(), "disk");
    mkdirSync(disk);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=8m", "tmpfs", disk]);
    whenOver(() => void execFileSync("umount", ["-l", disk]));
    writeFileSync(join(disk, "filler"), Buffer.alloc(8 * 2 ** 20));
    const { start, logIn } = await site({ SESSION_MESH_STORAGE_DATA_DIR: join(disk, "sessions") });
    const app = await start();
    await until("it complains", () => /no space left.*SM_STORAGE_FAILING/.test(app.stderr));
    const ada = await logIn();
    rmSync(join(disk, "filler"));
    await until("it stores", () => app.stderr.includes("Can write to the storage"));
    await app.stop("SIGTERM");
    await start();
    expect(await ada()).toBe("ada");
  },
);
