/** The commands of the guides on what follows `init`: monitoring, a copy, and a rebuild. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { type Program, until } from "../../../kit/index.js";
import { sectionOf } from "../../../kit/manual.js";
import { ROOT } from "../../../kit/sources.js";
import { openSite, type Server } from "../../../kit/sites/machines.js";

const PATIENCE_MS = 120_000;
const TOKEN = "/etc/session-mesh/join-token";
const FILES = "/etc/session-mesh /etc/session-mesh.json /var/lib/session-mesh";
const GUIDE = readFileSync(join(ROOT, "docs/guides/RECOVERY.md"), "utf8");

/** The guide's command that begins with these words. */
function command(words: string): string {
  const found = GUIDE.split(/[\n`]/).find((each) => each.trim().startsWith(words));
  if (found === undefined) throw new Error(`The guide has no command "${words}"`);
  return found.trim();
}

const sidecars = new Map<Server, Program>();

/** Without `--config`: the command finds the machine's file. */
async function restart(server: Server): Promise<void> {
  await sidecars.get(server)?.stop();
  sidecars.set(server, server.start("session-mesh serve"));
  await sidecars.get(server)?.untilPrinted(/"redis"/, PATIENCE_MS);
}

async function lose(server: Server): Promise<void> {
  await sidecars.get(server)?.stop();
  await server.run(`rm -r ${FILES}`);
}

const redis = async (server: Server, words: string): Promise<string> =>
  (
    await server.run(`REDISCLI_AUTH=$(cat /etc/session-mesh/redis-password) redis-cli ${words}`)
  ).trim();

const untilHas = (server: Server, key: string, value: string) =>
  until(
    `${server.address} has ${key}`,
    async () => (await redis(server, `GET ${key}`)) === value,
    PATIENCE_MS,
  );

const statusOf = async (server: Server) => (await server.try("session-mesh status")).output;

async function carry(from: Server, to: Server, file: string): Promise<void> {
  await to.run(`base64 -d >${file}`, await from.run(`base64 ${file}`));
}

async function scrape(server: Server, monitor: Server): Promise<void> {
  const section = sectionOf("docs/guides/MONITORING.md", "Prometheus");
  const block = (language: string) => section.split(`\`\`\`${language}\n`)[1]!.split("```")[0]!;
  const metrics = `curl -fs http://${server.address}:9464/metrics`;
  expect((await monitor.try(metrics)).code).not.toBe(0);
  await server.run(block("sh").replace(/systemctl restart .*/, ""));
  await restart(server);
  expect((await monitor.try(metrics)).code).not.toBe(0);
  const token = server.read("/etc/session-mesh/admin-token").trim();
  expect(await monitor.run(`${metrics} -H 'Authorization: Bearer ${token}'`)).toContain(
    "session_mesh_ready",
  );
}

async function copy(original: Server, peer: Server, staging: Server): Promise<void> {
  await original.run(`tar -cf clone.tar --exclude '*.sock' ${FILES} 2>/dev/null || test $? = 1`);
  await carry(original, staging, "clone.tar");
  await staging.run(`
    id session-mesh || useradd --system --user-group session-mesh; tar -C / -xf clone.tar
    sed -i 's/"node": ".*"/"node": "staging"/; s/${original.address}/${staging.address}/' /etc/session-mesh.json`);
  const staysApart = async (): Promise<void> => {
    await restart(staging);
    await redis(staging, "SET staged yes");
    await staging.try("session-mesh doctor");
    await sleep(1_000);
    expect(await statusOf(peer)).not.toContain("staging");
    expect(await redis(peer, "GET staged")).toBe("");
  };
  await staysApart();
  expect(await redis(staging, "GET user")).toBe("ada");
  expect(await statusOf(staging)).toMatch(
    /^staging looks like a copy .*another node name and address.*confirm moved/,
  );
  await staging.run(command("session-mesh confirm copy"));
  await staysApart();
  expect(await statusOf(staging)).toMatch(/^1 node runs alone/);
  await staging.run(command("session-mesh confirm moved"));
  expect(await staging.run(command("session-mesh confirm moved"))).toBe("Nothing changed.\n");
  await restart(staging);
  await untilHas(peer, "staged", "yes");
}

/** `first` has the backup and the token, and an address that the token does not name. */
async function rebuild(first: Server, second: Server, tomcatKey: string): Promise<void> {
  const joined = await first.try("session-mesh join --wait 1 < join-token");
  expect(joined.output).toContain(command("session-mesh init --from-token"));
  await first.run("session-mesh init");
  await restart(first);
  const restored = await first.try(command("session-mesh restore"));
  expect(restored.output).toContain(command("session-mesh init --from-token"));
  await lose(first);

  await first.run(command("session-mesh init --from-token"));
  await restart(first);
  expect(await first.run(command("session-mesh restore"))).toMatch(/^Merged 1 session /);
  second.write("/tmp/join-token", first.read(TOKEN));
  await second.run(command("session-mesh join <"));
  await restart(second);
  await untilHas(second, "user", "ada");
  expect(second.read("/etc/session-mesh/tomcat-key")).toBe(tomcatKey);
  const isWell = async () => (await statusOf(first)).startsWith("No problem found: 2 ");
  await until("the lost machines are no alarm", isWell, PATIENCE_MS);
}

/** Runs on three new machines, with this .deb. */
export async function liveThrough(deb: string): Promise<void> {
  const site = await openSite(3);
  const [one, two, three] = site.servers as [Server, Server, Server];
  try {
    for (const server of site.servers) server.upload(deb);
    await Promise.all(site.servers.map((server) => server.run("dpkg -i session-mesh_*.deb")));
    await one.run("session-mesh init");
    await restart(one);
    await two.run("session-mesh join", one.read(TOKEN));
    await restart(two);
    await redis(one, "SET user ada");
    await untilHas(two, "user", "ada");
    const knowsPeer = async () =>
      (await one.try(`grep ${two.address} /var/lib/session-mesh/peers.json`)).code === 0;
    await until("the first remembers the second", knowsPeer, PATIENCE_MS);

    expect(await one.run(command("session-mesh backup s"))).toContain(
      `also keep a copy of ${TOKEN}`,
    );
    await one.run(command("cp /etc"));
    for (const file of ["sessions.backup", "join-token"]) await carry(one, three, file);
    expect((await three.try("session-mesh init < join-token")).output).toContain(
      "SM_SETUP_NOT_LOST",
    );

    await scrape(two, three);
    await copy(one, two, three);
    const tomcatKey = one.read("/etc/session-mesh/tomcat-key");
    await Promise.all(site.servers.map(lose));
    await rebuild(three, two, tomcatKey);
  } finally {
    sidecars.clear();
    await site.close();
  }
}
