/** Sessions on a developer's machine: kept over a restart without an option, and nowhere else. */
import { appendFile, cp, mkdir, readdir, rm, stat, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { createMemoryStorage, type Mesh, type MeshOptions } from "session-mesh";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { checkOptions } from "../../../../packages/session-mesh/src/settings/options.js";
import { openDevelopmentStorage } from "../../../../packages/session-mesh/src/node/development-storage.js";
import {
  Browser,
  type Program,
  runNode,
  startNode,
  stored,
  tempFolder,
  whenOver,
} from "../../../kit/index.js";

const REPOSITORY = fileURLToPath(new URL("../../../..", import.meta.url));
const CACHE = "node_modules/.cache/session-mesh";
const home = process.cwd();

let folder = "";

beforeEach(async () => {
  folder = tempFolder();
  await mkdir(join(folder, "node_modules"));
  whenOver(() => process.chdir(home));
});

/** What the file lies in; nothing where there is none. */
const kept = (): Promise<string[]> => readdir(join(folder, CACHE)).catch(() => []);

describe("an app", () => {
  const port = 26_000 + (process.pid % 500) * 2;
  let browser: Browser;

  /** Starts the app as a developer does; `args` are node's. */
  async function start(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Program> {
    const packages = join(REPOSITORY, "packages/session-mesh");
    await symlink(packages, join(folder, "node_modules/session-mesh")).catch(() => {});
    const express = join(packages, "node_modules/express");
    await symlink(express, join(folder, "node_modules/express")).catch(() => {});
    await writeFile(join(folder, "package.json"), '{ "type": "module" }');
    await cp(
      join(REPOSITORY, "test/processes/session-mesh/storage/watched-app.js"),
      join(folder, "app.js"),
    );
    return runNode([...args, "app.js"], {
      cwd: folder,
      // `--watch` starts a child, which must end too.
      detached: true,
      env: {
        ...process.env,
        NODE_ENV: "",
        PORT: String(port),
        MESH_PORT: String(port + 1),
        ...env,
      },
    });
  }

  /** Visits until a process answers that is not `last`. */
  async function visit(last = ""): Promise<{ node: string; visits: string }> {
    return vi.waitFor(async () => {
      const response = await browser.fetch(`http://127.0.0.1:${port}/`);
      const [node = "", visits = ""] = (await response.text()).split(" ");
      if (node === last) throw new Error("it has not restarted yet");
      return { node, visits };
    });
  }

  beforeEach(() => {
    browser = new Browser();
  });

  test("keeps its user logged in when node --watch restarts it", async () => {
    await start(["--watch"]);
    const first = await visit();
    expect(first.visits).toBe("1");
    await appendFile(join(folder, "app.js"), "// saved\n");
    expect(Number((await visit(first.node)).visits)).toBeGreaterThan(1);
    expect((await stat(join(folder, CACHE))).mode & 0o777).toBe(0o700);
  });

  test("keeps an answered write through a kill when NODE_ENV is development", async () => {
    const app = await start([], { NODE_ENV: "development" });
    await visit();
    expect((await visit()).visits).toBe("2");
    await app.stop();
    await start([], { NODE_ENV: "development" });
    expect((await visit()).visits).toBe("3");
  });

  test.each([
    ["closes its node", "await mesh.close();", "absent"],
    ["exits", "process.exit(1);", "absent"],
    [
      "closes its node on a signal",
      `process.on("SIGTERM", () => mesh.close()); process.kill(process.pid);`,
      "found",
    ],
  ])("that %s finds its session again only after a signal", async (_, end, status) => {
    const index = pathToFileURL(join(REPOSITORY, "packages/session-mesh/dist/index.js"));
    const script = `const mesh = await (await import("${index}")).createMesh();
      console.log((await mesh.sessions.load("id")).status);
      await mesh.sessions.createUnder("id").commit();
      ${end}`;
    await writeFile(join(folder, "script.mjs"), script);
    for (const expected of ["absent", status]) {
      const run = runNode(["script.mjs"], {
        cwd: folder,
        env: { ...process.env, NODE_ENV: "development" },
      });
      await run.exited;
      expect(run.output).toBe(`${expected}\n`);
    }
  });

  test("is told of NODE_ENV=development when a restart loses its sessions", async () => {
    const index = pathToFileURL(join(REPOSITORY, "packages/session-mesh/dist/index.js"));
    const script = `import { drainOnSignal, meshFromEnv } from "${index}";
      const mesh = await meshFromEnv();
      await mesh.sessions.createUnder("id").commit();
      drainOnSignal(mesh);
      process.kill(process.pid);`;
    await writeFile(join(folder, "script.mjs"), script);
    for (const NODE_ENV of ["", "development"]) {
      const run = runNode(["script.mjs"], { cwd: folder, env: { ...process.env, NODE_ENV } });
      expect(await run.exited, run.output).toBe(NODE_ENV ? 0 : 1);
      expect(run.output.includes("set NODE_ENV=development")).toBe(!NODE_ENV);
    }
  });

  test("writes no files outside development", async () => {
    await start([]);
    expect((await visit()).visits).toBe("1");
    expect(await kept()).toEqual([]);
  });
});

describe("a node", () => {
  const lines: string[] = [];

  async function start(options: MeshOptions = {}): Promise<Mesh> {
    process.chdir(folder);
    vi.stubEnv("NODE_ENV", "development");
    return startNode({ log: (line) => void lines.push(line), ...options });
  }

  const write = (mesh: Mesh) => stored(mesh, { user: "ada" });

  beforeEach(() => {
    lines.length = 0;
  });

  test("writes no development file when it has its own storage", async () => {
    await write(await start({ storage: createMemoryStorage() }));
    expect(await kept()).toEqual([]);
  });

  test("writes no development file when it has peers on other machines", async () => {
    process.chdir(folder);
    vi.stubEnv("NODE_ENV", "development");
    const owner = { cluster: "default", idKey: new Uint8Array(32) };
    const options = checkOptions({ seeds: ["127.0.0.1:7946", "10.0.0.6:7946"] });
    expect(await openDevelopmentStorage(options, owner)).toBeUndefined();
    expect(await kept()).toEqual([]);
  });

  test("does not create node_modules when the app has none", async () => {
    await rm(join(folder, "node_modules"), { recursive: true });
    await write(await start());
    expect(await readdir(folder)).toEqual([]);
  });

  test("ignores a file that it cannot read, says so once, and goes on", async () => {
    const first = await start();
    await write(first);
    await first.close({ drain: false });
    const file = join(folder, CACHE, (await kept())[0] ?? "", "sessions");
    await writeFile(file, "something else\n{\n");
    const second = await start();
    const id = await write(second);
    await second.close({ drain: false });
    expect(lines).toEqual([expect.stringMatching(/Cannot read the sessions in /)]);
    expect((await start()).sessions.open(id).status).toBe("found");
  });

  test("does not touch the file of another running node, or of a node with another port", async () => {
    const first = await start();
    const id = await write(first);
    const second = await start();
    expect(second.sessions.open(id).status).not.toBe("found");
    expect(lines).toEqual([expect.stringContaining("another node of this program")]);
    const port = 27_000 + (process.pid % 900);
    await write(await start({ listen: { port } }));
    expect((await kept()).length).toBe(2);
  });
});
