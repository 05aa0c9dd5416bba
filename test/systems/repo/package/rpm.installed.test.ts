/** The .rpm through its life, installed by Debian's rpm on a machine with a real systemd. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { closedLater, tempFolder } from "../../../kit/index.js";
import { copyPackages } from "../../../kit/sites/machines.js";
import { openSystemdSite, whyNoSystemd } from "../../../kit/sites/machines-systemd.js";

const whyNot = existsSync("/usr/bin/rpmbuild") ? await whyNoSystemd() : "rpm is not installed";
const REDIS = "REDISCLI_AUTH=$(cat /etc/session-mesh/redis-password) redis-cli";

test(
  "the .rpm installs, restarts the sidecar at an upgrade, and keeps the data at a removal",
  { timeout: 600_000 },
  async (context) => {
    context.skip(whyNot !== undefined, whyNot);
    const folder = tempFolder();
    copyPackages(folder, ".rpm");
    const site = closedLater(await openSystemdSite(1));
    const server = site.servers[0]!;
    server.upload(join(folder, readdirSync(folder)[0]!));
    // On Debian, rpm's database knows none of the system's packages.
    const rpm = (verb: string) => server.run(`rpm ${verb} --nodeps /tmp/*.rpm`);
    const pid = async () => Number(await server.run("systemctl show -P MainPID session-mesh"));

    expect(await server.run("rpm -qpR /tmp/*.rpm")).toMatch(/^glibc >= 2\.\d+$/m);
    expect(await rpm("--install")).toContain("run `session-mesh init`");
    expect(await pid()).toBe(0);
    await server.run(`session-mesh init; ${REDIS} set user ada`);
    const first = await pid();
    expect(await server.run(`ps -o user:20= -p ${first}`)).toContain("session-mesh");

    // As an upgrade does, this runs the new package's hooks, and then the old one's.
    await rpm("--reinstall");
    expect([0, first]).not.toContain(await pid());
    expect(await server.run(`${REDIS} get user`)).toBe("ada\n");

    expect(await server.run("rpm --erase session-mesh")).toContain("Keys and sessions stay");
    await server.run("test ! -e /usr/lib/session-mesh; if pgrep -u session-mesh; then exit 1; fi");
    await rpm("--install");
    expect(await server.run(`${REDIS} get user`)).toBe("ada\n");
  },
);
