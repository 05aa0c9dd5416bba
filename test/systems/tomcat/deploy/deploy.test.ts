/** `tomcat deploy` with releases that do not start, and with accidents on the way. */
import {
  copyFileSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { Program } from "../../../kit/index.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { expectFirstRelease, rolledBack } from "./expectations.js";
import { type Machine, PATIENCE_MS, ROUTE, USER } from "./machine.js";
import { answersDuring, missing, VERSIONS, shareSite, WHOLE } from "./site.js";

const CONTEXT_FILE = "conf/Catalina/localhost/shop.xml";

/** Uploads all the while that a deploy fails, and expects each file to be there afterwards. */
async function expectRollbackWithFiles(
  machine: Machine,
  war: string,
  reason: string,
): Promise<void> {
  machine.write("outside/photo", "photo");
  symlinkSync("../../outside", join(machine.base, "webapps/shop/media"));
  machine.handOver("outside");
  const deploy = machine.begin("deploy", war);
  const uploads: string[] = [];
  for (; deploy.child.exitCode === null; await delay(50)) {
    const name = `upload-${Date.now()}`;
    if ((await machine.get(`/shop/upload?${name}`)).endsWith(" true")) uploads.push(name);
  }
  expect(`exit ${await deploy.exited} ${deploy.output}`).toMatch(
    rolledBack(`session-mesh-kept.*${reason}`),
  );
  expect(uploads).not.toEqual([]);
  expect(machine.read("webapps/shop/media/photo")).toBe("photo");
  // It throws if a file is missing.
  for (const name of [...uploads, "media"]) unlinkSync(join(machine.base, "webapps/shop", name));
}

describe.skipIf(missing).each(VERSIONS)(
  "tomcat deploy on Tomcat %s",
  { timeout: 2 * PATIENCE_MS },
  (version) => {
    const site = shareSite(version);

    test("fails no request without health checks when a WAR is misnamed or truncated, or its listener throws", async () => {
      const { machine, wars, war } = site();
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
    });

    test("takes back a release without pages, and loses no upload and no linked folder", async () => {
      const { machine, wars, war } = site();
      await expectRollbackWithFiles(machine, await wars.build("empty"), "/shop/ answers 404");
      await expectFirstRelease(machine, war);
    });

    test("replaces a folder that was unzipped by hand, and goes back with the command that it prints", async () => {
      const { machine, wars, war } = site();
      const second = await wars.build("second");
      writeFileSync(second, Buffer.concat([Buffer.from("#!/bin/sh\n"), readFileSync(second)]));
      rmSync(join(machine.base, "webapps/shop/META-INF/war-tracker"));
      const output = await machine.run("deploy", second, "--restart", "--path", "/secure");
      expect(output).toMatch(/^exit 0.*serves/s);
      expect(await machine.get("/shop/")).toBe("200 second");
      const history = async () => {
        const [, json = ""] = /^Releases: (.*)/m.exec(await machine.run("deploy", "--releases"))!;
        return JSON.parse(json)[0];
      };
      const [, from, to] = /^Release: (\w{8}) -> (\w{8})$/m.exec(output)!;
      const releases = { previous: { name: from }, current: { name: to } };
      expect(await history()).toMatchObject({ ...releases, isUndone: false });
      const [, back = ""] = /^To go back: session-mesh tomcat (.*) --tomcat /m.exec(output) ?? [];
      const wayBack = await machine.run(...back.split(" "));
      expect(wayBack).toMatch(
        new RegExp(`^exit 0.*The earlier release ${from} of /shop serves`, "s"),
      );
      expect(wayBack).not.toContain("To go back");
      expect(await history()).toMatchObject({ current: { name: from }, isUndone: true });
      const env = { ...process.env, SESSION_MESH_CONTROL_DIR: join(machine.base, "../control") };
      const status = new Program(process.execPath, [...BUILT, "status"], { env });
      await status.exited;
      expect(status.stdout).toContain(` ${from} `);
      await expectFirstRelease(machine, war);
    });

    // Without root, the command has no more rights than Tomcat.
    test.runIf(USER)("as root, writes and reads nothing that Tomcat's user could not", async () => {
      const { machine, war } = site();
      const planted = "conf/Catalina/localhost/planted.xml";
      machine.write("roots/file", "");
      machine.write(planted, `<Context docBase="${machine.base}/roots/x.war"/>`);
      machine.handOver(planted);
      expect(await machine.run("deploy", war, "--app", "/planted", "--force")).toContain(
        "SM_RELEASE_PLACE",
      );
      rmSync(join(machine.base, planted));
      expect(readdirSync(join(machine.base, "roots"))).toEqual(["file"]);
      const secret = join(machine.base, "webapps/shop/secret");
      writeFileSync(secret, "root's", { mode: 0o600 });
      expect(await machine.run("deploy", war, "--force")).toMatch(/EACCES.*SM_RELEASE_FOLDER/);
      rmSync(secret);
    });

    test("goes back to the last good release after a run that was killed, with a restart", async () => {
      const { machine, otherMachine, wars, war } = site();
      // The last Tomcat would stay ready.
      await otherMachine();
      const killed = machine.begin("deploy", await wars.build("errs"), "--wait", "300");
      await machine.untilAnswers(
        `${ROUTE}?app=/shop`,
        "503 not ready: the application is being tested",
      );
      expect(await machine.get(ROUTE)).toMatch(/^503/);
      await killed.stop();
      await machine.untilAnswers(`${ROUTE}?app=/shop`, "200 ready");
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

    test("keeps the context file when the connection is lost, the disk fills or a start fails", async () => {
      const { machine, wars, war } = site();
      machine.write(CONTEXT_FILE, "<Context/>");
      await expect
        .poll(() => machine.read("logs/catalina.out"), { timeout: PATIENCE_MS })
        .toMatch(/shop\.xml\] has finished/);
      expect(await machine.run("deploy", war, "--path", "/health")).toMatch(/^exit 0/);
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

      await expectRollbackWithFiles(machine, await wars.build("throws"), "no database");
      await expectFirstRelease(machine, war);
      expect(machine.read(CONTEXT_FILE)).toBe("<Context/>");
    });

    test("deploys new applications and versions, and leaves a failed one if told to", async () => {
      const { machine, wars, war } = site();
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
      const lastGood = readFileSync(machine.war);
      expect(await machine.run("deploy", throwing, "--no-rollback")).toMatch(
        /^exit 1.*SM_RELEASE_LEFT/s,
      );
      expect(readFileSync(join(machine.base, "webapps/.shop.war.old"))).toEqual(lastGood);
      await machine.untilAnswers(ROUTE, "200 ready");
      expect(await machine.get(`${ROUTE}?app=/shop`)).toContain("failed to start");
      expect(await machine.run("deploy", war, "--app", "/shop##3")).toMatch(/^exit 0/);
      expect(await machine.get("/shop/")).toBe("200 first");
      expect(await machine.run("deploy", war, "--app", "/shop##2")).toContain(
        "SM_RELEASE_SUPERSEDED",
      );
      machine.write("webapps/plain/index.html", "");
      expect(await machine.run("deploy", war, "--app", "/plain")).toMatch(
        /^exit 1.*SM_RELEASE_DIRECTORY/s,
      );
    });
  },
);
