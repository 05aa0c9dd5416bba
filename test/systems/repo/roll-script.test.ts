/** deploy/roll.sh behind proxies that answer in different ways. */
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort, listen, Program, tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { writeTools } from "./shipped-scripts.js";

const SITE = "shop.example.com";
const asked: string[] = [];

/**
 * A status, or several for one request after the other. `off` has no open port, `hangs` never
 * answers, `drops` closes each connection, and `named` serves only as `SITE`.
 */
async function hostThat(manner: string): Promise<string> {
  if (manner === "off") return `127.0.0.1:${await freePort()}`;
  const statuses = manner.split(">").map(Number);
  const server = createServer(({ headers, socket, url = "" }, response) => {
    asked.push(url);
    if (manner === "drops") socket.destroy();
    else if (manner === "named") response.writeHead(headers.host === SITE ? 200 : 404).end();
    else if (manner !== "hangs")
      response.writeHead(statuses.length > 1 ? statuses.shift()! : statuses[0]!).end();
  });
  return new URL(await listen(server)).host;
}

/** Returns the exit code, the calls of `ssh` and the pauses, and the message. Hosts are a, b and c. */
async function roll(site: string, variables: object = {}, words = ["restart", "it"]) {
  const hosts = await Promise.all(site.split(" ").map(hostThat));
  const folder = tempFolder();
  const PATH = writeTools(folder, {
    ssh: 'echo "$1: $2;"; [ "$2" != fail ]',
    sleep: '[ "$1" = 1 ] || echo "pause $1;"',
    // The last option holds.
    curl: `exec /usr/bin/curl "$@" ${site.includes("hangs") ? "-m 3" : ""}`,
  });
  writeFileSync(join(folder, ".curlrc"), "fail");
  const env = { PATH, HOME: folder, hosts: hosts.join(" "), ...variables };
  const program = new Program("sh", [join(ROOT, "deploy/roll.sh"), ...words], { env });
  const text = `${await program.exited} ${program.output}`.replaceAll("\n", " ").trim();
  return hosts.reduce((all, host, index) => all.replaceAll(host, "abc"[index]!), text);
}

const ONE = "0 a: restart it; pause 6;";
const BOTH = `${ONE} b: restart it; pause 6;`;

test.each([
  ["200 200", BOTH],
  ["204 200", BOTH],
  ["200", ONE],
  ["503>200", ONE],
  ["503>502>503>200 200", BOTH],
])("with hosts that answer %s, it runs the command on each", async (site, expected) => {
  expect(await roll(site)).toBe(expected);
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
  ["drops 200", /curl fails with exit code (52|56)/],
])("with hosts that answer %s, it runs nothing", async (site, reason) => {
  expect(await roll(site)).toMatch(new RegExp(`^1 Stopped, because ${reason.source}`));
});

test.each([
  ["200>503 200", /^1 a: restart it; Stopped, because a does not serve after.*503\.$/],
  ["200>404 200", /^1 a: restart it; Stopped, because \S+ answers 404/],
  ["200>200>503 200", /^1 a: restart it; pause 6; Stopped, because only b serves/],
])("with hosts that answer %s, it leaves the second alone", async (site, expected) => {
  expect(await roll(site)).toMatch(expected);
});

test("stops at a command that fails", async () => {
  expect(await roll("200 200", {}, ["fail"])).toMatch(/^1 a: fail; Stopped.*failed on a\./);
});

test("names the site, and uses no proxy", async () => {
  const proxy = `http://${await hostThat("200")}`;
  const variables = { site: SITE, http_proxy: proxy, ALL_PROXY: proxy };
  expect(await roll("named named", variables)).toBe(BOTH);
  expect(await roll("named 503", variables)).toMatch(/^1 Stopped, because only a serves/);
});

test("takes a page with its port, a pause, and a host with its user", async () => {
  const page = `:${(await hostThat("200")).split(":")[1]}/shop/?a=[1]&b=*`;
  expect(await roll("off", { hosts: "root@127.0.0.1 ", page, pause: "12" })).toBe(
    "0 root@127.0.0.1: restart it; pause 12;",
  );
  expect(asked.at(-1)).toBe("/shop/?a=[1]&b=*");
});

test.each([
  [{ hosts: " " }, ["restart"], "hosts is not set"],
  [{ pause: "6s" }, ["restart"], 'pause is "6s"'],
  [{ page: "shop/" }, ["restart"], 'page is "shop/"'],
  [{}, [], "no command is named"],
])("refuses %j with %j before it runs anything", async (variables, words, reason) => {
  expect(await roll("200 200", variables, words)).toMatch(`1 Stopped, because ${reason}.`);
});
