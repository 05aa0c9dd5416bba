/** The library's `verify` against small sites, which the command changes by creating a file. */
import { randomUUID } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listen, runNode, startApps, dataOf, tempFolder } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import { retryIfBusy } from "../../../kit/runner/retry.js";

const BIN = join(ROOT, "packages/session-mesh/dist/command/bin.js");
const deploy = (then = ""): string[] => [
  process.execPath,
  "-e",
  `fs.writeFileSync("deployed", ""); ${then}`,
];
const LOGIN = ["--cookie-file", "cookie.txt", "--expect", "Grüß"];

type Handler = (response: ServerResponse, isDeployed: boolean, request: IncomingMessage) => unknown;

const well: Handler = (response, _, { headers }) => {
  if (!headers.cookie) response.setHeader("set-cookie", `sid=secret${randomUUID()}`);
  response.end("Grüß dich", "latin1");
};
const afterwards =
  (handler: Handler): Handler =>
  (response, isDeployed, request) =>
    (isDeployed ? handler : well)(response, isDeployed, request);
const guarded =
  (isKept: boolean, refuse: Handler = (it) => it.writeHead(401).end()): Handler =>
  (response, isDeployed, request) =>
    request.headers.cookie === "sid=secret" && (isKept || !isDeployed)
      ? well(response, isDeployed, request)
      : refuse(response, isDeployed, request);
const forgetful: Handler = (response) =>
  response.setHeader("set-cookie", `sid=secret${randomUUID()}`).end();

async function start(handler: Handler, flags: string[] = [], command = deploy()) {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "cookie.txt"), "\uFEFFCookie: sid=secret \r\n");
  const isDeployed = (): boolean => existsSync(join(cwd, "deployed"));
  const methods: unknown[] = [];
  const server = createServer((request, response) => {
    methods.push(request.method);
    handler(response, isDeployed(), request);
  });
  const words = [await listen(server), ...flags, "--after", "0.1", "--", ...command];
  return { program: runNode([BIN, "verify", ...words], { cwd }), isDeployed, methods };
}

async function expectVerdict(pattern: RegExp, ...given: Parameters<typeof start>) {
  const { program, isDeployed } = await start(...given);
  expect.soft(`${await program.exited} ${program.output}`).toMatch(pattern);
  expect(program.output).not.toContain("secret");
  return isDeployed();
}

test("verify exits with 1 for whatever a user would notice", async () => {
  let strayed = 0;
  const location = await listen(createServer((_, response) => response.end(String(++strayed))));
  const maintenance: Handler = (response, _, { url }) =>
    response.writeHead(url === "/" ? 302 : 200, { location: "/sorry;id=secret" }).end("sorry");
  const cutOff: Handler = (response) => response.write("a", () => response.destroy());
  await Promise.all([
    expectVerdict(
      /^1 .*\n +\d\d:.* failed: status 503/,
      afterwards((it) => it.writeHead(503).end()),
    ),
    expectVerdict(/^1 [^]*no complete answer/, afterwards(cutOff)),
    expectVerdict(
      /^1 [^]*another origin/,
      afterwards((it) => it.writeHead(302, { location }).end()),
    ),
    expectVerdict(
      /^1 [^]*stale/,
      afterwards((it) => it.setHeader("Session-Mesh-Stale", 1).end()),
    ),
    expectVerdict(/^1 [^]*another page/, afterwards(maintenance)),
    expectVerdict(
      /^1 [^]*without the expected/,
      afterwards((it) => it.end()),
      ["--expect", "dich"],
    ),
    expectVerdict(/^1 .* 0 failed, [1-9]\d* sessions lost/, afterwards(forgetful)),
    expectVerdict(/^1 .* 0 failed, 1 session lost/, guarded(false), LOGIN),
  ]);
  expect(strayed).toBe(0);
});

test("verify exits with 2 for what it has not seen", async () => {
  await Promise.all([
    expectVerdict(/^2 .* 0 failed, sessions not tested/, (response) => response.end()),
    expectVerdict(/^2 .* sessions not tested/, (it) =>
      it.setHeader("set-cookie", "PHPSESSID=secret").end(),
    ),
    expectVerdict(/^2 [^]*The login was not tested/, well, LOGIN),
    expectVerdict(/^2 [^]*exit code 3/, well, [], deploy("process.exit(3)")),
    expectVerdict(/^2 [^]*could not start \(ENOENT/, well, [], ["./missing"]),
  ]);
});

test("verify judges a login whose form changes each visitor's id, as Tomcat's does", async () => {
  await Promise.all([
    expectVerdict(
      /^0 .*\n.*judged by the logged-in user's text\./,
      guarded(true, forgetful),
      LOGIN,
    ),
    expectVerdict(/^1 .* 0 failed, 1 session lost/, guarded(false, forgetful), LOGIN),
  ]);
});

test("verify runs no command if the site or its input is wrong from the start", async () => {
  const ran = await Promise.all([
    expectVerdict(/^2 [^]*status 404/, (response) => response.writeHead(404).end()),
    expectVerdict(/^2 [^]*replaced the session's id[^]*login form/, forgetful),
    expectVerdict(/^2 [^]*still valid/, (response) => response.end("Log in"), LOGIN),
    expectVerdict(/^78 .*SM_CLI_VERIFY_TEXT/, well, LOGIN.slice(0, 2)),
    expectVerdict(/^78 .*ENOENT/, well, ["--cookie-file", "sid=secret", "--expect", "a"]),
  ]);
  expect(ran).not.toContain(true);
});

test(
  "verify counts each GET, keeps its rate, and keeps the command's output from its JSON",
  retryIfBusy("it measures a rate"),
  async () => {
    const startMs = performance.now();
    const command = [...deploy("console.log(process.argv[1])"), "--", "--help"];
    const { program, methods } = await start(guarded(true), [...LOGIN, "--json"], command);
    expect(await program.exited).toBe(0);
    expect(JSON.parse(program.stdout)).toMatchObject({
      ok: true,
      requests: methods.length,
      sessionsLost: 0,
    });
    expect(program.stderr).toContain("\n--help\n");
    expect(new Set(methods)).toEqual(new Set(["GET"]));
    expect(methods.length).toBeLessThan((performance.now() - startMs) / 100);
  },
);

test("Ctrl-C ends verify with 0 on three nodes in turn, and with 2 while requests hang", async () => {
  const { apps } = await startApps({
    nodes: 3,
    routes: (app) => app.get("/", (req, res) => res.json((dataOf(req).n = randomUUID()))),
  });
  let [turn, isHanging] = [0, false];
  const runs = await Promise.all([
    start(
      (response, _, request) => apps[turn++ % 3]?.server.emit("request", request, response),
      [],
      [],
    ),
    start((...given) => isHanging || well(...given), [], []),
  ]);
  for (const { program } of runs)
    await program.until("it waits", () => /Ctrl-C/.test(program.stderr));
  isHanging = true;
  expect(await Promise.all(runs.map(({ program }) => program.stop("SIGINT")))).toEqual([0, 2]);
});
