/** The built command against real nodes, as an operator uses it. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import fastifyCookie from "@fastify/cookie";
import fastify from "fastify";
import fastifySession from "fastify-session-11-2";
import { createMemoryStorage, type Mesh, type MeshOptions } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import { MeshStore } from "session-mesh/express-session";
import { beforeEach, expect, test, vi } from "vitest";
import { SidecarProcess } from "../../../kit/sidecars/sidecars.js";
import { ROOT } from "../../../kit/sources.js";
import {
  closedLater,
  Program,
  startNode,
  stored,
  tempFolder,
  whenOver,
} from "../../../kit/index.js";
import type { Live } from "../../../kit/races.js";
import { atTerminal } from "../../../kit/sites/shipped-scripts.js";

const BIN = join(ROOT, "packages/session-mesh/dist/command/bin.js");
const SIDECAR = join(ROOT, "apps/cli/dist/main.js");
const SHARED = { secret: "0123456789abcdef".repeat(4), listen: { host: "127.0.0.1", port: 0 } };
const PATIENT = { timeout: 15_000 };
let folder: string;
let control: string;

beforeEach(() => {
  folder = tempFolder();
  control = join(folder, "control");
  vi.stubEnv("SESSION_MESH_CONTROL_DIR", control);
});

/** Resolves with the exit code, a blank, and the output. */
function run(line: string, input = "", bin = BIN): Promise<string> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [bin, ...line.split(" ")], (error, out, said) => {
      resolve(`${error?.code ?? 0} ${out}${said}`);
    });
    child.stdin?.end(input);
  });
}

const start = (node: string, options: MeshOptions = {}): Promise<Mesh> =>
  startNode({ ...SHARED, node, userAttribute: "user", joinGraceMs: 1, ...options });

function configFile(options: object): string {
  const file = join(folder, "mesh.json");
  writeFileSync(file, JSON.stringify({ ...SHARED, ...options }));
  return file;
}

test("the command finds and ends sessions, and drains any node but the last", async () => {
  const a = await start("a");
  const b = await start("b", { seeds: [a.address] });
  await expect
    .poll(() => run("status"), PATIENT)
    .toMatch(/^0 No problem found: 2 nodes.*\nb +up +\d/s);
  const id = await stored(a, { user: "ada" });
  await stored(a, { user: "bob" });
  await stored(a, { user: "eve" });
  const cookie = `Cookie: theme=dark; sid=s%3A${id}.signature\n`;
  expect(await run("sessions")).toMatch(/^0 a has 3 live sessions/);
  const found = await run("sessions --stdin", cookie);
  expect(found).toMatch(/^0 Found 1.*\na +live.*\nb +live/s);
  expect(found).not.toContain('"ada"');
  expect(await run("logout", cookie)).toMatch(/^0 Ended 1 session. All/);
  expect(b.sessions.open(id).status).toBe("destroyed");
  expect(await run("logout", cookie)).toMatch(/^1 No session found/);
  expect(await run("sessions --stdin", cookie)).toMatch(
    /^1 The session was logged out.*b +logged out/s,
  );
  expect(await run("sessions --stdin --json", cookie)).toMatch(/^1 .*"reason":"logged-out"/);
  expect(await run("logout --user bob --json")).toBe('0 {"ok":true,"ended":1,"unconfirmed":[]}\n');
  expect(await run("drain")).toMatch(/^78 .*--node: a, b/);
  expect(await run("drain --node b")).toMatch(/^0 b may stop now/);
  expect(await run("drain --node a")).toMatch(/^1 Do not stop a/);
  expect([a.readiness().ready, b.readiness().ready]).toEqual([true, false]);
});

test("the command finds and ends a session of @fastify/session 11.2 only by its current cookie", async () => {
  const app = closedLater(fastify());
  const store = new MeshStore(await start("a"));
  const options = { secret: SHARED.secret, store, cookie: { secure: false } };
  await app.register(fastifyCookie).register(fastifySession, options as never);
  app.get("/*", async (request) => {
    if (request.url === "/login") await request.session.regenerate();
    if (request.url === "/login") (request.session as Live).user = "ada";
    return (request.session as Live).user ?? "nobody";
  });
  const visit = async (url: string, cookie = "") => {
    const { body, headers } = await app.inject({ url, headers: { cookie } });
    return { body, cookie: String(headers["set-cookie"]).split(";")[0] };
  };
  const { cookie: before } = await visit("/");
  expect(await run("sessions --stdin", before)).toMatch(/^0 Found 1 live/);
  const { cookie } = await visit("/login", before);
  expect(await run("sessions --stdin", before)).toMatch(/^1 .*was replaced.*\na +replaced/s);
  expect(await run("logout", before)).toMatch(/^1 No session found/);
  expect(await run("sessions --stdin", cookie?.slice(0, 60))).toMatch(/^1 No session was found/);
  expect(await run("sessions --stdin", `Cookie: a=b; ${cookie}`)).toMatch(/^0 Found 1 live/);
  expect((await visit("/", cookie)).body).toBe("ada");
  expect(await run("logout", cookie)).toMatch(/^0 Ended 1 session/);
  expect((await visit("/", cookie)).body).toBe("nobody");
});

test("`sessions` refuses an empty file and a blank line, reads UTF-16, and counts under cron", async () => {
  const id = await stored(await start("a"), { user: "ada" });
  writeFileSync(join(folder, "empty"), "");
  writeFileSync(join(folder, "wide"), `\ufeffsid=${id}\r\n`, "utf16le");
  const results = [];
  for (const input of ["< empty", "echo |", "< wide", "true |"]) {
    const line = `${input} "$0" "$1" sessions`;
    const shell = new Program("sh", ["-c", line, process.execPath, BIN], { cwd: folder });
    results.push(`${await shell.exited} ${shell.output}`);
  }
  const expected = [/^78 .*no cookie/, /^78 .*no cookie/, /^0 Found 1 live/, /^0 a has 1 live/];
  expect(results).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

// The options of `script` are those of Linux.
test.runIf(process.platform === "linux")(
  "`sessions` reads a long line from a terminal whole",
  async () => {
    const id = await stored(await start("a"), { user: "ada" });
    const terminal = new Program(
      "script",
      atTerminal(`${process.execPath} ${BIN} sessions --stdin`),
    );
    whenOver(() => terminal.stop());
    await terminal.untilPrinted(/Cookie or session id: /);
    terminal.child.stdin?.write(`consent=${"x".repeat(4_500)}; sid=${id}\r`);
    expect([await terminal.exited, terminal.output]).toEqual([
      0,
      expect.stringContaining("Found 1 live"),
    ]);
  },
);

test.runIf(process.platform === "linux")(
  "`sessions` keeps a typed cookie out of a redirected standard error",
  async () => {
    const id = await stored(await start("a"), { user: "ada" });
    const log = join(tempFolder(), "log");
    const terminal = new Program(
      "script",
      atTerminal(`${process.execPath} ${BIN} sessions --stdin 2>${log}`),
    );
    whenOver(() => terminal.stop());
    terminal.child.stdin?.write(`sid=${id}\r`);
    await terminal.exited;
    expect(terminal.output).toContain("Found 1 live");
    expect(readFileSync(log, "utf8")).toBe("Cookie or session id: ");
  },
);

test("--users prints names as text, and only through the control socket", async () => {
  const a = await start("a");
  const user = "\u001b[2Jeve\nA_KEY=1\u202e";
  const id = await stored(a, { user, pin: "sesame" });
  await stored(a, { cart: [] });
  const [text, json] = [await run("sessions --users"), await run("sessions --users --json")];
  expect(text).toContain(String.raw`\u001b[2Jeve\u000aA_KEY=1\u202e  -`);
  expect(text).toMatch(/^0 1 user is logged in\..*1 session has no known user.*`userAttribute`/s);
  expect(JSON.parse(json.slice(2)).users).toMatchObject([{ user, sessions: 1 }]);
  for (const hidden of [id, "sesame", "\u001b", "\u202e"])
    expect(text + json).not.toContain(hidden);
  const admin = closedLater(createAdmin(a));
  const url = await admin.listen({ port: 0 });
  expect(await run(`sessions --users ${url}`)).toMatch(/^78 .*only on this machine/);
  expect((await fetch(`${url}/users`)).status).toBe(404);
});

test("the command ends a sidecar's key, and reports its wrong clock and then its death", async () => {
  const a = await start("a");
  await start("b", { seeds: [a.address] });
  const config = { ...SHARED, node: "c", seeds: [a.address], redis: { listen: "127.0.0.1:0" } };
  const clock = "data:text/javascript,const now=Date.now;Date.now=()=>now()+300000";
  const sidecar = new SidecarProcess({
    config,
    directory: folder,
    environment: process.env,
    program: ["--import", clock, SIDECAR],
  });
  whenOver(() => sidecar.stop());
  const { redis } = await sidecar.places();
  await expect.poll(() => run("status"), PATIENT).toMatch(/^1 The clock of c is 5 min ahead/);
  const client = connect(Number(redis[0]?.split(":")[1]), "127.0.0.1");
  client.write("SET sess:0123456789abcdefgh x EX 900\r\n");
  await once(client, "data");
  expect(await run("logout --node c", "sid=0123456789abcdefgh", SIDECAR)).toMatch(/^0 Ended 1/);
  client.write("GET sess:0123456789abcdefgh\r\n");
  expect(String(await once(client, "data"))).toBe("$-1\r\n");
  client.destroy();
  await sidecar.stop();
  expect(await run("logout", await stored(a, { user: "ada" }))).toMatch(
    /^2 Ended 1 session. Not confirmed by c/,
  );
  expect(await run("status")).toMatch(/^1 a has not reached c/);
  const lagOf = (name: string): unknown =>
    a.status().members.find(({ node }) => node === name)?.lagMs;
  expect(lagOf("c")).toBeGreaterThan(500);
  expect(lagOf("b")).toBe(0);
});

test("an admin token lets the command report a full disk and a near limit, but not drain", async () => {
  const memory = createMemoryStorage();
  const write = (): Promise<void> => Promise.reject(new Error("ENOSPC"));
  const storage = {
    place: "full",
    open: async () => Object.assign(await memory.open(), { write }),
  };
  const a = await start("a", { storage, limits: { sessionsMax: 10 } });
  const admin = closedLater(createAdmin(a, { token: SHARED.secret }));
  const url = await admin.listen({ port: 0 });
  for (let i = 0; i < 9; i++) stored(a, { user: "ada" }).catch(() => {});
  expect(await run(`status ${url}`)).toMatch(/^69 .*SESSION_MESH_ADMIN_TOKEN/);
  vi.stubEnv("SESSION_MESH_ADMIN_TOKEN", SHARED.secret);
  await expect
    .poll(() => run(`status ${url}`), PATIENT)
    .toMatch(/^1 a cannot write.*ENOSPC.*90 % of sessionsMax/s);
  const headers = { authorization: `Bearer ${SHARED.secret}` };
  expect((await fetch(`${url}/drain`, { method: "POST", headers })).status).toBe(405);
});

test("doctor tests both directions without joining, and status names a wrong idKey", async () => {
  const a = await start("a");
  const other = { seeds: [a.address], idKey: "fedcba9876543210".repeat(4) };
  expect(await run(`doctor --config ${configFile({ seeds: [a.address] })}`)).toMatch(
    /^0 .*can dial.*same idKey/s,
  );
  const closed = await start("closed");
  await closed.close();
  const wrong = configFile({ ...other, advertise: closed.address });
  expect(await run(`doctor --config ${wrong}`, "", SIDECAR)).toMatch(
    /^1 .*cannot dial.*another idKey/s,
  );
  expect(a.status().members).toHaveLength(1);
  await start("b", other);
  await expect.poll(() => run("status"), PATIENT).toMatch(/^1 .*same `idKey`/);
});

test("the control socket is removed with its node, and is not created in a folder open to others", async () => {
  const a = await start("a");
  expect(statSync(control).mode & 0o777).toBe(0o700);
  expect(readdirSync(control)).toHaveLength(1);
  await a.close();
  chmodSync(control, 0o755);
  await start("b");
  expect(readdirSync(control)).toEqual([]);
  expect(await run("status")).toMatch(/^78 .*mode 0700/);
});
