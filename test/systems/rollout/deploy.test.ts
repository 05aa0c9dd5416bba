/** `session-mesh deploy` and `rollback`, with folders for hosts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Program, tempFolder } from "../../kit/index.js";
import {
  atTerminal,
  siteCommand,
  TOOL_PAUSES,
  writeTools,
} from "../../kit/sites/shipped-scripts.js";

const ODD_WAR = "-it's a:shop##2 $HOME.war";
const HOSTS = ["a", "b", "refuses", "new", "swapped", "slow", "sudoless", "old", "last", "tty"];

/**
 * What `session-mesh` does on a host. Only `new` and `swapped` name their releases, and on `swapped`
 * another job replaces the file. On `slow`, the user presses Ctrl-C. Only `b` has /shop-2.
 * `old` and `last` have 0.19, and `last` has the last Tomcat that serves.
 */
const ON_HOST = `
  [ "$host" != tty ] || [ -t 0 ] || { echo "sudo: sorry, you must have a tty" >&2; exit 1; }
  if [ "$3" = --releases ]; then
    [ "$host" != old ] || { echo "unknown option '--releases'" >&2; exit 78; }
    exec cat releases
  fi
  case "$host $*" in
    "old "*--alone* | "last "*--alone*) echo "unknown option '--alone'" >&2; exit 78 ;;
    "last "*) echo "(SM_RELEASE_LAST_MACHINE)" >&2; exit 1 ;;
    *--app*) ;;
    "b "*shop-2.war*) ;;
    *shop-*) echo "(SM_RELEASE_WHICH_APP)" >&2; exit 1 ;;
  esac
  [ "$host" != swapped ] || echo other >"$3"
  case $host in
    new | swapped) echo "Release: 1 -> 2"; exec echo "SHA-256 of the WAR: $(sha256sum <"$3" | cut -c-64)" ;;
    slow) kill -INT 0 ;;
    sudoless) echo "sudo: a password is required" >&2; exit 1 ;;
  esac
  printf '%s|' "$host" "$@" "$(cat "$3")"; [ "$host" != refuses ]`;

/** `file` is the site file. A pause of 99 is interrupted. Returns the exit code and the output. */
async function run(file: string, words: string[], isAtTerminal = false): Promise<string> {
  const cwd = tempFolder();
  for (const name of [...HOSTS, "target"]) mkdirSync(join(cwd, name));
  const wars = ["shop", "shop-1.6", "shop-2", "shop-admin"].map((name) => `target/${name}.war`);
  for (const name of [...wars, ODD_WAR]) writeFileSync(join(cwd, name), "release");
  for (const [host, current, previous] of ["a32", "b21", ["tty", "2", "1"]]) {
    const release = (name?: string) => ({ name, sha256: name, file: "previous" });
    const history = { current: release(current), previous: release(previous), changedAtMs: 1 };
    const all = [{ name: "/shop", app: "/shop", ...history }];
    writeFileSync(join(cwd, host!, "releases"), `Releases: ${JSON.stringify(all)}\n`);
    writeFileSync(join(cwd, host!, "previous"), previous!);
  }
  const far = writeTools(join(cwd, "far"), {
    "session-mesh": ON_HOST,
    sudo: 'printf "sudo %s " "$1" >&2; shift; exec "$@"',
  });
  const PATH = writeTools(join(cwd, "tools"), {
    "session-mesh": siteCommand(cwd, file),
    scp: '[ -d "${2%:}" ] || { echo ssh: No route to host >&2; exit 255; }; cp "$1" "${2%:}/"',
    ssh: `cd "$1" && host=$1 PATH=${far} sh -c "$2"`,
    curl: "exit 7",
    sleep: '[ "$1" != 99 ] || kill -INT 0; echo "pause $1"',
  });
  const options = { cwd, env: { PATH, ...TOOL_PAUSES } };
  const program = isAtTerminal
    ? new Program("script", atTerminal(`session-mesh ${words.join(" ")}`), options)
    : new Program("session-mesh", words, options);
  const text = `${await program.exited} ${program.stdout}${program.stderr}`;
  return text.trim().replaceAll(/\r?\n/g, "; ");
}

const SHOP = ["deploy", "target/shop.war"];

test("deploys to each host in turn, with the pause after each", async () => {
  expect(await run("hosts=a b", SHOP)).toMatch(
    "0 a|tomcat|deploy|./shop.war|release|pause 6; b|tomcat|deploy|./shop.war|release|pause 6;",
  );
});

test("hands the WAR's name and each flag on as it is", async () => {
  const words = ["deploy", "--path", "/?a='1'&b=`c` *", "--", ODD_WAR];
  expect(await run("hosts=a\npause=12", words)).toMatch(
    `0 a|tomcat|deploy|./${ODD_WAR}|--path|/?a='1'&b=\`c\` *|release|pause 12;`,
  );
});

test("runs the command through sudo, and hands on the file's settings unless a flag names them", async () => {
  const file = "hosts=a\nsudo=yes\nwait=300\napp=/shop\npath=/health\ntomcat=/opt/t";
  expect(await run(file, SHOP)).toMatch(
    /^0 a.tomcat.deploy...shop.war.--path..health.--tomcat..opt.t.--wait.300.release.*sudo -n$/,
  );
  expect(await run(file, [...SHOP, "--wait=9m", "--path=/x", "--tomcat=/y"])).toMatch(
    "./shop.war|--wait=9m|--path=/x|--tomcat=/y|release|",
  );
  expect(await run(file, [...SHOP, "--app=/admin"])).not.toContain("health");
});

test.each([
  ["a b", "shop-1.6", /^0 a\S+1.6.war.--app..shop.release.*; b\S+1.6.war.--app..shop.[^(]*$/],
  ["b", "shop-2", /^0 b.tomcat.deploy...shop-2.war.release/],
  ["a", "shop-admin", /^1 a: not changed; .SM_RELEASE_WHICH_APP/],
])(
  "on %s, %s.war goes to the site's application only if no other fits",
  async (hosts, name, end) => {
    expect(await run(`hosts=${hosts}\napp=/shop`, ["deploy", `target/${name}.war`])).toMatch(end);
  },
);

test("leaves --alone out for a host of 0.19, and never forces it instead", async () => {
  expect(await run("hosts=old a", [...SHOP, "--alone", "--restart"])).toMatch(
    "0 old|tomcat|deploy|./shop.war|--restart|release|pause 6; a|tomcat|deploy|./shop.war|--alone|",
  );
  expect(await run("hosts=last", [...SHOP, "--alone"])).toMatch(
    /^1 last: not changed; .*Stopped.*has no --alone\. Upgrade it, or add --force/,
  );
});

test("shows each step and the result at a terminal", async () => {
  expect(await run("hosts=a new", SHOP, true)).toMatch(
    /^0 \[1.2\] a: copying shop\.war.*\[2.2\] new: deploying.*Done\.; a: unknown.*; new: 1 -> 2$/,
  );
});

test.each([[SHOP], [["rollback"]]])(
  "%j gives ssh the terminal that sudo can require",
  async (words) => {
    expect(await run("hosts=tty", words, true)).toMatch(/^0 /);
    expect(await run("hosts=tty", words)).toMatch(/^1 .*sudo has refused/);
  },
);

test.each([
  ["hosts=new b\npause=99", /is on: new; new: 1 -> 2; b: not changed$/],
  ["hosts=new slow b", /is on: new; new: 1 -> 2; slow: unknown.*goes on there.*; b: not changed$/],
])("after Ctrl-C with %j, it says what it knows of each host", async (file, expected) => {
  const output = await run(file, SHOP, true);
  expect(output).toMatch(/^130 .*Interrupted\./);
  expect(output).toMatch(expected);
});

test.each([
  ["a refuses b", /refuses: not changed; b: not changed; Stopped.*failed on refuses\..* on: a$/],
  ["a off b", /b: not changed; .*Stopped.*not copied to off\..*is off.* is on: a$/],
  ["new swapped b", /b: not changed; Stopped.*swapped has deployed another.* on: new$/],
  ["sudoless a", /a: not changed; .*failed on sudoless\. sudo has refused[^;]*$/],
])("with the hosts %s, it stops, and says which have the release", async (hosts, expected) => {
  const output = await run(`hosts=${hosts}`, SHOP);
  expect(output).toMatch(/^1 /);
  expect(output).toMatch(expected);
});

test.each([
  ["", SHOP, /^78 .*SM_SITE_HOSTS/],
  ["hosts=a", ["deploy"], /^78 .*WAR is missing/],
  ["hosts=a", ["tomcat", "deploy"], /^78 .*WAR is missing/],
  ["hosts=a", [...SHOP, "--releases"], /^78 .*unknown option/],
  ["hosts=a", ["deploy", "target"], /^1 a: not changed; Stopped, because target is no file/],
])("refuses %j with %j before it copies anything", async (file, words, expected) => {
  expect(await run(file, words)).toMatch(expected);
});

test("rolls back only the host that got the new release, through the deploy's sudo rule", async () => {
  expect(await run("hosts=a b\nsudo=yes", ["rollback", "--restart"])).toMatch(
    "0 Rolling /shop back from 3 to 2 on: a; a|tomcat|deploy|previous|--restart|--app|/shop|2|pause 6; a: unknown -> 2; b: 2, not changed; sudo -n",
  );
});

test("rolls no host back if one cannot tell its releases", async () => {
  expect(await run("hosts=a old", ["rollback"])).toMatch(
    /^1 a: not changed; old: not changed; .*old has a package without rollback.* tomcat deploy \S+\.previous/,
  );
});
