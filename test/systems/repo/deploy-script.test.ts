/** deploy/deploy.sh, with folders for hosts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Program, tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { atTerminal, writeTools } from "../../kit/sites/shipped-scripts.js";

const ODD_WAR = "-it's a:shop##2 $HOME.war";

/**
 * The host `off` does not exist, and `refuses` takes no release. Only `new` and `swapped` print the
 * WAR's digest, and on `swapped` another job replaces the file. `TERM` gives the script a terminal,
 * and a pause of 99 interrupts it.
 */
async function deploy(variables: object, ...words: string[]): Promise<string> {
  const cwd = tempFolder();
  for (const name of ["a", "b", "refuses", "new", "swapped", "target"]) mkdirSync(join(cwd, name));
  for (const name of ["target/shop.war", ODD_WAR]) writeFileSync(join(cwd, name), "release");
  const PATH = writeTools(join(cwd, "tools"), {
    scp: 'cp "$1" "${2%:}/" 2>/dev/null',
    ssh: 'cd "$1" && host=$1 sh -c "$2"',
    "session-mesh": `[ "$host" != swapped ] || echo other >"$3"
      case $host in new | swapped) exec echo "SHA-256 of the WAR: $(sha256sum <"$3" | cut -c-64)" ;; esac
      printf '%s|' "$host" "$@" "$(cat "$3")"; [ "$host" != refuses ]`,
    sudo: 'printf "sudo %s " "$1"; shift; exec "$@"',
    sleep: '[ "$1" != 99 ] || kill -INT $PPID; echo "pause $1"',
  });
  const env = { PATH, ...variables };
  const script = join(ROOT, "deploy/deploy.sh");
  const program =
    "TERM" in variables
      ? new Program("script", atTerminal(`sh '${script}' ${words.join(" ")}`), { cwd, env })
      : new Program("sh", [script, ...words], { cwd, env });
  return `${await program.exited} ${program.output}`;
}

test("deploys to each host in turn, with the pause after each", async () => {
  expect(await deploy({ hosts: "a b" }, "target/shop.war")).toBe(
    "0 a|tomcat|deploy|./shop.war|release|pause 6\nb|tomcat|deploy|./shop.war|release|pause 6\n",
  );
});

test("hands the WAR's name and each flag on as it is", async () => {
  expect(await deploy({ hosts: "a", pause: "12" }, ODD_WAR, "--path", "/?a='1'&b=`c` *", "")).toBe(
    `0 a|tomcat|deploy|./${ODD_WAR}|--path|/?a='1'&b=\`c\` *||release|pause 12\n`,
  );
});

test("runs the command through sudo, and hands on a wait unless a flag names one", async () => {
  const variables = { hosts: "a", sudo: "yes", wait: "300" };
  const start = "0 sudo -n a|tomcat|deploy|./shop.war|--wait";
  expect(await deploy(variables, "target/shop.war")).toBe(`${start}|300|release|pause 6\n`);
  expect(await deploy(variables, "target/shop.war", "--wait", "9m")).toBe(
    `${start}|9m|release|pause 6\n`,
  );
});

test("shows each step and the result at a terminal", async () => {
  expect(await deploy({ hosts: "a b", TERM: "dumb" }, "target/shop.war")).toMatch(
    /^0 \[1.2\] a: copying shop\.war.*\[2.2\] b: deploying.*\nDone\. .* is on: a b\r\n$/s,
  );
});

test("names the hosts that have the release after Ctrl-C at a terminal", async () => {
  expect(await deploy({ hosts: "a b", TERM: "dumb", pause: "99" }, "target/shop.war")).toMatch(
    /^130 .*Interrupted at a\. The new release is on: a\r\n$/s,
  );
});

test("answers --help", async () => {
  expect(await deploy({}, "--help")).toMatch(/^0 Copies a WAR/);
});

test.each([
  ["a refuses b", /^1 a\|.*\nrefuses\|.*release\|Stopped.*failed on refuses\.\n.* is on: a\n$/],
  ["a off b", /^1 a\|.*\nStopped.*not copied to off\..*\n.* is on: a\n$/],
  [
    "new swapped b",
    /^1 SHA.*\npause 6\nSHA.*\nStopped.*swapped has deployed another.*\n.* on: new\n$/,
  ],
  ["off a", /^1 Stopped.*not copied to off\..*can interrupt its users\.\n$/],
])("with the hosts %s, it stops, and says which have the release", async (hosts, expected) => {
  expect(await deploy({ hosts }, "target/shop.war")).toMatch(expected);
});

test.each([
  [{}, ["target/shop.war"], "hosts is not set"],
  [{ hosts: "a", wait: "5m" }, ["target/shop.war"], 'wait is "5m"'],
  [{ hosts: "a", sudo: "maybe" }, ["target/shop.war"], 'sudo is "maybe"'],
  [{ hosts: "a" }, [], "no WAR is named"],
  [{ hosts: "a" }, ["--force", "target/shop.war"], "--force is no file"],
  [{ hosts: "a", pause: "soon" }, ["target/shop.war"], 'pause is "soon"'],
])("refuses %j with %j before it copies anything", async (variables, words, reason) => {
  expect(await deploy(variables, ...words)).toMatch(`1 Stopped, because ${reason}.`);
});
