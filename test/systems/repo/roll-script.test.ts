/** The Tomcat guide's roll.sh behind proxies that answer in different ways. */
import { createServer } from "node:http";
import { expect, test } from "vitest";
import { listen, Program } from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";

const [ROLL = ""] = blocksOf(sectionOf("docs/guides/TOMCAT.md", "Verify"), "sh");

async function hostThatAnswers(status: number): Promise<string> {
  const server = createServer((_request, response) => response.writeHead(status).end());
  return new URL(await listen(server)).host;
}

test.each([
  { statuses: [200, 200], code: 0, says: /^restart\nrestart\n$/ },
  { statuses: [200], code: 0, says: /^restart\n$/ },
  { statuses: [200, 503], code: 1, says: /^Stopped, because only \S+ serves.*\n$/ },
  { statuses: [204, 503], code: 1, says: /^Stopped, because only \S+ serves.*\n$/ },
  // Apache redirects to https, or asks for a password, even while its Tomcat is down.
  { statuses: [301, 301], code: 1, says: /^Stopped, because \S+ answers.*\n$/ },
  { statuses: [200, 302], code: 1, says: /^Stopped, because \S+ answers.*\n$/ },
  { statuses: [401, 401], code: 1, says: /^Stopped, because \S+ answers.*\n$/ },
])("hosts that answer $statuses give exit code $code", async ({ statuses, code, says }) => {
  const hosts = await Promise.all(statuses.map(hostThatAnswers));
  const script = `ssh() { echo "$2"; }; sleep() { :; }
    ${ROLL.replace(/^hosts=.*/, `hosts="${hosts.join(" ")}"`)}`;
  const roll = new Program("sh", ["-c", script, "roll.sh", "restart"]);
  expect([await roll.exited, roll.output]).toEqual([code, expect.stringMatching(says)]);
});
