/** P7: `tomcat deploy` takes bad releases back, while Apache sends the users to another Tomcat. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { startApache } from "../../../kit/sites/proxies.js";
import { expectFirstRelease, rolledBack } from "./expectations.js";
import { type Machine, PATIENCE_MS } from "./machine.js";
import { answersDuring, missing, VERSIONS, shareSite, WHOLE } from "./site.js";

const APACHE = "/usr/sbin/apache2";
const MODULES =
  "proxy proxy_http proxy_balancer proxy_hcheck lbmethod_byrequests lbmethod_bybusyness slotmem_shm headers alias";

/** An Apache with the lines that `session-mesh apache` prints. */
function startPrintedApache(machines: readonly Machine[]): Promise<string> {
  const members = machines.map(({ url }) => new URL(url).host);
  const words = [...BUILT, "apache", "--app", "/shop", ...members];
  const lines = execFileSync(process.execPath, words, { encoding: "utf8" });
  // Unlike a browser, fetch fails if it uses an idle connection just as Apache closes that.
  return startApache(MODULES, `KeepAlive Off\n${lines}`, "/shop/");
}

describe.skipIf(missing || !existsSync(APACHE)).each(VERSIONS)(
  "tomcat deploy on two of Tomcat %s",
  { timeout: 2 * PATIENCE_MS },
  (version) => {
    const site = shareSite(version);

    test("fails no request behind Apache's health checks", async () => {
      const { machine, otherMachine, wars, war } = site();
      const url = await startPrintedApache([machine, await otherMachine()]);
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
