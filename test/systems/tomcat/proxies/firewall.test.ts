/** Our cookies pass Debian's ModSecurity with the Core Rule Set's SQL rules, at paranoia level 2. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { SessionAdapter } from "../../../../packages/session-mesh/src/request/session-adapter.js";
import { encodeRevisions } from "../../../../packages/session-mesh/src/request/version-cookies.js";
import { breakUpSql } from "../../../../packages/session-mesh/src/values/firewall-rules.js";
import { freezeDate } from "../../../kit/frozen-date.js";
import { closedLater, SECRET, startCluster, stoppedLater } from "../../../kit/index.js";
import { startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { missingProxy, startApache } from "../../../kit/sites/proxies.js";
import { missingFor, TomcatFactory } from "../../../kit/sites/tomcats.js";
import { Browser } from "../browser.js";
import { portOf } from "../cluster.js";

const UNPACKED = join(homedir(), ".cache/session-mesh/modsecurity");
const COOKIES = 1_000;

const missing =
  missingProxy ??
  missingFor("9") ??
  (existsSync(UNPACKED) ? undefined : "run test/systems/tomcat/fetch.sh");
if (missing) process.stderr.write(`The firewall is not tested: ${missing}\n`);

async function expectAccepted(nextValue: (count: number) => string | Promise<string>) {
  const rules = ["901", "942", "949"].map(
    (file) => `Include ${UNPACKED}/usr/share/modsecurity-crs/rules/REQUEST-${file}-*.conf`,
  );
  const url = await startApache(
    "unique_id",
    `LoadModule security2_module ${UNPACKED}/usr/lib/apache2/modules/mod_security2.so
    SecRuleEngine On
    SecStatusEngine Off
    Include ${UNPACKED}/etc/modsecurity/crs/crs-setup.conf
    SecAction "id:900000,phase:1,nolog,pass,setvar:tx.paranoia_level=2"
    ${rules.join("\n")}
    DocumentRoot .`,
  );
  const statusWith = async (value: string): Promise<number> => {
    const headers = { cookie: `sid=${encodeURIComponent(value)}` };
    return (await fetch(`${url}/httpd.conf`, { method: "HEAD", headers })).status;
  };
  // Some of these are too rare to occur among the random cookies.
  for (const sql of ["ab--cd-ef", "ab-0x12f", "8oRR-jLZt", "12NoT_-jLZt"])
    expect([await statusWith(sql), await statusWith(breakUpSql(sql))], sql).toEqual([403, 200]);
  for (let count = 1; count <= COOKIES; count += 1) {
    const value = await nextValue(count);
    expect(await statusWith(value), value).toBe(200);
  }
}

describe.skipIf(missing)("ModSecurity accepts", { timeout: 300_000 }, () => {
  test("Tomcat's session IDs, with a hyphen in the route", async () => {
    const sidecar = stoppedLater((await startPatientSidecars(1))[0]!);
    const factory = closedLater(new TomcatFactory("9"));
    const tomcat = await factory.start(portOf(sidecar), { route: "tomcat-1" });
    await expectAccepted(async () => {
      const user = new Browser();
      await user.get(tomcat, "set?name=user&value=ada");
      expect(user.id).toMatch(/^[\w-]{48}\.tomcat-1$/);
      return String(user.id);
    });
  });

  test("Node's signed IDs, at a time that base64url writes with two hyphens", async () => {
    freezeDate().advance(Date.UTC(2027, 4, 21, 1) - Date.now());
    const { nodes } = await startCluster({ nodes: 1 });
    const adapter = new SessionAdapter(nodes[0]!, { secret: SECRET }, "");
    await expectAccepted(() => adapter.ids.sign(adapter.createId()));
  });

  test("version cookies of a writer whose ID has hyphens in base64url", async () => {
    const writer = Buffer.from("----", "base64url").readUIntBE(0, 3) * 2 ** 16;
    await expectAccepted((count) => encodeRevisions([writer, count], "id", [SECRET])!);
  });
});
