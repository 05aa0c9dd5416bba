/** The guide's recipes for login libraries, each as a new project on two machines with sidecars. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { Browser, freePort, Program, scratchDirectory, whenOver } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { copyProject } from "../../../kit/packed/pinned.js";
import { BUILT, type Sidecar, startSidecar } from "../../../kit/sidecars/sidecars.js";
import { type Project, PROJECTS, SITE } from "./projects.js";

vi.setConfig({ testTimeout: 300_000, hookTimeout: 600_000 });

const SECRET = "k3Jx9Qw7Lm2Zp8Rt5Vb1Nc6Hd4Fg0YsAeUiO";
const ENVIRONMENT = {
  PATH: process.env["PATH"],
  NODE_ENV: "production",
  SESSION_MESH_STORAGE_DATA_DIR: "off",
  HOST: "127.0.0.1",
  AUTH_SECRET: SECRET,
  BETTER_AUTH_SECRET: SECRET,
  BETTER_AUTH_URL: SITE,
  ASTRO_TELEMETRY_DISABLED: "1",
  NUXT_TELEMETRY_DISABLED: "1",
};

async function run(...args: ConstructorParameters<typeof Program>): Promise<void> {
  const program = new Program(...args);
  expect(await program.exited, program.output).toBe(0);
}

async function create(folder: string, heading: string, { files, build }: Project): Promise<void> {
  const blocks = blocksOf(sectionOf("docs/guides/LOGIN-LIBRARIES.md", heading), "js");
  const recipe = Object.fromEntries(
    blocks.map((code) => [code.slice(3, code.indexOf("\n")), code]),
  );
  const all = { "package.json": '{ "type": "module" }', ...files, ...recipe };
  for (const [name, code] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), code);
  }
  if (build) await run(process.execPath, build, { cwd: folder, env: ENVIRONMENT });
}

interface Machine {
  readonly origin: string;
  readonly app: Program;
  readonly sidecar: Sidecar;
}

/** The sidecar has no disk, so its sessions come from `peer`. */
async function startMachine(folder: string, project: Project, peer?: Machine): Promise<Machine> {
  const password = crypto.randomUUID();
  const config = {
    listen: { port: 0 },
    seeds: peer ? [peer.sidecar.mesh] : [],
    drain: { readinessDelayMs: 0 },
    ackDeadlineMs: 10_000,
    redis: { listen: "127.0.0.1:0", password },
  };
  // Better Auth sends scripts, and the kit's bundle has no Lua.
  const sidecar = await startSidecar(config, BUILT);
  whenOver(() => sidecar.stop());
  const PORT = String(await freePort());
  const REDIS_URL = `redis://:${password}@127.0.0.1:${sidecar.address.port}`;
  const env = { ...ENVIRONMENT, PORT, REDIS_URL };
  const app = new Program(process.execPath, [project.main], { cwd: folder, env });
  whenOver(() => app.stop());
  const origin = `${SITE}:${PORT}`;
  await app.untilAnswers(origin + project.me, 200);
  return { origin, app, sidecar };
}

async function isIn({ me }: Project, { origin, app }: Machine, user: Browser): Promise<boolean> {
  const { status, text } = await user.get(origin + me);
  expect(status, app.output).toBe(200);
  return text.includes("@shop.test");
}

async function expectLinksToWorkOnce(project: Project, a: Machine, b: Machine): Promise<void> {
  for (let round = 0; round < 15; round++) {
    const link = await project.linkFor(a.origin, new Browser(), "ada@shop.test");
    const clicks = [a, b].map(async (machine) => {
      const user = new Browser();
      await user.get(machine.origin + link);
      return isIn(project, machine, user);
    });
    expect((await Promise.all(clicks)).filter(Boolean)).toHaveLength(1);
  }
}

async function expectOneRateLimit(a: Machine, b: Machine): Promise<void> {
  const visits = Array.from({ length: 30 }, (_, at) =>
    new Browser().get(`${(at % 2 ? a : b).origin}/api/auth/ok`),
  );
  expect((await Promise.all(visits)).filter(({ status }) => status === 200)).toHaveLength(7);
}

const isNodeOld = Number.parseInt(process.versions.node) < 24;

describe.skipIf(isNodeOld)("login libraries (they need Node 24)", () => {
  let scratch: ReturnType<typeof scratchDirectory>;
  beforeAll(async () => {
    scratch = scratchDirectory();
    copyProject(join(import.meta.dirname, "dependencies"), scratch.path);
    const flags = ["--no-audit", "--no-fund", "--prefer-offline"];
    await run("npm", ["install", ...flags], { cwd: scratch.path });
  });
  afterAll(() => scratch.remove());

  test.each(Object.entries(PROJECTS).filter(([, { dev }]) => dev))(
    "%s finds its sidecar in .env in development",
    async (heading, project) => {
      const folder = join(scratch.path, `${heading}-dev`);
      await create(folder, heading, { ...project, build: undefined });
      const sidecar = await startSidecar({ listen: { port: 0 }, redis: { listen: "127.0.0.1:0" } });
      whenOver(() => sidecar.stop());
      writeFileSync(join(folder, ".env"), `REDIS_URL=redis://127.0.0.1:${sidecar.address.port}\n`);
      const port = String(await freePort());
      const words = [...project.dev!, "--host", "127.0.0.1", "--port", port];
      const env = { ...ENVIRONMENT, NODE_ENV: "development" };
      const app = new Program(process.execPath, words, { cwd: folder, env, detached: true });
      whenOver(() => app.stop());
      const [origin, user] = [`${SITE}:${port}`, new Browser()];
      await app.untilAnswers(origin + project.me, 200);
      await user.get(origin + (await project.linkFor(origin, user, "ada@shop.test")));
      expect(await isIn(project, { origin, app, sidecar }, user)).toBe(true);
    },
  );

  test.each(Object.entries(PROJECTS))(
    "%s keeps logins and logouts through a rolling restart",
    async (heading, project) => {
      const folder = join(scratch.path, heading.replace(/\W/, ""));
      await create(folder, heading, project);
      let a = await startMachine(folder, project);
      let b = await startMachine(folder, project, a);
      const [staying, leaving] = [new Browser(), new Browser()];
      await staying.get(b.origin + (await project.linkFor(a.origin, staying, "ada@shop.test")));
      await leaving.get(a.origin + (await project.linkFor(b.origin, leaving, "bob@shop.test")));
      expect(await isIn(project, b, leaving)).toBe(true);
      const cookies = new Map(leaving.cookies);
      await project.logOut(b.origin, leaving);
      const visit = async (machine: Machine): Promise<void> => {
        expect(await isIn(project, machine, staying)).toBe(true);
        expect(await isIn(project, machine, new Browser({ cookies }))).toBe(false);
      };
      for (let restarts = 0; restarts < 2; restarts++) {
        await visit(a);
        await a.app.stop("SIGTERM");
        await Promise.all([a.sidecar.stop("SIGTERM"), visit(b)]);
        await visit(b);
        [a, b] = [b, await startMachine(folder, project, b)];
      }
      await visit(b);
      if (heading.includes("Auth")) await expectLinksToWorkOnce(project, a, b);
      if (heading === "Better Auth") await expectOneRateLimit(a, b);
    },
  );
});
