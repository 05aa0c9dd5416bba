/** From `tomcat check` to an update, for a Tomcat behind a link that systemd runs with Apache's scripts. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MINUTES, scratchDirectory } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { missingFor } from "../../kit/sites/tomcats.js";
import { copyPackages, type Server, type Site } from "../../kit/sites/machines.js";
import { openSystemdSite, whyNoSystemd } from "../../kit/sites/machines-systemd.js";
import { BASE, PlainTomcat } from "./plain-tomcat.js";

const CHECK = `session-mesh tomcat check --tomcat ${BASE}`;
const KEEP = `session-mesh tomcat install ${BASE} --restart --keep-sessions`;
const unit = `ExecStop=${BASE}/bin/shutdown.sh`;
const WITH_PID = { "bin/setenv.sh": "CATALINA_PID=$CATALINA_HOME/temp/pid\n" };

const whyNot = missingFor("9") ?? missingFor("11") ?? (await whyNoSystemd());
if (whyNot) process.stderr.write(`A tarball's Tomcat is not tested: ${whyNot}\n`);

let site: Site;
let [one, two] = [] as unknown as [Server, Server];
let tomcat: PlainTomcat;

/** Its output, after a line with its exit code. */
async function run(command: string): Promise<string> {
  const { code, output } = await one.try(command);
  return `exit ${code}\n${output}`;
}

const untilLoggedIn = async (): Promise<void> =>
  await expect
    .poll(() => tomcat.get("/shop/"), { timeout: 2 * MINUTES, interval: 500 })
    .toBe("ada book");

describe.skipIf(whyNot)("a tarball's Tomcat", { timeout: 6 * MINUTES }, () => {
  beforeAll(async () => {
    const { path, remove } = scratchDirectory();
    copyPackages(path, ".deb");
    site = await openSystemdSite(2);
    [one, two] = site.servers as [Server, Server];
    for (const server of site.servers) {
      server.upload(join(path, readdirSync(path)[0]!));
      await server.run("dpkg -i /tmp/session-mesh*.deb");
    }
    remove();
    tomcat = new PlainTomcat(one);
  }, 6 * MINUTES);

  afterAll(() => site?.close(), MINUTES);

  test("is not checked without autoDeploy", async () => {
    await tomcat.start("10", { unit, host: 'autoDeploy="false"' });
    expect(await run(CHECK)).toMatch(/^exit 2.*autoDeploy.*SM_SURVEY_FAILED/s);
  });

  test("is checked before init, and keeps nothing of that, even after Ctrl-C", async () => {
    await tomcat.start("9", { unit, apps: ["shop", "mail"] });
    expect(await run(CHECK)).toMatch(/^exit 2.*SM_SURVEY_NO_SESSIONS/s);
    await tomcat.get("/shop/login");
    await tomcat.get("/mail/beans");
    expect(await run(`${CHECK} --app /shop`)).toMatch(/^exit 0.*tried 1 of 1.*Found no value/s);
    expect(await run(`${CHECK} --app /sop`)).toMatch(/^exit 2.*\/sop is not among/s);
    await tomcat.visit("/mail/slow-save", 3);
    for (const moment of [
      `ls ${BASE}/webapps | grep keeper`,
      "ps -eLo comm | grep session-mesh-su",
    ]) {
      const interrupt = `until ${moment}; do sleep 0.1; done; kill -INT $!; wait $!`;
      expect(await run(`${CHECK} & ${interrupt}`)).toMatch(/^exit 2.*interrupted/s);
      await expect.poll(() => tomcat.leftovers(), { timeout: 20_000 }).toBe("");
    }
    expect(await tomcat.get("/shop/settings")).toBe("SESSIONS.ser false");
  });

  test("is not stopped while a lone sidecar would lose its logins", async () => {
    await one.run("session-mesh init");
    const pid = await tomcat.pid();
    expect(await run(KEEP)).toMatch(/^exit 1.*SM_SETUP_KEEP_SIDECARS_UNKNOWN/s);
    expect([await tomcat.pid(), await tomcat.get("/shop/")]).toEqual([pid, "ada book"]);
  });

  test("is connected to a lone sidecar if its sessions are empty", async () => {
    await tomcat.start("10", { unit });
    await tomcat.get("/shop/empty");
    expect(await run(KEEP)).toMatch(/^exit 0.*Stopped Tomcat.*no session had anything/s);
    expect(await run(CHECK)).toMatch(/^exit 2.*session-mesh status.*SM_SURVEY_CONNECTED/s);
  });

  describe("in a cluster", () => {
    beforeAll(async () => {
      await one.run("session-mesh init");
      await two.run("session-mesh join", one.read("/etc/session-mesh/join-token"));
    }, 2 * MINUTES);

    test("keeps its logins if the unit has time to write each value only once", async () => {
      await tomcat.start("10", { unit: "TimeoutStopSec=20", apps: ["shop", "mail"] });
      for (const app of ["shop", "mail"])
        for (const page of ["login", "slow-save"]) await tomcat.get(`/${app}/${page}`);
      expect(await run(KEEP)).toMatch(/^exit 0/);
      for (const app of ["shop", "mail"]) expect(await tomcat.get(`/${app}/`)).toBe("ada book");
      expect(await tomcat.leftovers()).toBe("");
    });

    test.each([
      ["9", "shutdown.sh without CATALINA_PID", { unit }],
      ["10", "shutdown.sh -force", { unit: `${unit} -force`, files: WITH_PID }],
      [
        "11",
        "a script of its own",
        { unit: `ExecStop=/bin/sh ${BASE}/stop`, files: { stop: `${BASE}/bin/catalina.sh stop` } },
      ],
    ] as const)(
      "of release %s loses only bad values in a slow save, with %s",
      async (release, _, setup) => {
        const prepare = "sed -i 's|<servlet>|<distributable/>&|' webapps/mail/WEB-INF/web.xml";
        await tomcat.start(release, { ...setup, apps: ["shop", "mail"], prepare });
        const carts = { beans: "null", huge: "book", unreadable: "book", packing: "active" };
        const users = ["shop", "mail"].flatMap((app) =>
          Object.entries(carts).map(([odd, cart]) => ({ app, odd, cart })),
        );
        for (const { app, odd } of users)
          for (const page of ["login", odd]) await tomcat.get(`/${app}/${page}`, odd);

        const { code, output } = await one.try(`${CHECK} --json`);
        const found = (name: string, effect: string) => ({
          name,
          tried: 4,
          unshareable: expect.arrayContaining([
            expect.objectContaining({ attribute: "cart", culprit: "logins.Logins$Bean", effect }),
            expect.objectContaining({ attribute: "scan", reason: "large", sessions: 1 }),
          ]),
          notJudged: [{ attribute: "cart", reason: "listener" }],
        });
        expect({ code, ...JSON.parse(output) }).toMatchObject({
          code: 1,
          applications: [found("/mail", "error"), found("/shop", "lost")],
        });

        for (const page of ["login", "slow-save"]) await tomcat.get(`/shop/${page}`);
        const said = await run(KEEP);
        expect(said).toMatch(/^exit 0.*\/shop: adopted 5 of 5/s);
        expect(said.match(/\w+: left out \S+(?= .* in 1 session)/g)?.sort()).toEqual(
          ["mail", "shop"].flatMap((app) =>
            ["cart", "odd", "scan"].map((name) => `${app}: left out "${name}"`),
          ),
        );
        for (const { app, odd, cart } of users)
          expect(await tomcat.get(`/${app}/`, odd)).toBe(`ada ${cart}`);
        expect(await tomcat.leftovers()).toBe("");
        // As `tomcat check` has said.
        expect(await tomcat.get("/mail/beans", "new")).toContain("500");
      },
    );

    test("keeps its users through the guide's update, and needs no old folder", async () => {
      const guide = readFileSync(join(ROOT, "docs/guides/TOMCAT-MAINTENANCE.md"), "utf8");
      const [, steps = "false"] = /# Update a Tomcat.*?```sh\n(.*?)```/s.exec(guide) ?? [];
      await one.run(`new=${BASE}-2; cp -a ${BASE}-1 $new; rm -r $new/conf/* $new/lib/session-mesh*
        ${steps.replaceAll("/opt/tomcat", BASE)} rm -r ${BASE}-1`);
      await untilLoggedIn();
      expect(await run("session-mesh doctor")).not.toMatch(/needs files in|gone/);
    });

    test("keeps the paths of an earlier install, for which doctor prints the line", async () => {
      const [line] = /<Manager.*?>/.exec(one.read(`${BASE}/conf/context.xml`))!;
      await one.run(`systemctl stop tomcat; sed -i 's|"conf/|"${BASE}-2/conf/|g' ${BASE}/conf/context.xml
        systemctl start tomcat`);
      await untilLoggedIn();
      expect(await run(`session-mesh tomcat install ${BASE}`)).not.toMatch(/Wrote|It needs/);
      const output = await run("session-mesh doctor");
      expect(output.match(/^warning .*needs files in.*/m)?.[0]).toContain(line);
    });
  });
});
