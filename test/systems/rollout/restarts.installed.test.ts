/**
 * `roll` and `upgrade` with a real systemd, on a site without health checks whose Apaches do not publish
 * the readiness route. test/systems/balancers has the other sites. The tests build on each other.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startSlowShoppers } from "../../kit/crowd/example-shop.js";
import { MINUTES, until, whenOver } from "../../kit/index.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { PlainSite, whyNoPlainSite } from "../setup/plain-site.js";
import { untilPasses } from "../site/guide-site.js";

const READY = "curl -fs localhost:8080/META-INF/session-mesh/ready";
const ROLL_ON_TWO = "session-mesh roll --hosts web2 --pause 0 --proxy apache2";

/** In microseconds. At a usual boot, Apache starts before Tomcat. */
const STARTS = "systemctl show -p ExecMainStartTimestampMonotonic --value tomcat10 apache2";

const HOLD_APT_LOCK = `systemd-run --unit=updates python3 -c \
  'import fcntl, time; f = open("/var/lib/dpkg/lock-frontend", "w"); fcntl.lockf(f, fcntl.LOCK_EX); time.sleep(600)'`;

const whyNot = await whyNoPlainSite();
if (whyNot) process.stderr.write(`Restarts behind a proxy are not tested: ${whyNot}\n`);

const site = new PlainSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let files: string[];

const stateOf = async (unit: string) =>
  (await two.try(`systemctl is-active ${unit}`)).output.trim();

const logins = async (): Promise<number> =>
  Number(await two.run("journalctl -u ssh | grep -c Accepted"));

async function expectApacheAsBefore(): Promise<void> {
  await untilPasses(two, "curl -fs localhost/shop/");
  const hasEnded = async () => (await stateOf("'session-mesh-proxy*'")) === "";
  await until("the proxy's script has ended", hasEnded, MINUTES);
  expect(await site.files()).toEqual(files);
  expect(await two.run("systemctl show -p DropInPaths apache2")).not.toContain("proxy.conf");
}

describe.skipIf(whyNot)("a restart behind a local proxy", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(2);
    [one, two] = site.machines as [SystemdServer, SystemdServer];
    await one.run("scp session-mesh.deb web2:; session-mesh init");
    two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
    await two.run("dpkg -i session-mesh.deb; session-mesh join <join-token");
    await site.onAll("session-mesh tomcat install; systemctl enable --now ssh tomcat10 apache2");
    await site.onAll((machine) => untilPasses(machine, READY));
    one.write("/etc/session-mesh/site.conf", 'hosts="web1 web2"\napp=/shop\n');
    await site.balanceBy("option redispatch 1\noption http-server-close");
    files = await site.files();
  }, 15 * MINUTES);

  afterAll(() => site.close(), 3 * MINUTES);

  test("a roll refuses until the proxy is named, and then fails no request, with one login", async () => {
    const crowd = startSlowShoppers(site.url, 12);
    whenOver(() => crowd.leave());
    await until("the users have clicked", () => crowd.requests > 24, MINUTES);
    const roll = "session-mesh roll --pause 2";
    expect(await site.try(`${roll} systemctl restart tomcat10`)).toMatch(
      /^exit 1.*proxy=apache2.*on no host/s,
    );
    const before = await logins();
    const slow = one.run("curl -sf -X POST 'localhost/shop/cart?ms=12000'");
    expect(await site.try(`${roll} --proxy apache2 systemctl restart tomcat10`)).toBe("exit 0\n");
    expect([await slow, (await logins()) - before]).toEqual(["1", 1]);
    await crowd.leave();
    expect(crowd.takeFaults()).toEqual([]);
    await expectApacheAsBefore();
  });

  test("the proxy stays stopped if the command starts it, and runs after the command fails", async () => {
    const command = "'systemctl start apache2; systemctl is-active apache2'";
    expect(await site.try(`${ROLL_ON_TWO} ${command}`)).toMatch(/^exit 1.*web2: inactive/s);
    expect(await stateOf("apache2")).toBe("active");
    await expectApacheAsBefore();
  });

  test("after kill -9, the proxy starts as soon as Tomcat serves", async () => {
    const restart = "'systemctl stop tomcat10; touch stopped; sleep 60'";
    const roll = one.start(`${ROLL_ON_TWO} ${restart} & echo $! >pid; wait`);
    await untilPasses(two, "test -e stopped");
    await one.run("kill -9 $(cat pid); sleep 3");
    await roll.exited;
    expect(await stateOf("apache2")).toBe("inactive");
    await two.run("systemctl start tomcat10");
    await expectApacheAsBefore();
    expect(await one.run("ls -d /tmp/session-mesh-*/ssh 2>/dev/null || true")).toBe("");
  });

  test("after a reboot, the proxy starts only when Tomcat serves", async () => {
    const roll = site.try(`${ROLL_ON_TWO} --reboots touch rebooting`);
    await untilPasses(two, "test -e rebooting");
    await two.reboot();
    // The machines share one kernel, and so its boot id.
    await two.run(`cd /proc/sys/kernel/random; cat uuid >/run/boot-id
      mount --bind /run/boot-id boot_id`);
    expect(await roll).toMatch(/^exit 0/);
    const [tomcat, apache] = (await two.run(STARTS)).match(/\d+/g)!.map(Number);
    expect(apache! - tomcat!).toBeGreaterThan(1_000_000);
    await expectApacheAsBefore();
  });

  test("an upgrade stops nothing while apt is locked, and starts the units that need Tomcat", async () => {
    const unit = "[Unit]\nRequires=tomcat10.service\n[Service]\nExecStart=sleep infinity\n";
    for (const name of ["worker", "unused"]) two.write(`/run/systemd/system/${name}.service`, unit);
    // The blank line makes this host's package differ.
    await two.run(`systemctl daemon-reload; systemctl start worker; ${HOLD_APT_LOCK}
      echo >>/usr/lib/session-mesh/dist/main.js`);
    const processes = "systemctl show -p MainPID --value tomcat10 apache2";
    const before = [await two.run(processes), await logins()] as const;
    const upgrade = one.start("session-mesh upgrade --proxy apache2 ./session-mesh.deb");
    await upgrade.until("it waits", () => /Waiting.*lock/.test(upgrade.output), 3 * MINUTES);
    expect(await two.run(`sleep 3; ${processes}`)).toBe(before[0]);
    const crowd = startSlowShoppers(site.url, 12);
    whenOver(() => crowd.leave());
    await two.run("systemctl stop updates");
    expect([await upgrade.exited, upgrade.output]).toEqual([0, expect.stringContaining("Done.")]);
    expect(await two.run(processes)).not.toBe(before[0]);
    expect([await stateOf("worker"), await stateOf("unused")]).toEqual(["active", "inactive"]);
    expect([crowd.takeFaults(), (await logins()) - before[1]]).toEqual([[], 1]);
  });
});
