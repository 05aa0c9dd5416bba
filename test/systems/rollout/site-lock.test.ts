/** The site's lock, with a real ssh and sshd. */
import { writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { until } from "../../kit/index.js";
import { SshSite } from "./ssh-site.js";

const MARK = "printf x >>ran";

/** It marks its host, and goes on when the home has a file `go`, or its sshd has ended. */
const WAITING = `${MARK}; while [ ! -e go ] && printf .; do sleep 0.1; done`;

const LOCKED = `by session-mesh roll of root@${hostname()} \\(process \\d+\\) since 2\\d{3}-\\S+ \\S+ UTC`;
const FORCED = { key: `command="${MARK}"` };

async function startWaitingRoll(site: SshSite, command = WAITING) {
  const program = site.job("one", ["roll", command]);
  await program.until("the roll has begun", () => site.ran()[0] === "x");
  return program;
}

function letGo(site: SshSite, hosts: readonly string[] = site.hosts): void {
  for (const host of hosts) writeFileSync(join(site.homeOf(host), "go"), "");
}

test("a second job is refused on any machine, and is told who has the lock since when", async () => {
  const chatty = { key: "restrict", boot: "echo 'printf hello' >home/.bashrc" };
  const site = await SshSite.start([chatty, { ssh: "RequestTTY force" }]);
  const first = await startWaitingRoll(site);
  site.down.add(site.hosts[0]);
  expect(await site.run("one", ["roll", MARK])).toMatch(new RegExp(`^1 .*is locked ${LOCKED}`));
  expect(await site.run("two", ["roll", MARK])).toMatch(new RegExp(`^1 .*locked on a ${LOCKED}`));
  expect(site.ran()).toEqual(["x", ""]);

  site.down.clear();
  letGo(site);
  expect(await first.exited).toBe(0);
  expect(await site.run("two", ["roll", MARK])).toMatch(/^0/);
  expect(site.ran()).toEqual(["xx", "xx"]);
});

test("of two jobs that start together, exactly one runs", async () => {
  const site = await SshSite.start();
  const jobs = ["one", "two"].map((machine) => site.job(machine, ["roll", WAITING]));
  expect(await Promise.race(jobs.map((job) => job.exited))).toBe(1);
  letGo(site);
  expect((await Promise.all(jobs.map((job) => job.exited))).toSorted()).toEqual([0, 1]);
  expect(site.ran()).toEqual(["x", "x"]);
});

test("the holder of another host's lock is not blamed, even if its process can be seen", async () => {
  const site = await SshSite.start();
  const [a, b] = site.hosts;
  const jobs = [a, b].map((host) => site.job(`for-${host}`, ["roll", "--hosts", host, WAITING]));
  await until("both rolls have begun", () => site.ran().join() === "x,x");
  for (const [at, host] of site.hosts.entries()) {
    const output = await site.run("third", ["roll", "--hosts", host, MARK]);
    expect(output).toContain(`(process ${jobs[at]!.child.pid})`);
  }
});

test("the lock ends with a command that is killed", async () => {
  const site = await SshSite.start();
  (await startWaitingRoll(site)).child.kill("SIGKILL");
  letGo(site);
  await until("the lock is free", async () => (await site.run("one", ["roll", ":"])) === "0");
});

test("a lock that has ended with its connection is taken again before the next host", async () => {
  const site = await SshSite.start();
  // The first host ends the connection's sshd during the pause.
  const cut = "[ ! -e go ] || { (sleep 1; kill $PPID) >/dev/null 2>&1 & }";
  letGo(site, [site.hosts[0]]);
  const first = site.job("one", ["roll", "--pause", "4", `${cut}; ${WAITING}`]);
  await first.until("the roll is at the second host", () => site.ran()[1] === "x");
  expect(await site.run("two", ["roll", "--hosts", site.hosts[0], MARK])).toMatch(/locked on a/);
  expect(site.logins()).toEqual([3, 1]);
  letGo(site);
  expect(await first.exited).toBe(0);
});

test("a key's forced command runs only for the roll itself, under a local lock", async () => {
  const site = await SshSite.start([{ key: `command="${WAITING}"` }, FORCED]);
  const first = await startWaitingRoll(site, "restart");
  expect(await site.run("one", ["roll", "restart"])).toMatch(new RegExp(`^1 .*locked ${LOCKED}`));
  letGo(site);
  expect([await first.exited, first.stderr, site.ran()]).toEqual([0, "", ["x", "x"]]);
});

test("the lock never triggers sshd's ForceCommand, which no client can see", async () => {
  const site = await SshSite.start([1, 2].map(() => ({ sshd: `ForceCommand ${MARK}` })));
  expect([await site.run("one", ["roll", "restart"]), site.ran()]).toEqual(["0", ["x", "x"]]);
  site.down.add(site.hosts[1]);
  expect(await site.run("one", ["roll", "restart"])).toMatch(/^1 .*only a serves/);
  expect(site.ran()).toEqual(["x", "x"]);
});

test("a jump host's forced command does not cost the host behind it its lock", async () => {
  const site = await SshSite.start([FORCED, { ssh: "ProxyJump 127.0.0.5" }]);
  const roll = ["roll", "--hosts", site.hosts[1]];
  const first = site.job("one", [...roll, WAITING]);
  await first.until("the roll has begun", () => site.ran()[1] === "x");
  expect(await site.run("two", [...roll, MARK])).toMatch(new RegExp(`locked on b ${LOCKED}`));
  letGo(site);
  expect([await first.exited, site.ran()]).toEqual([0, ["", "x"]]);
});

test.each([
  ["refuses the login", [{}, { key: "refused" }], "refused the login"],
  ["has a RemoteCommand", [{}, { ssh: "RemoteCommand tmux" }], "has a RemoteCommand"],
  [
    "is behind a jump host that refuses",
    [{ key: "restrict" }, { ssh: "ProxyJump 127.0.0.5" }],
    "jump host cannot reach it",
  ],
])("a roll runs nowhere if the second host %s, and says so", async (_, hosts, cause) => {
  const site = await SshSite.start(hosts);
  const output = await site.run("one", ["roll", MARK]);
  expect(output).toMatch(new RegExp(`^1 b: .*log in to b.*${cause}.*has run on no host\\.$`));
  expect(output).not.toContain("debug1");
  expect(site.ran()).toEqual(["", ""]);
});
