/** `session-mesh deploy` and `rollback`, with folders for hosts. */
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Program, tempFolder } from "../../kit/index.js";
import { BARE_ENVIRONMENT, BUILT } from "../../kit/sidecars/sidecars.js";
import {
  atTerminal,
  siteCommand,
  TOOL_PAUSES,
  writeTools,
} from "../../kit/sites/shipped-scripts.js";

const ODD_WAR = "-it's a:shop##2 $HOME.war";
const HOSTS = "a b refuses new swapped slow sudoless tty merged judge fixed".split(" ");

/**
 * What `session-mesh` does on a host. `new`, `judge` and `swapped` print their outcomes. On
 * `swapped`, another job replaces the file. On `slow`, the user presses Ctrl-C. Only
 * `b` has /shop-2. `merged` has a terminal, which carries its errors on stdout.
 */
const ON_HOST = `
  outcome() { echo '{"outcomeOf":"tomcat deploy","app":"/shop",'"$1}"; }
  [ "$host" != merged ] || exec 2>&1
  [ "$host" != tty ] || [ -t 0 ] || { echo "sudo: sorry, you must have a tty" >&2; exit 1; }
  [ "$3" != --releases ] || { printf Welcome; exec cat releases; }
  case "$host $*" in
    *--app*) ;;
    "b "*shop-2.war*) ;;
    *shop-*) echo "(SM_RELEASE_WHICH_APP)" >&2; exit 1 ;;
  esac
  [ "$host" != swapped ] || echo other >"$3"
  case $host in
    new) outcome '"from":"1","to":"2","isChanged":true,"place":"n","behind":[{"place":"m","release":"1"}]'; exit ;;
    judge) outcome '"from":"1","to":"1","failsUsers":true'; exit 1 ;;
    swapped) outcome '"from":"1","to":"2","isChanged":true,"sha256":"'$(sha256sum <"$3" | cut -c-64)'"'; exit ;;
    slow) kill -INT 0 ;;
    sudoless) echo "sudo: a password is required" >&2; exit 1 ;;
    b) [ "$3" != previous ] || [ -z "$UNREADABLE" ] || exit 1
      [ -z "$TALKS" ] || printf 'The new release of /shop serves.\\nTo go back: previous\\n' ;;
  esac
  printf '%s|' "$@" "$(cat "$3")"; [ "$host" != refuses ]`;

/** Each host's current and previous release, and whether its last deploy was undone. */
const HISTORIES = [
  ["a", "3", "2"],
  ["b", "2", "1"],
  ["tty", "2", "1"],
  ["judge", "1", "0"],
  ["fixed", "2", "1", "undone"],
];

/** `file` is the site file. A pause of 99 is interrupted. Returns the exit code and the output. */
async function run(
  file: string,
  words: string[],
  isAtTerminal = false,
  variables = {},
): Promise<string> {
  const cwd = tempFolder();
  for (const name of [...HOSTS, "target"]) mkdirSync(join(cwd, name));
  const wars = ["shop", "shop-1.6", "shop-2", "shop-admin"].map((name) => `target/${name}.war`);
  for (const name of [...wars, ODD_WAR]) writeFileSync(join(cwd, name), "release");
  for (const [host, current, previous, undone] of HISTORIES) {
    // The WARs of these tests are the release 2.
    const sha256Of = (name = "") =>
      createHash("sha256")
        .update(name === "2" ? "release" : name)
        .digest("hex");
    const release = (name?: string) => ({ name, sha256: sha256Of(name), file: "previous" });
    const history = { current: release(current), previous: release(previous), changedAtMs: 1 };
    const all = [{ name: "/shop", app: "/shop", ...history, isUndone: undone !== undefined }];
    writeFileSync(join(cwd, host!, "releases"), `Releases: ${JSON.stringify(all)}\n`);
    writeFileSync(join(cwd, host!, "previous"), previous!);
  }
  const far = writeTools(join(cwd, "far"), {
    "session-mesh": ON_HOST,
    sudo: 'printf "sudo %s " "$1" >&2; shift; exec "$@"',
  });
  const PATH = writeTools(join(cwd, "tools"), {
    "session-mesh": siteCommand(cwd, file, BUILT[0]),
    scp: 'to=${2#*@}; [ -d "${to%:}" ] || { echo ssh: No route to host >&2; exit 255; }; cp "$1" "${to%:}/"',
    ssh: `host=\${1#*@}; cd "$host" && host=$host PATH=${far} sh -c "$2"`,
    curl: '[ -n "$SERVES" ] || exit 7; printf "|200 0.1"',
    sleep: '[ "$1" != 99 ] || kill -INT 0; echo "pause $1"',
  });
  const options = { cwd, env: { ...BARE_ENVIRONMENT, PATH, ...TOOL_PAUSES, ...variables } };
  const program = isAtTerminal
    ? new Program("script", atTerminal(`session-mesh ${words.join(" ")}`), options)
    : new Program("session-mesh", words, options);
  const text = `${await program.exited} ${program.stdout}${program.stderr}`;
  return text
    .replace(/The lock for .* is only local.*\r?\n/, "")
    .trim()
    .replaceAll(/\r?\n/g, "; ");
}

const SHOP = ["deploy", "target/shop.war"];

test("deploys to each host in turn, with the pause after each", async () => {
  expect(await run("hosts=a b", SHOP)).toMatch(
    "0 a: tomcat|deploy|./shop.war|release|; pause 6; b: tomcat|deploy|./shop.war|release|; pause 6;",
  );
});

test("hands the WAR's name and each flag on as it is", async () => {
  const words = ["deploy", "--path", "/?a='1'&b=`c` *", "--", ODD_WAR];
  expect(await run("hosts=a\npause=12", words)).toMatch(
    `0 a: tomcat|deploy|./${ODD_WAR}|--path|/?a='1'&b=\`c\` *|release|; pause 12;`,
  );
});

test("runs the command through sudo, and hands on the file's settings unless a flag names them", async () => {
  const file = "hosts=a\nsudo=yes\nwait=300\napp=/shop\npath=/health\ntomcat=/opt/t";
  expect(await run(file, SHOP)).toMatch(
    /^0 a: tomcat.deploy...shop.war.--path..health.--tomcat..opt.t.--wait.300.release.*sudo -n$/,
  );
  expect(await run(file, [...SHOP, "--wait=9m", "--path=/x", "--tomcat=/y"])).toMatch(
    "./shop.war|--wait=9m|--path=/x|--tomcat=/y|release|",
  );
  expect(await run(file, [...SHOP, "--app=/admin"])).not.toContain("health");
});

test.each([
  ["a b", "shop-1.6", /^0 a: \S+1.6.war.--app..shop.release.*; b: \S+1.6.war.--app..shop.[^(]*$/],
  ["b", "shop-2", /^0 b: tomcat.deploy...shop-2.war.release/],
  ["a", "shop-admin", /^1 a: not changed; a: .SM_RELEASE_WHICH_APP/],
])(
  "on %s, %s.war goes to the site's application only if no other fits",
  async (hosts, name, end) => {
    expect(await run(`hosts=${hosts}\napp=/shop`, ["deploy", `target/${name}.war`])).toMatch(end);
  },
);

test("a host's errors count the same if a terminal carries them on stdout", async () => {
  expect(await run("hosts=merged\napp=/shop", ["deploy", "target/shop-1.6.war"])).toMatch(
    /^0 merged: tomcat.deploy...shop-1.6.war.--app..shop.[^(]*$/,
  );
});

test("reads the outcome of a host, and names a machine that is not in hosts", async () => {
  expect(await run("hosts=new", SHOP)).toMatch(
    /^0 [^{]*new: 1 -> 2; Warning: m is not in hosts.* 1 of .shop/,
  );
});

test("stops if two hosts are one Tomcat", async () => {
  expect(await run("hosts=new ada@new", SHOP)).toMatch(/^1 .*new and ada@new are one Tomcat/);
});

test("takes a release that fails its users back, without the page that was named for it", async () => {
  expect(await run("hosts=b judge", [...SHOP, "--path", "/new", "--restart"])).toMatch(
    /^1 .*b: \S+previous.--restart.--app..shop.1.; .*b: 1, rolled back.*release again[^;]*$/,
  );
});

test("after a release was taken back, the log names the one that serves, and offers no other", async () => {
  const output = await run("hosts=b judge", SHOP, false, { TALKS: "1" });
  expect(output).not.toContain("To go back");
  expect(output.split("Rolling /shop back")[1]).not.toContain("The new release");
  expect(output).toContain("serve their earlier release again: 1.");
});

test.each([
  ["hosts=b judge", ["--no-rollback"], {}, /It stays, because of --no-rollback.*is on: b$/],
  ["hosts=judge", [], {}, /judge: 1, not changed; .*a machine that is not in hosts/],
  ["hosts=b judge", [], { UNREADABLE: "1" }, /still get it.*rollback, with --force.*is on: b$/],
])(
  "with %s, %j and %j, it says why a failing release stays",
  async (file, flags, variables, end) => {
    const output = await run(file, [...SHOP, ...flags], false, variables);
    expect(output).toMatch(/^1 /);
    expect(output).toMatch(end);
    expect(output).not.toContain("|previous|");
  },
);

test("shows each step and the result at a terminal", async () => {
  expect(await run("hosts=a new", SHOP, true)).toMatch(
    /^0 \[1.2\] a: copying shop\.war; \[2.2\] new: copying.*deploying.*Done\.; a: unk.*; new: 1 -> 2$/,
  );
});

test.each([[SHOP], [["rollback"]]])(
  "%j gives ssh the terminal that sudo can require",
  async (words) => {
    expect(await run("hosts=tty", words, true)).toMatch(/^0 /);
    expect(await run("hosts=tty", words)).toMatch(/^1 .*sudo requires a terminal/);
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
  ["a off b", /^1 a: not changed; .*Stopped.*not copied to off\..*is off[^;]*$/],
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
    "0 Rolling /shop back from 3 to 2 on: a; a: tomcat|deploy|previous|--restart|--app|/shop|2|; pause 6; a: unknown -> 2; b: 2, not changed; a: sudo -n",
  );
});

test("rolls no host back if one cannot tell its releases", async () => {
  expect(await run("hosts=a new", ["rollback"])).toMatch(
    /^1 a: not changed; new: not changed; .*new does not tell its releases/,
  );
});

test.each([
  [
    "a roll",
    "port=80",
    "session-mesh roll --hosts 'fixed b' --app /shop 'session-mesh tomcat deploy previous --app /shop'",
  ],
  [
    "ssh",
    "sudo=yes",
    "ssh fixed 'sudo -n session-mesh tomcat deploy previous --app /shop' && ssh b 'sudo -n session-mesh tomcat deploy previous --app /shop'",
  ],
])(
  "after a fix that did not start, rollback prints %s for the way back",
  async (_, setting, command) => {
    const output = await run(`hosts=fixed b\n${setting}`, ["rollback"], false, { SERVES: "1" });
    expect(output).toMatch(/^1 fixed: 2, not changed; b: 2, not changed; /);
    expect(output).toContain(`To go back from 2 to 1, run: ${command}`);
  },
);
