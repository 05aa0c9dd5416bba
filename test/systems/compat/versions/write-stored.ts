/**
 * `write-stored.ts CHECKOUT`: lets the version that is built in CHECKOUT write its fixture to
 * test/quick/compat/stored. Its library, its sidecar and its jar do all the writing.
 */
import { deepStrictEqual } from "node:assert";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { freePort, Program, scratchDirectory, until } from "@session-mesh/rig";
import express from "express";
import type { Mesh } from "session-mesh";
import { peersOf } from "../../../kit/nodes/links.js";
import { RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { ROOT } from "../../../kit/sources.js";
import * as content from "../../../kit/compat/content.js";
import { Browser } from "../../tomcat/browser.js";
import { TomcatFactory } from "../../../kit/sites/tomcats.js";
import { onScratchMachine, TOMCAT_BASE } from "./scratch-machine.js";

if (!process.argv[2]) throw new Error("Name the folder of a version that is installed and built.");
const checkout = resolve(process.argv[2]);
const library = join(checkout, "packages/session-mesh");
const { version } = JSON.parse(readFileSync(join(library, "package.json"), "utf8"));
const out = join(ROOT, "test/quick/compat/stored", version);
if (existsSync(out)) throw new Error(`${out} exists, and a version's fixture never changes.`);

const released: typeof import("session-mesh") = await import(
  pathToFileURL(join(library, "dist/index.js")).href
);
const scratch = scratchDirectory();
const inScratch = (name: string): string => join(scratch.path, name);
const [meshPort, redisPort] = [await freePort(), await freePort()];
const ACKED = { acks: "all", deadlineMs: 60_000 } as const;
const programs: Program[] = [];

function run(script: string, ...words: string[]): Program {
  const env = { SESSION_MESH_CONTROL_DIR: inScratch("control") };
  const program = new Program(process.execPath, [join(checkout, script), ...words], { env });
  programs.push(program);
  return program;
}

async function startSidecar(): Promise<Program> {
  const config = {
    ...content.CLUSTER,
    node: "a",
    listen: { host: "127.0.0.1", port: meshPort },
    redis: { listen: `127.0.0.1:${redisPort}` },
    storage: { dataDir: inScratch("data") },
    ackDeadlineMs: ACKED.deadlineMs,
    peersFile: inScratch("peers.json"),
  };
  writeFileSync(inScratch("sidecar.json"), JSON.stringify(config), { mode: 0o600 });
  const sidecar = run("apps/cli/dist/main.js", "serve", "--config", inScratch("sidecar.json"));
  await sidecar.untilPrinted(/^.*\n/);
  return sidecar;
}

/** Runs `work` on a node of the library, whose sessions the sidecar stores. */
async function withApp<T>(work: (app: Mesh) => Promise<T>, name = "app"): Promise<T> {
  const app = await released.createMesh({
    ...content.CLUSTER,
    node: name,
    listen: { host: "127.0.0.1", port: await freePort() },
    seeds: [`127.0.0.1:${meshPort}`],
  });
  await until("the app is linked", () =>
    app.status().members.some(({ node, isLinked }) => node === "a" && isLinked),
  );
  await until("peers.json names it", () => existsSync(inScratch("peers.json")));
  return work(app).finally(() => app.close());
}

async function withRedis<T>(work: (client: RespConnection) => Promise<T>): Promise<T> {
  const client = await RespConnection.open({ port: redisPort });
  return work(client).finally(() => client.close());
}

const send = (lines: readonly string[]): Promise<void> =>
  withRedis(async (client) => {
    for (const line of lines) await client.say(line);
  });

async function create(app: Mesh, value: object): Promise<string> {
  const session = app.sessions.create();
  Object.assign(session.value, value);
  await session.commit(ACKED);
  return session.id;
}

async function load(app: Mesh, id: string) {
  const found = await app.sessions.load(id);
  if (found.status !== "found") throw new Error(`The version has lost a session: ${found.status}`);
  return found.session;
}

/** Writes `NOTED`. Both commits are in one iteration of the event loop, so neither node knows the other's. */
async function overlap(one: Mesh, two: Mesh): Promise<string> {
  const id = await create(one, content.NOTED.before);
  const [deleting, changing] = [await load(one, id), await load(two, id)];
  delete deleting.value["user"];
  Object.assign(changing.value["user"] as object, { role: "admin" });
  for (const { value } of [deleting, changing]) value["menu"] = [...content.NOTED.after.menu];
  await Promise.all([deleting.commit(ACKED), changing.commit(ACKED)]);
  const shown = JSON.parse(JSON.stringify((await load(one, id)).value));
  deepStrictEqual(shown, content.NOTED.after);
  return id;
}

async function writeNoted(): Promise<string[]> {
  return withApp((one) =>
    withApp(async (two) => {
      await until("the apps are linked", () => peersOf(one).includes(two.node));
      return [await overlap(one, two)];
    }, "app-2"),
  );
}

async function logInAtTomcat(): Promise<NonNullable<content.About["tomcat"]>> {
  const factory = new TomcatFactory("10", join(checkout, "packages/tomcat/src/main/java"));
  const user = new Browser();
  try {
    const keyFile = inScratch("key.txt");
    writeFileSync(keyFile, content.TOMCAT_KEY);
    const manager = { timeoutMs: 30_000, allow: "*", keyFile, sealed: true };
    const tomcat = await factory.start(redisPort, { manager });
    await user.get(tomcat, "/secure");
    await user.get(tomcat, "/j_security_check", { j_username: "ada", j_password: "lovelace" });
    for (const path of ["/secure", "object?name=cart&value=shop.Cart", "add?name=list&value=a"]) {
      await user.get(tomcat, path);
    }
  } finally {
    await factory.close();
  }
  return withRedis(async (client) => {
    const [key] = (await client.call("KEYS", "tomcat:*")) as [string];
    return { id: user.id!, key, fields: await content.fieldsOf(client, key) };
  });
}

/** Returns the `Cookie` header of a browser that has logged in. */
async function logInAtExpress(app: Mesh): Promise<string> {
  const { meshSession }: typeof import("session-mesh/express") = await import(
    pathToFileURL(join(library, "dist/adapters/express.js")).href
  );
  const site = express()
    .use(meshSession(app, { secret: content.COOKIE_SECRET, acks: 0 }))
    .use((request, response) => {
      Object.assign(request.session, content.BROWSER_SESSION);
      response.end();
    });
  const port = await freePort();
  const server = createServer(site).listen(port, "127.0.0.1");
  await once(server, "listening");
  const { headers } = await fetch(`http://127.0.0.1:${port}/`);
  server.close().closeAllConnections();
  return headers
    .getSetCookie()
    .map((line) => line.split(";")[0])
    .join("; ");
}

/** What `init` and `tomcat install` write, with its owners and modes, but without the jar. */
function setUpMachine(): Buffer {
  const script = `
    session-mesh init --no-start --address 127.0.0.1 </dev/null >&2
    session-mesh tomcat install ${TOMCAT_BASE} >&2
    tar -cz etc/session-mesh* var/lib/session-mesh ${TOMCAT_BASE.slice(1)}/conf`;
  return onScratchMachine(checkout, script);
}

function keepDirectory(how: string, ...files: string[]): void {
  mkdirSync(inScratch(`out/${how}`));
  for (const name of files) {
    const bytes = gzipSync(readFileSync(inScratch(`data/${name}`)), { level: 9 });
    writeFileSync(inScratch(`out/${how}/${name}.gz`), bytes);
  }
}

async function write(): Promise<content.About> {
  let sidecar = await startSidecar();
  const ids: Record<string, string> = {};
  const loggedOutId = await withApp(async (app) => {
    for (const [name, value] of Object.entries(content.SESSIONS))
      ids[name] = await create(app, value);
    return create(app, { user: "bob" });
  });
  const cookies = await withApp(logInAtExpress);
  const notedIds = await writeNoted();
  await send(content.WRITES[0]);
  await sidecar.stop("SIGTERM");

  // These changes are in the journal, on top of the records from before.
  sidecar = await startSidecar();
  const tomcat = await logInAtTomcat();
  await withApp(async (app) => {
    for (const id of Object.values(ids)) {
      const session = await load(app, id);
      for (const views of [1, 2, 3]) {
        session.value["views"] = views;
        await session.commit(ACKED);
      }
    }
    await (await load(app, loggedOutId)).destroy(ACKED);
  });
  notedIds.push(...(await writeNoted()));
  await send(content.WRITES[1]);
  const backup = run(
    "packages/session-mesh/dist/command/bin.js",
    "backup",
    inScratch("out/sessions.backup"),
  );
  if ((await backup.exited) !== 0) throw new Error(backup.output);
  await sidecar.stop("SIGKILL");
  keepDirectory("crashed", "sessions.mdb", "sessions.journal");
  sidecar = await startSidecar();
  await sidecar.stop("SIGTERM");
  keepDirectory("stopped", "sessions.mdb");
  for (const name of ["peers.json", "peers.machines.json"]) {
    cpSync(inScratch(name), inScratch(`out/${name}`));
  }
  return {
    writtenAt: new Date().toISOString(),
    ids,
    notedIds,
    loggedOutId,
    tomcat,
    cookies,
  };
}

try {
  mkdirSync(inScratch("out"));
  writeFileSync(inScratch("out/machine.tar.gz"), setUpMachine());
  writeFileSync(inScratch("out/about.json"), `${JSON.stringify(await write(), undefined, 2)}\n`);
  cpSync(inScratch("out"), out, { recursive: true });
  console.info(`Wrote ${out}`);
} finally {
  await Promise.all(programs.map((program) => program.stop()));
  scratch.remove();
}
