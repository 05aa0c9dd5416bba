/** Entities of Hibernate and Spring Data that would break in a failover are named before it. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import {
  catalinaArguments,
  closedLater,
  connectorXml,
  EAGER,
  freePort,
  MINUTES,
  NO_SCAN,
  Program,
  QUICK_JVM,
  tempFolder,
  whenOver,
  writeTomcatBase,
} from "../../kit/index.js";
import { BUILT } from "../../kit/sidecars/sidecars.js";
import { BOOT_3, BOOT_4, Builder, starter } from "../../kit/sites/spring-boot/build.js";
import { missing, Shopper, Site } from "../../kit/sites/spring-boot/site.js";
import { jarsOf } from "../../kit/sites/tomcats.js";

const WHOLE = "customer=1 invoice=1 player=1 product=1";

function build(boot: string): Promise<string> {
  const builder = closedLater(new Builder());
  const dependencies = [starter("data-jpa"), "com.h2database:h2"];
  return builder.build(boot, { sources: ["entities"], dependencies });
}

/** Runs the application of an executable jar in a Tomcat without session-mesh. */
async function startPlainTomcat(jar: string): Promise<{ base: string; url: string }> {
  const [base, port] = [tempFolder(), await freePort()];
  writeTomcatBase(base, {
    connectors: connectorXml(port),
    engine: EAGER,
    inContext: NO_SCAN,
    // The command reads Tomcat's version from this file.
    files: { "conf/web.xml": '<web-app version="6.0"/>' },
    jars: jarsOf("10"),
  });
  const app = join(base, "webapps/ROOT");
  mkdirSync(app, { recursive: true });
  execFileSync("jar", ["xf", jar, "BOOT-INF"], { cwd: app });
  renameSync(join(app, "BOOT-INF"), join(app, "WEB-INF"));
  for (const name of readdirSync(join(app, "WEB-INF/lib"))) {
    if (/^(session-mesh-(?!collections)|tomcat-embed)/.test(name))
      rmSync(join(app, "WEB-INF/lib", name));
  }
  const path = join(base, "lib/*");
  const tomcat = new Program("java", [...QUICK_JVM, "-cp", path, ...catalinaArguments(base)]);
  whenOver(() => tomcat.stop());
  // Spring Boot redirects the rest of Tomcat's log to stdout.
  await tomcat.untilPrinted(/Server startup in/, 5 * MINUTES);
  return { base, url: `http://127.0.0.1:${port}` };
}

describe.skipIf(missing)("JPA entities", { timeout: 15 * MINUTES }, () => {
  test("the log of Spring Boot names exactly what a failover then loses", async () => {
    const site = closedLater(await Site.open());
    const [one, other] = await site.startBoth(await build(BOOT_4));
    const user = new Shopper(one.url);
    await user.logIn();
    for (const page of ["healthy", "fragile"]) await user.ask(200, `/entities/${page}`);
    expect((await user.ask(200, "/entities")).text).toBe(WHOLE);
    const warnings = () => one.program.output.match(/shop\.Entities.*\(SM_TOMCAT_\w+/g)?.sort();
    await expect
      .poll(warnings)
      .toEqual([
        expect.stringMatching(
          /Customer .*"SPRING_SECURITY_CONTEXT".*AbstractPersistable\.id.*LOST/,
        ),
        expect.stringMatching(/Invoice .*"invoices".*Numbered\.number, .*Numbered\.version.*LOST/),
        expect.stringMatching(/Player\.hashCode .*name is null.*"player".*READ_BACK/),
      ]);
    user.urls = [other.url];
    const { text } = await user.ask(200, "/entities");
    expect(text).toBe("customer=null invoice=null player=null product=1");
  });

  test("tomcat check notes lost fields, and exits with 0 but gives no all-clear", async () => {
    const { base, url } = await startPlainTomcat(await build(BOOT_3));
    const check = async (): Promise<string> => {
      const program = new Program(process.execPath, [
        ...BUILT,
        "tomcat",
        "check",
        "--tomcat",
        base,
      ]);
      expect(await program.exited, program.output).toBe(0);
      return program.output;
    };
    const user = new Shopper(url);
    await user.logIn();
    await user.ask(200, "/entities/healthy");
    expect(await check()).toContain("Found no value");
    await user.ask(200, "/entities/fragile");
    const output = await check();
    expect(output).toMatch(/Note: "SPRING_SECURITY_CONTEXT".*Customer.*AbstractPersistable\.id/);
    expect(output).toMatch(/Note: "invoices".*Invoice.*Numbered\.number.*\n +Make that/);
    expect(output).toMatch(/will lose inherited fields.*\n$/);
    expect(output).not.toMatch(/Found no value|"product"/);
    expect((await user.ask(200, "/entities")).text).toBe(WHOLE);
  });
});
