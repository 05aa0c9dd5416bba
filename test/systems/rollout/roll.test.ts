/** `session-mesh roll` behind proxies that answer in different ways. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePort, listen, Program, tempFolder } from "../../kit/index.js";
import { BUILT } from "../../kit/sidecars/sidecars.js";
import { atTerminal, TOOL_PAUSES, writeTools } from "../../kit/sites/shipped-scripts.js";

const SITE = "shop.example.com";
const asked: string[] = [];

/**
 * A status, or several for one request after the other, where 0 resets the connection. `off` has no open port, `hangs` never
 * answers, `drops` closes each connection, and `named` serves only as `SITE`.
 */
async function hostThat(manner: string): Promise<string> {
  if (manner === "off") return `127.0.0.1:${await freePort()}`;
  const statuses = manner.split(">").map(Number);
  const server = createServer(({ headers, socket, url = "" }, response) => {
    asked.push(url);
    if (manner === "drops") socket.destroy();
    else if (statuses[0] === 0 && statuses.shift() === 0) socket.resetAndDestroy();
    else if (manner === "named") response.writeHead(headers.host === SITE ? 200 : 404).end();
    else if (manner !== "hangs")
      response.writeHead(statuses.length > 1 ? statuses.shift()! : statuses[0]!).end();
  });
  return new URL(await listen(server)).host;
}

/** The command line for these settings. A name such as http_proxy is a variable instead. */
function commandOf(settings: Record<string, string | boolean>, words: string[]): string[] {
  const flags = Object.entries<string | boolean>({
    page: "/META-INF/session-mesh/ready",
    ...settings,
  })
    .filter(([name, value]) => value !== false && /^[a-z]+$/.test(name))
    .map(([name, value]) => (value === true ? `--${name}` : `--${name}=${value}`));
  return [...BUILT, "roll", ...flags, ...words];
}

/** Returns the exit code, the calls of `ssh` and the pauses, and the message. Hosts are a, b and c. */
async function roll(site: string, variables: object = {}, words = ["restart", "it"], tools = {}) {
  const hosts = await Promise.all(site.split(" ").map(hostThat));
  const folder = tempFolder();
  const PATH = writeTools(folder, {
    ssh: '[ "$1" = -G ] || echo "$2;"; [ "$2" != fail ]',
    sleep: '[ "$1" = 1 ] || echo "pause $1;"',
    // The last option holds.
    curl: `exec /usr/bin/curl "$@" ${site.includes("hangs") ? "-m 3" : ""}`,
    ...tools,
  });
  writeFileSync(join(folder, ".curlrc"), "fail");
  const env = { PATH, HOME: folder, ...TOOL_PAUSES, ...variables };
  const command = commandOf({ hosts: hosts.join(" "), ...variables }, words);
  const program = new Program(process.execPath, command, { env });
  const text = `${await program.exited} ${program.stdout}${program.stderr}`
    .replaceAll("\n", " ")
    .trim();
  return hosts.reduce((all, host, index) => all.replaceAll(host, "abc"[index]!), text);
}

const alone = (host: string): string =>
  `Only ${host} is in hosts. If it is the last host that serves, its users are interrupted.`;
const BOTH = "0 a: restart it; pause 6; b: restart it; pause 6;";

test.each([
  ["200 200", BOTH],
  ["204 200", BOTH],
  ["503>502>503>200 200", BOTH],
  // Apache's ErrorDocument is a URL.
  ["200>302>302>200 200", BOTH],
  // A host that starts.
  ["200>0>0>404>200 200", BOTH],
])("with hosts that answer %s, it runs the command on each", async (site, expected) => {
  expect(await roll(site)).toBe(expected);
});

test.each(["200", "503>200"])("with one host that answers %s, it warns, and runs", async (site) => {
  const output = await roll(site);
  expect(output).toContain(alone("a"));
  expect(output.replace(alone("a"), "")).toMatch(/^0 +a: restart it; pause 6; *$/);
});

test.each([
  ["200 503", /only a serves\. http:\/\/b\S+ answers 503/],
  ["200 off", /only a serves.*no connection/],
  ["200 hangs", /only a serves.*in time/],
  ["503 503", /no host serves.*list one at a time/],
  ["off 500", /no host serves/],
  // Apache redirects to https, or asks for a password, even while its Tomcat is down.
  ["301 301", /\S+ answers 301\. Exempt/],
  ["200 302", /\S+ answers 302/],
  ["401 401", /\S+ answers 401/],
  ["named named", /\S+ answers 404\. Set site/],
  ["404", /\S+ answers 404/],
  ["200 200 404", /http:\/\/c\S+ answers 404/],
  ["429 200", /\S+ answers 429/],
  ["200 drops", /only a serves.*ends the connection/],
])("with hosts that answer %s, it runs nothing", async (site, reason) => {
  expect(await roll(site)).toMatch(new RegExp(`^1 Stopped, because ${reason.source}`));
});

test.each([
  ["200>503 200", /^1 a: restart it; Stopped, because a does not serve after.*503\. Raise wait/],
  ["200>302 200", /^1 a: restart it; Stopped, because a does not serve after.*302/],
  ["200>404 200", /^1 a: restart it; Stopped, because a does not serve after.*404\. Set site/],
  ["200>200>503 200", /^1 a: restart it; pause 6; Stopped, because only b serves/],
])("with hosts that answer %s, it leaves the second alone", async (site, expected) => {
  expect(await roll(site)).toMatch(expected);
});

test("does not wait out the time for an application that Tomcat reports as failed", async () => {
  let count = 0;
  const server = createServer((_, response) => {
    count++;
    response.writeHead(503, { "session-mesh-roll": "failed=1" }).end();
  });
  const variables = { hosts: new URL(await listen(server)).host, page: "/ready?app=/shop" };
  expect(await roll("off", variables)).toMatch(/^1 .*has failed to start on \S+ Read Tomcat's log/);
  expect(count).toBeLessThan(20);
});

test.each([
  ["Unit tomcat1.service not found.", 5, /The exit code is 5\.$/],
  ["sudo: a password is required", 1, /sudo has refused.* password\.$/],
  ["ada@a: Permission denied (publickey).", 255, /refused the login.* key\. .*on no host\.$/],
  ["Host key verification failed.", 255, /known_hosts\. .*on no host\.$/],
  ["ssh: connect to host a port 22: No route to host", 255, /off out of hosts.*on no host\.$/],
  ["Cannot execute command-line and remote command.", 255, /RemoteCommand.*on no host\.$/],
  ["kex_exchange_identification: Connection closed by remote host", 255, /jump.*on no host\.$/],
  ["Connection to a closed by remote host.", 255, /lost its connection.*still be running there\.$/],
])("names the cause if the command fails with %j", async (message, code, cause) => {
  const output = await roll("200 200", {}, ["it"], { ssh: `echo '${message}' >&2; exit ${code}` });
  expect(output).toContain(`1 a: ${message} Stopped, because the command failed on a.`);
  expect(output).toMatch(cause);
});

test("names the site, and uses no proxy", async () => {
  const proxy = `http://${await hostThat("200")}`;
  const variables = { site: SITE, http_proxy: proxy, ALL_PROXY: proxy };
  expect(await roll("named named", variables)).toBe(BOTH);
  expect(await roll("named 503", variables)).toMatch(/^1 Stopped, because only a serves/);
});

test("takes a page with its port, a pause, and a host with its user", async () => {
  const page = `:${(await hostThat("200")).split(":")[1]}/shop/?a=[1]&b=*`;
  expect(await roll("off", { hosts: "root@127.0.0.1 ", page, pause: "12" })).toMatch(
    /^0 .*root@127.0.0.1: restart it; pause 12;/,
  );
  expect(asked.at(-1)).toBe("/shop/?a=[1]&b=*");
});

test("counts the time of a slow answer towards wait", async () => {
  const curl = '/bin/sleep 1.1; exec /usr/bin/curl "$@"';
  expect(await roll("200>503>503>503>200 200", { wait: "3" }, ["it"], { curl })).toMatch(
    /^1 a: it; Stopped.*Raise wait/,
  );
});

test("waits longer than two minutes for a server only if `wait` is raised", async () => {
  const slow = `200>${"503>".repeat(125)}200 200`;
  expect(await roll(slow)).toMatch(/^1 a: restart it; Stopped.*Raise wait/);
  expect(await roll(slow, { wait: "130" })).toBe(BOTH);
});

test("gives the whole command to sudo, as it is", async () => {
  const tools = {
    ssh: 'sh -c "$2"',
    sudo: '[ "$1" = -n ] && shift && WHO=root exec "$@"',
  };
  const words = [`echo "it's $WHO" && echo "$WHO;"`];
  expect(await roll("200 200", { sudo: true }, words, tools)).toBe(
    `0${["a", "b"].map((it) => ` ${it}: it's root ${it}: root; pause 6;`).join("")}`,
  );
});

test("asks the address that ssh's configuration has for a name that DNS lacks", async () => {
  const [one, two] = await Promise.all(["200", "200"].map(hostThat));
  const config = join(tempFolder(), "config");
  writeFileSync(config, `Host web-1 twin\n  HostName ${one}\nHost web-2\n  HostName ${two}\n`);
  const tools = {
    ssh: `[ "$1" != -G ] || exec /usr/bin/ssh -F '${config}' "$@"; echo "$2;"`,
    // As without DNS, but no question leaves this machine.
    curl: 'case "$*" in *127.0.0.1*) exec /usr/bin/curl "$@" ;; esac; exit 6',
  };
  expect(await roll("off", { hosts: "web-1 ada@web-2" }, ["restart"], tools)).toBe(
    "0 web-1: restart; pause 6; ada@web-2: restart; pause 6;",
  );
  expect(await roll("off", { hosts: "web-1 other" }, ["restart"], tools)).toMatch(
    /^1 Stopped, because the name in http:..other\S+ cannot be resolved/,
  );
  expect(await roll("off", { hosts: "web-1 twin" }, ["restart"], tools)).toMatch(
    /^1 Stopped, because one server answers for both web-1 and twin.*on no host\.$/,
  );
});

test("runs nothing if two names lead to one address", async () => {
  const host = await hostThat("200");
  const hosts = `${host} ${host.replace("127.0.0.1", "localhost")}`;
  expect(await roll("off", { hosts })).toMatch(/^1 Stopped, because one server answers for both/);
});

test("does not take the end of ssh's tunnel for a host that hangs", async () => {
  const [first, hung, tunnel] = await Promise.all(["200", "hangs", "200"].map(hostThat));
  const ssh = `[ "$1" != -G ] || exec echo hostname ${tunnel}; echo "$2;"`;
  expect(await roll("hangs", { hosts: `${first} ${hung}` }, ["restart"], { ssh })).toMatch(
    /^1 Stopped, because only \S+ serves.*in time/,
  );
});

test("asks each host for an https page under the site's name, and checks the certificate", async () => {
  const folder = tempFolder();
  const [key, cert] = [join(folder, "key"), join(folder, "cert")];
  const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=${SITE} -keyout ${key} -out ${cert}`;
  execFileSync("openssl", request.split(" "), { stdio: "ignore" });
  const statuses: Record<string, number> = { "127.0.0.1": 200, "127.0.0.2": 200 };
  const port = await freePort();
  for (const address of Object.keys(statuses)) {
    const options = { key: readFileSync(key), cert: readFileSync(cert) };
    const server = createTlsServer(options, ({ headers }, response) => {
      response.writeHead(headers.host === `${SITE}:${port}` ? statuses[address]! : 404).end();
    });
    await once(server.listen(port, address), "listening");
    onTestFinished(() => void server.close());
  }
  const untrusting = { hosts: "127.0.0.1 127.0.0.2", page: `https://${SITE}:${port}/ready` };
  const variables = { ...untrusting, CURL_CA_BUNDLE: cert };
  expect(await roll("off", variables)).toMatch(/^0 127.0.0.1: restart.*127.0.0.2: restart/);
  expect(await roll("off", untrusting)).toMatch(/^1 Stopped.*does not trust the certificate/);
  statuses["127.0.0.2"] = 503;
  expect(await roll("off", variables)).toMatch(/^1 Stopped, because only 127.0.0.1 serves/);
});

describe("with reboots", () => {
  /** After the command, which ends with `code`, the host is still up for two tries, and off for two. */
  const rebooting = (code: number, newId = "$((100 + tries / 5))") => ({
    ssh: `while [ "$1" = -o ]; do shift 2; done
      file="$HOME/tries-$1"
      if [ "\${2%% *}" != cat ]; then echo "$2;"; echo 0 >"$file"; exit ${code}; fi
      tries=0
      [ ! -e "$file" ] || { tries=$(($(cat "$file") + 1)); echo $tries >"$file"; }
      case $tries in 3 | 4) exit 255 ;; esac
      echo "Welcome, at try $tries"
      echo 00000000-0000-0000-0000-000000000${newId}`,
    sleep: '[ "$1" = 1 ] && echo -n . || echo "pause $1;"',
  });

  test.each([0, 255])(
    "it waits for a new boot id after exit code %i, and for the page",
    async (code) => {
      expect(await roll("200>503>200 200", { reboots: true }, ["reboot"], rebooting(code))).toBe(
        "0 a: reboot; .....pause 6; b: reboot; ....pause 6;",
      );
    },
  );

  test("it leaves the second host alone if the first keeps its boot id", async () => {
    const variables = { reboots: true, wait: "8" };
    expect(await roll("200 200", variables, ["reboot"], rebooting(0, "100"))).toMatch(
      /^1 a: reboot; \.{8}Stopped, because a is not back from a reboot after 8 s/,
    );
  });

  test("it stops at a command that fails", async () => {
    expect(await roll("200 200", { reboots: true }, ["reboot"], rebooting(1))).toBe(
      "1 a: reboot; Stopped, because the command failed on a. The exit code is 1.",
    );
  });

  test("it runs nothing on a host that does not tell its boot id", async () => {
    expect(
      await roll("200 200", { reboots: true }, ["reboot"], {
        ssh: "echo ssh: No route to host >&2; exit 255",
      }),
    ).toMatch(/^1 .*Stopped, because a does not tell its boot id.*its users are interrupted/);
  });
});

describe("with Tomcats that tell their state", () => {
  const WELL = "checks=regular peers=1 serving=1";
  const CUT = "checks=regular peers=0 serving=1";
  const OUT = "checks=stopped peers=1 serving=1";
  const FAILED = "checks=regular peers=1 failed=1";
  const STARTING = "checks=regular peers=1 starting=1";
  const COPIED = `${WELL} starting=1`;
  const LATE_AGAIN = `${WELL} late=2|${WELL} unloaded=2`;

  /**
   * Each host is its facts before the command, and after "|" those after it. ">" separates the facts
   * of successive answers. Returns the exit code, the hosts that ran the command, and the output.
   */
  async function rollOver(
    site: string[],
    isStrict: boolean,
    terminal?: Record<string, string>,
    variables = {},
  ) {
    const cwd = tempFolder();
    const hosts = await Promise.all(
      site.map(async (text, index) => {
        const [before = [], after = before] = text.split("|").map((each) => each.split(">"));
        const server = createServer(({ headers }, response) => {
          const left = existsSync(join(cwd, headers.host!)) ? after : before;
          const facts = left.length > 1 ? left.shift()! : left[0]!;
          if (facts && headers["session-mesh-roll"])
            response.setHeader(
              "session-mesh-roll",
              facts.includes("node") ? facts : `${facts} node=${index}`,
            );
          response.writeHead(Number(/503|404/.exec(facts)?.[0] ?? 200)).end();
        });
        return new URL(await listen(server)).host;
      }),
    );
    const PATH = writeTools(cwd, { ssh: 'touch "$1"', sleep: ":", ...terminal });
    const options = {
      cwd,
      env: { PATH, ...TOOL_PAUSES },
    };
    const settings = { hosts: hosts.join(" "), force: !isStrict, wait: "20", ...variables };
    const command = commandOf(settings, ["it"]);
    const line = [process.execPath, ...command].map((word) => `'${word}'`).join(" ");
    const program = terminal
      ? new Program("script", atTerminal(line), options)
      : new Program(process.execPath, command, options);
    const code = await program.exited;
    if (!terminal) expect(program.stdout).toBe("");
    const ran = hosts.filter((host) => existsSync(join(cwd, host))).join(" ");
    const text = `${code} [${ran}] ${program.output}`.replaceAll("\r\n", "\n").trim();
    return hosts.reduce((all, host, index) => all.replaceAll(host, "abc"[index]!), text);
  }

  test.each([
    ["a healthy site", [WELL, WELL]],
    ["an upgrade from a jar that tells nothing", [`|${WELL}`, `|${WELL}`]],
    ["a rollback to that jar", [`${WELL}|`, `${WELL}|`]],
    ["two Tomcats with one sidecar", [`${CUT} node=1`, `${CUT} node=1`]],
    ["a link that returns", [`${WELL}|${CUT}>${CUT}>${CUT}>${WELL}`, WELL]],
    [
      "a balancer that takes a host back late",
      [WELL, `${WELL}>${`${WELL} balancer=alone>`.repeat(20)}${WELL}`],
    ],
    ["health checks that return", [WELL, `${OUT}>${OUT}>${WELL}`]],
    ["a site whose checks have all stopped", [OUT, OUT]],
    ["one of three hosts in maintenance", [WELL, OUT, WELL]],
    ["a maintenance beside a host that tells nothing", [WELL, OUT, ""]],
    ["a maintenance beside an unlisted machine", [WELL.replace("s=1", "s=2"), OUT]],
    ["an application that the command repairs", [`${FAILED}|${WELL}`, WELL]],
    ["an application that has failed everywhere", [FAILED, FAILED]],
    ["an application that the command removes", [`${WELL} serving=2|${WELL}`, WELL]],
    ["a servlet that has always failed", [`${WELL} unloaded=2`, `${WELL} unloaded=2`]],
    ["that servlet, if the command connects its Tomcat", [`${WELL}|${WELL} unloaded=2`, WELL]],
    [
      "a repair that leaves a servlet failed, as it is on the other host",
      [`${FAILED} loaded=3|${WELL} loaded=3 unloaded=2`, `${WELL} loaded=3 unloaded=2`],
    ],
    ["a copied WAR that starts", [`${WELL}|${COPIED}>${COPIED}>${WELL}`, WELL]],
    ["an application that starts slowly", [`${WELL}|${STARTING}>${STARTING}>${WELL}`, WELL]],
  ])("it passes %s in silence", async (_, site) => {
    expect(await rollOver(site, true)).toBe(site.length === 2 ? "0 [a b]" : "0 [a b c]");
  });

  test.each([
    ["at once", FAILED],
    ["after a slow start", `${STARTING}>${STARTING}>${STARTING}>${FAILED}`],
    ["when Tomcat tries a copied WAR", `${`${COPIED}>`.repeat(10)}${FAILED}`],
    ["during the pause", `${WELL}>${FAILED}`],
    ["and so does the page", `${FAILED} 503`],
  ])("it stops even with --force if an application fails %s", async (_, after) => {
    expect(await rollOver([`${WELL}|${after}`, WELL, WELL], false)).toMatch(
      /^1 \[a\] Stopped, because an application that served on a has failed.*\n.*run on: a$/,
    );
  });

  test.each([
    ["at once", FAILED],
    ["during the pause", `${WELL}>${FAILED}`],
  ])("it fails if an application on the last host fails %s", async (_, after) => {
    expect(await rollOver([WELL, `${WELL}|${after}`], false)).toMatch(
      /^1 \[a b\] .*on b has failed/,
    );
  });

  test("it runs nothing if one Tomcat answers at two addresses", async () => {
    expect(await rollOver([`${WELL} server=1`, `${WELL} server=1`], false)).toMatch(
      /^1 \[\] .*one server/,
    );
  });

  test("it stops if a servlet fails, even beside one that has always failed", async () => {
    const site = [`${WELL} loaded=2 unloaded=3|${WELL} unloaded=2 unloaded=3`, WELL];
    expect(await rollOver(site, false)).toMatch(
      /^1 \[a\] Stopped, because a servlet that ran on a/,
    );
  });

  test.each([
    ["fails after the command", [LATE_AGAIN, LATE_AGAIN, LATE_AGAIN], "a"],
    ["has failed on the other host", [LATE_AGAIN, `${WELL} unloaded=2`], ""],
  ])("it stops if a servlet that started late %s", async (_, site, ran) => {
    expect(await rollOver(site, true)).toMatch(
      new RegExp(`^1 \\[${ran}\\] Stopped, because a servlet.*--force`),
    );
  });

  test("a repeated roll stops at a failed servlet that the other host's release lacks", async () => {
    const page = { page: "/META-INF/session-mesh/ready?app=/shop" };
    const site = [`${WELL} unloaded=3`, `${WELL} loaded=2`];
    expect(await rollOver(site, true, undefined, page)).toMatch(/^1 \[a\] .*failed to start on a/);
    const always = [`${WELL} unloaded=3`, `${WELL} unloaded=3`];
    expect(await rollOver(always, true, undefined, page)).toBe("0 [a b]");
  });

  test("it passes if the last host answers 404 only after its pause", async () => {
    expect(await rollOver([WELL, `${WELL}|${WELL}>404`], true)).toBe("0 [a b]");
  });

  test.each([
    ["a partition", [CUT, CUT], "", "no peer on: a b."],
    ["one isolated sidecar of three", [WELL, WELL, CUT], "", "no peer on: c."],
    ["a partition that the command causes", [`${WELL}|${CUT}`, WELL], "a", "no peer on: a."],
    ["a maintenance of the second host", [WELL, OUT], "", "checks only a"],
    ["a maintenance of the first host", [OUT, WELL], "", "checks only b"],
    [
      "a maintenance that a monitor hides",
      [`${WELL} checker=haproxy`, `${WELL} checker=other`],
      "",
      "checks only a",
    ],
    ["a maintenance of two hosts", [OUT, WELL, OUT], "", "stopped on: a c."],
    ["a drain in HAProxy", [`${WELL} balancer=alone`, WELL], "", "uses only one of a b"],
    ["a host that the balancer does not take back", [`${WELL}|${OUT}`, WELL], "a", "only b"],
    ["an application that stays failed", [FAILED, WELL], "a", "has failed on a"],
    ["a servlet that stays failed", [`${WELL} unloaded=2`, `${WELL} loaded=2`], "a", "failed on a"],
    [
      "a renamed servlet that fails",
      [`${WELL} loaded=2|${WELL} unloaded=3`, WELL],
      "a",
      "to start",
    ],
    ["a failed servlet elsewhere", [`${WELL} loaded=2`, `${WELL} unloaded=2`], "", "failed on b"],
    ["a start that hangs", [`${WELL}|${STARTING}`, WELL], "a", "still starting on a"],
  ])("at %s, it stops, and with --force it warns once", async (_, site, ran, cause) => {
    const finished = ran ? `on: ${ran}` : "on no host.";
    expect(await rollOver(site, true)).toMatch(
      new RegExp(
        `^1 \\[${ran}\\] Stopped, because .*${cause}.*--force COMMAND\\.\\s.*run ${finished}$`,
      ),
    );
    expect(await rollOver(site, false)).toMatch(
      new RegExp(`^0 \\[a b( c)?\\] Warning: .*${cause}.*$`),
    );
  });

  test("at a terminal, it shows each step and the result", async () => {
    expect(await rollOver([WELL, WELL], false, {})).toMatch(
      /^0 \[a b\] The lock .*\n(\[1.2\] a: .*\n){4}(\[2.2\] b: .*\n){4}Done\. The command has run on: a b$/,
    );
  });

  test("at a terminal, it counts down once, and gives the terminal to the command", async () => {
    const site = [`${CUT} failed=2`, `${CUT} serving=2`];
    const output = await rollOver(site, false, { ssh: 'touch "$1"; [ ! -t 0 ] || echo the input' });
    expect(output).toMatch(/^0 \[a b\].*Warning.*in 20 s.*the input.*Warning.*Done, with warn/s);
    expect(output.match(/Going on in/g)).toHaveLength(20);
  });

  test("Ctrl-C during the countdown runs nothing", async () => {
    const sleep = 'echo >>naps; [ "$(wc -l <naps)" != 12 ] || kill -INT 0';
    expect(await rollOver([CUT, CUT], false, { sleep })).toMatch(
      /^130 \[\].*in 19 s.*\nInterrupted/s,
    );
  });

  test("it notices a host that has stopped during the countdown", async () => {
    const site = [CUT, `${`${CUT}>`.repeat(11)}503`];
    expect(await rollOver(site, false, {})).toMatch(/^1 \[\].*in 1 s.*only a serves/s);
  });
});

test.each([
  [{ wait: "soon" }, ["restart"], "--wait"],
  [{ hosts: " " }, ["restart"], "--hosts has no valid value"],
  [{ pause: "long" }, ["restart"], "--pause has no valid value"],
  [{ page: "shop/" }, ["restart"], "--page has no valid value"],
  [{}, [], "COMMAND is missing"],
  [{}, [" "], "SM_SITE_COMMAND"],
])("refuses %j with %j before it runs anything", async (settings, words, reason) => {
  expect(await roll("200 200", settings, words)).toMatch(new RegExp(`^78 .*${reason}`));
});
