/** `tomcat deploy` with releases that do not start, and with accidents on the way. */
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { freePort, Program, whenOver } from "../../../kit/index.js";
import { BUILT } from "../../../kit/sidecars.js";
import { type Machine, PATIENCE_MS, ROUTE } from "./machine.js";
import { IS_EXHAUSTIVE } from "../../../kit/repetition.js";
import { answersDuring, missing, RELEASES, startSite, WHOLE } from "./site.js";

const APACHE = "/usr/sbin/apache2";
const MODULES =
  "mpm_event authz_core proxy proxy_http proxy_balancer proxy_hcheck lbmethod_byrequests lbmethod_bybusyness slotmem_shm headers alias";
const CONTEXT_FILE = "conf/Catalina/localhost/shop.xml";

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

async function expectFirstRelease(machine: Machine, war: string): Promise<void> {
  expect(await machine.get("/shop/")).toBe("200 first");
  expect(readFileSync(machine.war)).toEqual(readFileSync(war));
  expect(readdirSync(join(machine.base, "webapps"))).toEqual(["shop", "shop.war"]);
}

const rolledBack = (reason: string): RegExp =>
  new RegExp(`^exit 1.*${reason}.*SM_RELEASE_ROLLED_BACK`, "s");

const exhaustive = test.runIf(IS_EXHAUSTIVE);

describe.skipIf(missing)("tomcat deploy", { timeout: 2 * PATIENCE_MS }, () => {
  test.each(RELEASES)(
    "fails no request without health checks when a WAR is misnamed or truncated, or its listener throws (Tomcat %s)",
    async (release) => {
      const { machine, wars, war } = await startSite({ release });
      const truncated = await wars.build("second");
      writeFileSync(truncated, readFileSync(truncated).subarray(0, -30));
      const throwing = await wars.build("throws");
      const misnamed = join(war, "../shop-1.2.war");
      copyFileSync(war, misnamed);
      const answers = await answersDuring(machine.url, async () => {
        expect(await machine.run("check", misnamed)).toMatch(/^exit 2.*SM_RELEASE_WHICH_APP/s);
        expect(await machine.run("deploy", misnamed, "--force")).toMatch(/^exit 1.*--app/s);
        expect(await machine.run("deploy", truncated, "--force")).toMatch(
          /^exit 1.*SM_RELEASE_WAR/s,
        );
        expect(await machine.run("check", truncated)).toMatch(/^exit 2.*truncated/s);
        const deploy = machine.begin("deploy", throwing);
        await deploy.untilPrinted(/Replaced/, PATIENCE_MS);
        deploy.child.kill("SIGSTOP");
        expect(await machine.run("deploy", war)).toMatch(/^exit 1.*SM_RELEASE_BUSY/s);
        deploy.child.kill("SIGCONT");
        expect(`exit ${await deploy.stop("SIGINT")} ${deploy.output}`).toMatch(
          rolledBack("IllegalStateException: no database"),
        );
      });
      expect(answers).toEqual([WHOLE]);
      await expectFirstRelease(machine, war);
    },
  );

  test("goes back to the last good release after a run that was killed, with a restart", async () => {
    const { machine, wars, war } = await startSite();
    const killed = machine.begin("deploy", await wars.build("throws"));
    await killed.untilPrinted(/Replaced/, PATIENCE_MS);
    await killed.stop();
    await machine.untilAnswers(
      `${ROUTE}?app=/shop`,
      "503 not ready: the application failed to start",
    );
    expect(await machine.get(`${ROUTE}?app=/other`)).toBe(
      "503 not ready: the application is missing",
    );
    const output = await machine.run(
      "deploy",
      await wars.build("hangs"),
      "--restart",
      "--wait",
      "5",
    );
    expect(output).toMatch(rolledBack("after 5 s"));
    await expectFirstRelease(machine, war);
  });

  test.runIf(IS_EXHAUSTIVE && existsSync(APACHE))(
    "fails no request behind Apache's health checks",
    async () => {
      const { folder, machine, addMachine, wars, war } = await startSite({ hasHealthChecks: true });
      const url = await startApache(folder, [machine, await addMachine("two")]);
      const answers = await answersDuring(url, async () => {
        expect(await machine.run("deploy", await wars.build("throws"), "--restart")).toMatch(
          rolledBack("failed to start.*no database"),
        );
        expect(await machine.run("deploy", await wars.build("hangs"), "--wait", "20")).toMatch(
          rolledBack("is starting"),
        );
        expect(await machine.run("deploy", await wars.build("halts"))).toMatch(
          rolledBack("Tomcat has ended"),
        );
        await expectFirstRelease(machine, war);
        expect(await machine.run("deploy", await wars.build("second"), "--restart")).toMatch(
          /^exit 0/,
        );
      });
      expect(answers).toEqual([WHOLE]);
      expect(await machine.get("/shop/")).toBe("200 second");
    },
  );

  exhaustive(
    "keeps the context file when the connection is lost, the disk fills or a page fails",
    async () => {
      const { machine, wars, war } = await startSite();
      machine.write(CONTEXT_FILE, "<Context/>");
      expect(await machine.run("deploy", war, "--restart", "--path", "/health")).toMatch(/^exit 0/);
      const deploy = machine.begin("deploy", await wars.build("throws"));
      await deploy.untilPrinted(/Replaced/, PATIENCE_MS);
      for (const stream of deploy.child.stdio) stream?.destroy();
      expect(await deploy.stop("SIGHUP")).toBe(1);
      await expectFirstRelease(machine, war);

      const erring = await wars.build("errs");
      const command = [
        process.execPath,
        ...BUILT,
        "tomcat",
        "deploy",
        erring,
        "--force",
        "--tomcat",
        machine.base,
      ];
      const limited = new Program("prlimit", ["--fsize=1000", ...command]);
      expect(`${await limited.exited} ${limited.stderr}`).toMatch(/^1 .*EFBIG/);
      await expectFirstRelease(machine, war);

      expect(await machine.run("deploy", erring, "--wait", "20")).toMatch(
        rolledBack("/shop/ answers 500"),
      );
      await expectFirstRelease(machine, war);
      expect(machine.read(CONTEXT_FILE)).toBe("<Context/>");
    },
  );

  exhaustive(
    "deploys new applications and versions, and leaves a failed one if told to",
    async () => {
      const { machine, wars, war } = await startSite();
      const throwing = await wars.build("throws");
      expect(await machine.run("deploy", throwing, "--app", "/shop##2")).toMatch(
        rolledBack("Removed"),
      );
      expect(await machine.get(`${ROUTE}?app=/shop`)).toBe("200 ready");
      expect(await machine.run("deploy", war, "--app", "/")).toMatch(/^exit 0.*ROOT.war/s);
      await machine.get("/shop/stop?/");
      expect(await machine.get(`${ROUTE}?app=/shop&app=/`)).toBe(
        "503 not ready: the application is stopped",
      );
      expect(await machine.run("deploy", throwing, "--no-rollback")).toMatch(
        /^exit 1.*SM_RELEASE_LEFT/s,
      );
      expect(readFileSync(join(machine.base, "webapps/.shop.war.old"))).toEqual(readFileSync(war));
      await machine.untilAnswers(ROUTE, "200 ready");
      machine.write("webapps/plain/index.html", "");
      expect(await machine.run("deploy", war, "--app", "/plain")).toMatch(
        /^exit 1.*SM_RELEASE_DIRECTORY/s,
      );
    },
  );
});
