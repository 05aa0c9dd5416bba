/** `session-mesh deploy` and `session-mesh roll`, with substitutes for ssh and for the Tomcats. */
import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort, listen, Program, tempFolder } from "../../kit/index.js";
import {
  atTerminal,
  siteCommand,
  TOOL_PAUSES,
  writeTools,
} from "../../kit/sites/shipped-scripts.js";

const WELL = "serving=a";
const LOCAL_LOCK = /The lock for .* is only local.*\r?\n/;

/**
 * Each host is its facts before the command, and after "|" those after it. The digests that begin
 * with `a` belong to /shop, and the others to lesser applications.
 */
async function openSite(site = [WELL, WELL], settings = "app=/shop", tools: object = {}) {
  const cwd = tempFolder();
  const asked: string[] = [];
  const hosts = await Promise.all(
    site.map(async (text, index) => {
      const [before = "", after = before] = text.split("|");
      const server = createServer(({ url = "", headers }, response) => {
        asked.push(`${headers.host} ${url}`);
        const all = (existsSync(join(cwd, hosts[index]!)) ? after : before).split(" ");
        const isNamed = url.endsWith("?app=/shop");
        const facts = all.filter((fact) => !isNamed || !/=[b-f]$/.test(fact)).join(" ");
        response.setHeader("session-mesh-roll", `${facts} node=${index}`);
        response.writeHead(isNamed && !facts.includes(WELL) ? 503 : 200).end();
      });
      return new URL(await listen(server)).host;
    }),
  );
  writeFileSync(join(cwd, "shop.war"), "release");
  const PATH = writeTools(join(cwd, "tools"), {
    "session-mesh": siteCommand(cwd, `hosts=${hosts.join(" ")}\n${settings}`),
    ssh: 'touch "$1"; echo "$2"',
    scp: ":",
    sleep: '[ "$1" = 1 ] || echo "pause $1"',
    ...tools,
  });
  const start = (line: string, variables = {}) =>
    new Program("sh", ["-c", line], { cwd, env: { PATH, ...TOOL_PAUSES, ...variables } });
  /** Returns the exit code and the output, with a and b for the hosts. */
  const run = async (line: string, variables = {}): Promise<string> => {
    const program = start(line, variables);
    const text = `${await program.exited} ${program.stdout}${program.stderr}`;
    const named = hosts.reduce((all, host, index) => all.replaceAll(host, "ab"[index]!), text);
    return named.replace(LOCAL_LOCK, "").trim().replaceAll(/\r?\n/g, "; ");
  };
  return { cwd, hosts, asked, start, run };
}

const BOTH = "0 a: it; pause 6; b: it; pause 6";
const EXPORTED = {
  hosts: "other",
  strict: "no",
  page: "/other",
  site: "other",
  pause: "1000",
  wait: "soon",
  sudo: "yes",
  reboots: "yes",
};

test("roll logs in once to each host of the file, whatever the shell has exported", async () => {
  const { run, asked } = await openSite();
  expect(await run("session-mesh roll it", EXPORTED)).toBe(BOTH);
  expect(asked.join()).not.toContain("other");
});

test("roll passes its command's flags on, and leaves the rest of a piped job alone", async () => {
  const { run } = await openSite([WELL], "app=/shop", { ssh: 'echo "$2"; cat' });
  const job = "session-mesh roll --pause 9 it --force -v --help -- x\necho rest";
  expect(await run(`echo '${job}' | bash`)).toMatch(
    /^0 a: it --force -v --help -- x; pause 9; rest; Only a/,
  );
});

test("roll refuses a maintenance, and names the flag that turns that into a warning", async () => {
  const { run } = await openSite([`${WELL} checks=regular`, `${WELL} checks=stopped`]);
  expect(await run("session-mesh roll it", EXPORTED)).toMatch(
    /^1 Stopped.*checks only a.*wait for a few health checks.*roll --force.*on no host\.$/,
  );
  expect(await run("session-mesh roll --force it", { strict: "yes" })).toMatch(
    /^0 a: it.*b: it.*Warning: the load balancer.*try again\.$/,
  );
});

test.each([
  ["a lesser application on one host", [`${WELL} serving=b`, WELL]],
  ["a lesser application that has failed everywhere", [`${WELL} failed=b`, `${WELL} failed=b`]],
  [
    "a lesser application that had failed on the last host",
    [`${WELL} serving=b`, `${WELL} failed=b`],
  ],
])("roll accepts %s without a warning", async (_, site) => {
  expect(await (await openSite(site)).run("session-mesh roll it")).toBe(BOTH);
});

test("roll only warns of a secondary application that had failed, and serves on a later host", async () => {
  const { run } = await openSite([`${WELL} failed=b`, `${WELL} serving=b`]);
  expect(await run("session-mesh roll it")).toMatch(`${BOTH}; Warning: an application or`);
});

test.each([
  ["breaks a lesser application", `${WELL} serving=b|${WELL} failed=b`, "served on a has failed"],
  ["breaks a lesser servlet", `${WELL} loaded=b|${WELL} unloaded=b`, "servlet that ran on a"],
  ["removes the main application", `${WELL}|`, "a does not serve"],
  ["does not repair the main application", "failed=a", "has failed to start on a"],
  ["does not repair its servlet", `${WELL} unloaded=a1`, "may break it.*--force"],
])("roll stops after a command that %s", async (_, first, reason) => {
  const { run } = await openSite([first, `${WELL} loaded=a1`], "app=/shop\nwait=20");
  expect(await run("session-mesh roll it")).toMatch(new RegExp(`^1 a: it; Stopped.*${reason}`));
});

test("roll does not count a host whose main application has failed", async () => {
  const { run } = await openSite([WELL, "failed=a serving=b"]);
  expect(await run("session-mesh roll it")).toMatch(/^1 Stopped, because only a serves/);
});

test("roll needs the main application or a page", async () => {
  const { run, asked } = await openSite(undefined, "");
  expect(await run("session-mesh roll it")).toMatch(/^78 .*SM_SITE_APP\)$/);
  expect(await run("session-mesh roll --page /ready.php --site shop.example it")).toBe(BOTH);
  expect(new Set(asked)).toEqual(new Set(["shop.example /ready.php"]));
});

test.each([
  ["--port 8080", "http://web:8080"],
  ["--site https://shop.example/", "::web: .* https://shop.example"],
  ["--site https://shop.example --port 8443", "https://shop.example:8443"],
])("roll %s asks for the readiness route there", async (flags, origin) => {
  const { run } = await openSite([], "app=/a&b", { curl: 'echo "$*" >>asked; exit 7' });
  expect(await run(`session-mesh roll --hosts web --wait 1 ${flags} it; cat asked`)).toMatch(
    new RegExp(`${origin}/META-INF/session-mesh/ready\\?app=/a%26b;`),
  );
});

test("deploy passes on exactly the flags of `tomcat deploy` that were typed", async () => {
  const { run } = await openSite();
  const command = "session-mesh tomcat deploy './shop.war'";
  expect(await run("session-mesh deploy shop.war", EXPORTED)).toBe(
    `${BOTH.replaceAll("it", command)}; a: unknown -> unknown; b: unknown -> unknown`,
  );
  expect(
    await run("session-mesh deploy --no-rollback --hosts c shop.war --wait 5m --sudo --app=/x"),
  ).toBe(
    `0 c: sudo -n ${command} '--no-rollback' '--wait' '5m' '--app=/x'; pause 6; c: unknown -> unknown`,
  );
  expect(await run("session-mesh deploy other.war")).toMatch(/^1 .*Stopped.*is no file/);
});

test.each([
  ["the first is in maintenance", "checks=stopped", "checks=regular", "checks only b"],
  ["HAProxy uses only one", "balancer=alone", "balancer=alone", "uses only one of a b"],
])("deploy changes no host if %s", async (_, first, second, reason) => {
  const { run } = await openSite([`${WELL} ${first}`, `${WELL} ${second}`]);
  expect(await run("session-mesh deploy shop.war")).toMatch(
    new RegExp(`^1 a: not changed; b: not changed; Stopped.*${reason}.*--alone`),
  );
  expect(await run("session-mesh deploy shop.war --alone")).toMatch(/^0 a: .*'--alone'.*; b: /);
});

test("deploy changes no host if a later one is off, and begins with it if it only cannot ask it", async () => {
  const off = `127.0.0.1:${await freePort()}`;
  for (const [peers, expected] of [
    [1, /^1 a: not changed.*Stopped.*could not finish/],
    [2, /^0 Beginning with (\S+), where Tomcat does not answer\.; \1: session-mesh.*; a: .*; b: /],
  ] as const) {
    const { run, hosts } = await openSite([`${WELL} peers=${peers}`, `${WELL} peers=${peers}`]);
    expect(await run(`session-mesh deploy --hosts '${hosts.join(" ")} ${off}' shop.war`)).toMatch(
      expected,
    );
  }
});

test("deploy changes no host if a later one has a sidecar, but no Tomcat and no proxy", async () => {
  const stopped = `127.0.0.1:${await freePort()}`;
  const ssh = `[ "$1" != ${stopped} ] && echo "$2"`;
  const { run, hosts } = await openSite([`${WELL} peers=2`, `${WELL} peers=2`], undefined, { ssh });
  expect(await run(`session-mesh deploy --hosts '${hosts.join(" ")} ${stopped}' shop.war`)).toMatch(
    /^1 Beginning.*; a: not changed; b: not changed; Stopped, because the deploy failed on/,
  );
});

test("roll goes on beside a backup, unless one host reports that it is alone", async () => {
  const backed = `${WELL} balancer=backed`;
  expect(await (await openSite([backed, backed])).run("session-mesh roll it")).toBe(BOTH);
  const { run } = await openSite([backed, `${WELL} balancer=alone`]);
  expect(await run("session-mesh roll it")).toMatch(
    /^1 Stopped.*only one of a b.*a backup like a drained server.*roll --force.*on no host\.$/,
  );
});

test("Ctrl-C ends a roll, and the calling shell with it", async () => {
  const { run } = await openSite(undefined, undefined, { sleep: "kill -INT 0" });
  const words = atTerminal('bash -c "session-mesh roll it; echo went on"');
  expect(await run(`script ${words.map((word) => `'${word}'`).join(" ")} </dev/null`)).toMatch(
    /^130 \[1.2\] a: checking.*; ; Interrupted\.; The command has run on: a$/,
  );
});

test.each([
  ["SIGTERM", null, 1],
  ["SIGHUP", 0, 2],
] as const)(
  "after %s to a job's roll, it has the exit code %s after %i hosts",
  async (signal, end, count) => {
    const sleep = "echo pausing; exec /bin/sleep 2";
    const { start, cwd, hosts } = await openSite(undefined, undefined, { sleep });
    const program = start("exec session-mesh roll it");
    await program.until("it pauses", () => program.stdout.includes("pausing"));
    expect(await program.stop(signal)).toBe(end);
    expect(hosts.filter((host) => existsSync(join(cwd, host)))).toHaveLength(count);
  },
);

test("a roll that is the first process of a container ends at SIGTERM", async () => {
  const { run, cwd, hosts } = await openSite(undefined, undefined, {
    sleep: "kill 1; /bin/sleep 2",
  });
  expect(await run("unshare --pid --fork session-mesh roll it")).toMatch(/^143 a: it; Interrupted/);
  expect(existsSync(join(cwd, hosts[1]!))).toBe(false);
});
