/** P7: `tomcat deploy` takes bad releases back, while Apache sends the users to another Tomcat. */
import { execFileSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { freePort, Program, whenOver } from "../../../kit/index.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { expectFirstRelease, rolledBack } from "./expectations.js";
import { type Machine, PATIENCE_MS } from "./machine.js";
import { answersDuring, missing, RELEASES, shareSite, WHOLE } from "./site.js";

const APACHE = "/usr/sbin/apache2";
const MODULES =
  "mpm_event authz_core proxy proxy_http proxy_balancer proxy_hcheck lbmethod_byrequests lbmethod_bybusyness slotmem_shm headers alias";

/** An Apache with the lines that `session-mesh apache` prints. */
async function startApache(folder: string, machines: readonly Machine[]): Promise<string> {
  const address = `127.0.0.1:${await freePort()}`;
  const members = machines.map(({ url }) => new URL(url).host);
  const lines = [
    ...MODULES.split(" ").map(
      (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
    ),
    `Listen ${address}\nServerName shop\nPidFile pid\nErrorLog errors\nDefaultRuntimeDir .\nUser nobody\nGroup nogroup`,
    // Unlike a browser, fetch fails if it uses an idle connection just as Apache closes that.
    "KeepAlive Off",
    execFileSync(process.execPath, [...BUILT, "apache", "--app", "/shop", ...members], {
      encoding: "utf8",
    }),
  ];
  writeFileSync(join(folder, "apache.conf"), lines.join("\n"));
  const apache = new Program(APACHE, ["-d", folder, "-f", "apache.conf", "-DFOREGROUND"], {
    detached: true,
  });
  whenOver(() => apache.stop("SIGTERM"));
  await apache.untilAnswers(`http://${address}/shop/`, 200);
  return `http://${address}`;
}

describe.skipIf(missing || !existsSync(APACHE)).each(RELEASES)(
  "tomcat deploy on two of Tomcat %s",
  { timeout: 2 * PATIENCE_MS },
  (release) => {
    const site = shareSite(release);

    test("fails no request behind Apache's health checks", async () => {
      const { folder, machine, otherMachine, wars, war } = site();
      const url = await startApache(folder, [machine, await otherMachine()]);
      const answers = await answersDuring(url, async () => {
        expect(await machine.run("deploy", await wars.build("throws"), "--restart")).toMatch(
          rolledBack("failed to start.*no database"),
        );
        expect(await machine.run("deploy", await wars.build("hangs"), "--wait", "30")).toMatch(
          rolledBack("is starting"),
        );
        expect(await machine.run("deploy", await wars.build("halts"))).toMatch(
          rolledBack("Tomcat has ended"),
        );
        expect(await machine.run("deploy", await wars.build("errs"))).toMatch(
          rolledBack("/shop/ answers 500"),
        );
        await expectFirstRelease(machine, war);
        expect(await machine.run("deploy", await wars.build("second"), "--restart")).toMatch(
          /^exit 0/,
        );
      });
      expect(answers).toEqual([WHOLE]);
      expect(await machine.get("/shop/")).toBe("200 second");
    });
  },
);
