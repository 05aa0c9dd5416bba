/** `session-mesh deploy` with a real ssh, scp, sshd and sudo, and a substitute for `tomcat deploy`. */
import { chmodSync, chownSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type HostOptions, SshSite, UID } from "./ssh-site.js";

/** It refuses if the home has a file `refuses`, and waits while it has `waits`. */
const ON_HOST = `
  [ "$3" != --releases ] || exec echo 'Releases: []'
  [ ! -e refuses ] || { echo "Refused. (SM_RELEASE_REFUSED)" >&2; exit 1; }
  cat "$3" >>ran; while [ -e waits ] && printf .; do sleep 0.1; done
  echo '{"outcomeOf":"tomcat deploy","from":"1","to":"2","isChanged":true}'`;

const DEPLOY = ["deploy", "shop.war"];

async function openSite(hosts: readonly HostOptions[] = [{}, {}]) {
  const site = await SshSite.start(hosts, ON_HOST);
  writeFileSync(join(site.folder, "shop.war"), "new;");
  const put = (at: number, name: string, mode = 0o644): string => {
    const file = join(site.homeOf(site.hosts[at]!), name);
    writeFileSync(file, "old;", { mode });
    chownSync(file, UID, UID);
    return file;
  };
  const copies = () =>
    site.hosts.map((host) => readdirSync(site.homeOf(host)).includes("shop.war"));
  return { site, put, copies };
}

const sudoers = (rule: string, defaults = ""): HostOptions => ({
  boot: `printf '%s\\n' 'Defaults secure_path=/run/bin:/usr/bin:/bin, !pam_acct_mgmt, !pam_session, !fqdn${defaults}' 'job ALL=(root) NOPASSWD: ${rule}' >sudoers
    chmod 440 sudoers; mount --bind sudoers /etc/sudoers`,
});
const ONLY_DEPLOY = "/run/bin/session-mesh tomcat deploy ./shop.war";

test("a deploy reads each outcome behind a talkative login script, and removes its copies", async () => {
  const chatty = {
    boot: "echo 'printf Welcome' >home/.bashrc",
  };
  const { site, copies } = await openSite([chatty, {}]);
  expect(await site.run("one", DEPLOY)).toMatch(/^0 a: 1 -> 2; b: 1 -> 2; .*through ssh\.$/);
  expect([site.ran(), copies()]).toEqual([
    ["new;", "new;"],
    [false, false],
  ]);
});

test.each<[string, HostOptions]>([
  ["a shell", {}],
  ["a forced command", { key: 'restrict,command="eval $SSH_ORIGINAL_COMMAND"' }],
  ["a master in ssh's configuration", { ssh: "ControlMaster auto\nControlPersist 60" }],
])("a deploy and a roll each log in once to a host with %s", async (_, host) => {
  const { site } = await openSite([host, host]);
  expect([await site.run("one", DEPLOY), site.logins()]).toEqual([
    expect.stringMatching(/^0 /),
    [1, 1],
  ]);
  expect([await site.run("one", ["roll", ":"]), site.logins()]).toEqual(["0", [2, 2]]);
});

test("a roll works in silence although sshd allows one session on a connection", async () => {
  const { site } = await openSite([{ sshd: "MaxSessions 1" }, { sshd: "MaxSessions 1" }]);
  expect([await site.run("one", ["roll", "printf x >>ran"]), site.ran()]).toEqual([
    "0",
    ["x", "x"],
  ]);
});

test("deploy and rollback are refused during a deploy, before they copy anything", async () => {
  const { site, put } = await openSite([sudoers(ONLY_DEPLOY), sudoers(ONLY_DEPLOY)]);
  put(0, "waits");
  const first = site.job("one", [...DEPLOY, "--sudo"]);
  await first.until("it deploys", () => site.ran()[0] === "new;");
  writeFileSync(join(site.folder, "shop.war"), "other;");
  for (const words of [DEPLOY, ["rollback"]])
    expect(await site.run("two", words)).toMatch(
      /^1 .*locked on a by session-mesh deploy of root@/,
    );
  expect(readFileSync(join(site.homeOf(site.hosts[1]), "shop.war"), "utf8")).toBe("new;");
});

test.each<[string, HostOptions[], string[], RegExp]>([
  ["refuses the login", [{}, { key: "refused" }], [], /log in to b.*refused the login/],
  [
    "has a full disk",
    [{}, { boot: "mount -t tmpfs -o size=4k,mode=777 tmpfs /run/home; echo >/run/home/full" }],
    [],
    /not copied to b\. Its disk seems to be full/,
  ],
  ["lacks the package", [{}, { boot: "rm /run/bin/session-mesh" }], [], /b cannot run.*Install/],
  ["lacks the sudo rule", [sudoers(ONLY_DEPLOY), sudoers("/bin/true")], ["--sudo"], /b cannot run/],
])("no host changes, and no copy stays, if the second host %s", async (_, hosts, flags, reason) => {
  const { site, copies } = await openSite(hosts);
  const output = await site.run("one", [...DEPLOY, ...flags]);
  expect(output).toMatch(/^1 a: not changed; b: not changed/);
  expect(output).toMatch(reason);
  expect([site.ran(), copies()]).toEqual([
    ["", ""],
    [false, false],
  ]);
});

test("sudo's requiretty gives the same result with a terminal, and is named without one", async () => {
  const strict = sudoers(ONLY_DEPLOY, ", requiretty");
  const { site } = await openSite([{ ...strict, ssh: "RequestTTY force" }, strict]);
  const only = (at: number) => [...DEPLOY, "--sudo", "--hosts", site.hosts[at]!];
  expect(await site.run("one", only(0))).toMatch(/^0 a: 1 -> 2/);
  expect(await site.run("one", only(1))).toMatch(/^1 .*sudo requires a terminal/);
});

test("neither a read-only WAR nor a read-only copy of an earlier deploy stops a deploy", async () => {
  const { site, put } = await openSite([{ key: 'command="eval $SSH_ORIGINAL_COMMAND"' }, {}]);
  chmodSync(join(site.folder, "shop.war"), 0o444);
  put(1, "shop.war", 0o444);
  expect(await site.run("one", DEPLOY)).toMatch(/^0 .*The lock for a is only local/);
  expect(await site.run("one", DEPLOY)).toMatch(/^0 /);
  expect(site.ran()).toEqual(["new;new;", "new;new;"]);
});

test.each([0o644, 0o444])(
  "a WAR in a host's home is not taken for a copy (mode %i)",
  async (mode) => {
    const { site, put, copies } = await openSite();
    expect(await site.run("one", ["deploy", put(0, "shop.war", mode)])).toMatch(/^0 /);
    expect([site.ran(), copies()]).toEqual([
      ["old;", "old;"],
      [true, false],
    ]);
  },
);

test.each([
  ["of its own", "", [false, true]],
  ["that it shares", "mount --bind ../127.0.0.5/home /run/home", [true, false]],
])(
  "a host that refuses keeps the WAR in a home %s, for a deploy by hand",
  async (_, boot, kept) => {
    const { site, copies } = await openSite([
      {},
      { boot: `${boot}\necho 'echo "(SM_RELEASE_REFUSED)"; exit 1' >/run/bin/session-mesh` },
    ]);
    expect(await site.run("one", DEPLOY)).toMatch(/^1 b: .SM_RELEASE_REFUSED.*failed on b\./);
    expect(copies()).toEqual(kept);
  },
);

test("sshd's ForceCommand sees only the upload and the deploy", async () => {
  const gate = {
    sshd: 'ForceCommand echo "$SSH_ORIGINAL_COMMAND" >>seen; eval "$SSH_ORIGINAL_COMMAND"',
  };
  const { site } = await openSite([gate, gate]);
  expect(await site.run("one", DEPLOY)).toMatch(/^0 .*The lock for a b is only local[^;]*$/);
  for (const host of site.hosts) {
    expect(readFileSync(join(site.homeOf(host), "seen"), "utf8")).toMatch(
      /^\S+sftp-server *\nsession-mesh tomcat deploy '..shop.war'\n$/,
    );
  }
});
