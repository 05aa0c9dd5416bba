/** Which launches keep plain sessions without a key, and which still refuse. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MINUTES, Program, QUICK_JVM, stoppedLater } from "../../kit/index.js";
import { BOOT_3, BOOTS, Builder, starter } from "../../kit/sites/spring-boot/build.js";
import { missing, Shopper } from "../../kit/sites/spring-boot/site.js";

const ENVIRONMENT = {
  ...process.env,
  JAVA_TOOL_OPTIONS: QUICK_JVM.join(" "),
  SERVER_ADDRESS: "127.0.0.1",
  SERVER_PORT: "0",
  // As Kubernetes sets them. They neither configure a sidecar nor stop the start.
  SESSION_MESH_PORT: "tcp://127.0.0.1:1",
  SESSION_MESH_PORT_1_TCP_PORT: "1",
};

async function expectPlainSessions(program: Program, launcher: string): Promise<void> {
  const port = await program.untilPrinted(/Tomcat started on port (\d+) /, 5 * MINUTES);
  await new Shopper(`http://127.0.0.1:${port}`).logIn();
  expect(program.output.match(/\[session-mesh\].*/g)).toEqual([
    expect.stringContaining(`because ${launcher} has started it`),
  ]);
}

describe.skipIf(missing).each(BOOTS)("on Boot %s", { timeout: 10 * MINUTES }, (boot) => {
  let builder: Builder;
  let cwd: string;

  function run(command: string, ...words: string[]): Program {
    return stoppedLater(new Program(command, words, { cwd, env: ENVIRONMENT, detached: true }));
  }

  beforeAll(async () => {
    builder = new Builder();
    const tests = starter(boot === BOOT_3 ? "test" : "webmvc-test");
    const dependencies = [tests, "org.springframework.boot:spring-boot-devtools"];
    cwd = join(await builder.build(boot, { dependencies }), "../..");
    cpSync(join(import.meta.dirname, "variants/tested"), join(cwd, "src/test"), {
      recursive: true,
    });
    if (boot !== BOOT_3) return;
    const slice = join(cwd, "src/test/java/shop/SliceTest.java");
    const text = readFileSync(slice, "utf8");
    writeFileSync(
      slice,
      text.replace("webmvc.test.autoconfigure", "test.autoconfigure.web.servlet"),
    );
  }, 10 * MINUTES);
  afterAll(() => builder?.close());

  test("a test on a random port and a test slice need no setting", async () => {
    const maven = run("mvn", "-B", "test");
    expect(await maven.exited, maven.output).toBe(0);
    expect(maven.output).toContain("Tests run: 2, Failures: 0");
    expect(maven.output).toContain("because a test has started it");
  });

  test("spring-boot:run needs no setting", async () => {
    const withoutDevTools =
      "-Dspring-boot.run.jvmArguments=-Dspring.devtools.restart.enabled=false";
    await expectPlainSessions(
      run("mvn", "-B", "spring-boot:run", withoutDevTools),
      "spring-boot:run",
    );
  });

  test("unpacked classes start with DevTools, but neither without it nor with a named sidecar", async () => {
    await run("mvn", "-B", "dependency:build-classpath", "-Dmdep.outputFile=path").exited;
    const path = `target/classes:${readFileSync(join(cwd, "path"), "utf8")}`;
    await expectPlainSessions(run("java", "-cp", path, "shop.Shop"), "DevTools");
    for (const words of [
      [path.replace(/:[^:]*devtools[^:]*/, ""), "shop.Shop"],
      [path, "shop.Shop", "--session-mesh.port=1"],
    ]) {
      await run("java", "-cp", ...words).untilPrinted(
        /FAILED TO START.*SM_BOOT_NO_KEY/s,
        5 * MINUTES,
      );
    }
  });
});
