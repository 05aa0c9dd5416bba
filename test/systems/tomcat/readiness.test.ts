/** The readiness route and the wait before a stop, in a Tomcat that deploys applications itself. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import {
  closedLater,
  connectorXml,
  EAGER,
  freePort,
  MINUTES,
  READINESS_PATH,
  until,
  whenOver,
  writeTomcatBase,
} from "../../kit/index.js";
import { startPatientSidecars } from "../../kit/sidecars/sidecars.js";
import { portOf } from "./cluster.js";
import { missingFor, type TomcatVersion, TomcatFactory } from "../../kit/sites/tomcats.js";

async function startSite(version: TomcatVersion, manager = "") {
  const factory = closedLater(new TomcatFactory(version));
  const sidecars = await startPatientSidecars(2, { drain: { readinessDelayMs: 5_000 } });
  whenOver(() => Promise.all(sidecars.map((each) => each.stop())));
  const sidecar = sidecars[0]!;
  const base = factory.newBase();
  const port = await freePort();
  const slow = factory.compiledApp("slow");
  writeTomcatBase(base, {
    connectors: connectorXml(port),
    engine: EAGER,
    context: 'unloadDelay="100"',
    inContext: `<Manager className="sessionmesh.tomcat.MeshManager" port="${portOf(sidecar)}" ${manager}/>`,
    copies: { "webapps/ROOT": slow, "webapps/shop": slow },
  });
  const app = (name: string): string => join(base, "webapps", name);
  const tomcat = await factory.startCatalina(base, port);
  const get = async (path: string): Promise<string> => {
    const response = await fetch(tomcat.url + path);
    return `${response.status} ${(await response.text()).trim()}`;
  };
  const untilRoute = (text: string) =>
    until(
      `the route says ${text}`,
      async () => (await get(READINESS_PATH)).includes(text),
      MINUTES,
    );
  /** Resolves once the request runs, with its future answer. */
  const begin = async (path: string): Promise<{ answer: Promise<string> }> => {
    const count = tomcat.log().split("working").length;
    const answer = get(path).catch(() => "broken");
    await until("the request runs", () => tomcat.log().split("working").length > count);
    return { answer };
  };
  const terminate = (): Promise<void> => {
    tomcat.child.kill("SIGTERM");
    return tomcat.stop();
  };
  return { tomcat, sidecar, app, get, untilRoute, begin, terminate };
}

const missing = (["9", "10", "11"] as const).map(missingFor).find(Boolean);
if (missing) process.stderr.write(`Tomcat's readiness is not tested: ${missing}\n`);

describe.skipIf(missing)("the readiness route", { timeout: 5 * MINUTES }, () => {
  test("fails before Tomcat stops, which waits for an asynchronous request", async () => {
    const { get, untilRoute, begin, terminate } = await startSite("11");
    await untilRoute("200 ready");
    const { answer } = await begin("/shop/work?ms=10000&async");
    const stopped = terminate();
    await untilRoute("503 not ready: Tomcat is stopping");
    expect(await get("/shop/work?ms=0")).toBe("200 done");
    expect(await answer).toBe("200 done");
    await stopped;
  });

  test("recovers after an application is removed or fails, and follows the sidecar", async () => {
    const { tomcat, sidecar, app, get, untilRoute } = await startSite("10", 'reconnectMs="0"');
    await untilRoute("200 ready");
    rmSync(app("shop"), { recursive: true });
    mkdirSync(join(app("broken"), "WEB-INF"), { recursive: true });
    writeFileSync(join(app("broken"), "WEB-INF/web.xml"), "<web-app");
    await untilRoute("being replaced");
    await untilRoute("200 ready");
    expect(await get("/META-INF/session-mesh/%72eady")).toMatch(/^404/);

    process.kill(sidecar.pid, "SIGTERM");
    await untilRoute("503 not ready: the sidecar is not ready");
    expect(await get("/work?ms=0")).toBe("200 done");
    const logged = tomcat.log().length;
    await until("requests fail", async () => (await get("/work?ms=0")).startsWith("503"));
    expect(await get(READINESS_PATH)).toMatch(/^503/);
    await until("Tomcat logs it", () => /GET \/work.*SM_TOMCAT_SIDECAR/.test(tomcat.log()));
    expect(tomcat.log().slice(logged)).not.toContain("\tat ");
  });
});
