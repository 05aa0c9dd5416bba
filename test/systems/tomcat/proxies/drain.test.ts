/** The bounds of holding requests during a deploy, and what a stop waits for. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import { WebSocket } from "ws";
import { IS_EXHAUSTIVE } from "../../../kit/runner/repetition.js";
import { MINUTES, READINESS_PATH, until, whenOver } from "../../../kit/index.js";
import { missingFor, type TomcatVersion } from "../../../kit/sites/tomcats.js";
import { prepareMachines } from "./machines.js";

const CART = "/shop/do/cart";
const VERSIONS: TomcatVersion[] = IS_EXHAUSTIVE ? ["9", "10", "11"] : ["10"];
const missing = VERSIONS.map(missingFor).find(Boolean);
if (missing) process.stderr.write(`Tomcat's drain is not tested: ${missing}\n`);

describe.skipIf(missing).each(VERSIONS)("Tomcat %s", { timeout: 3 * MINUTES }, (version) => {
  test("holds requests with half of its threads, and answers 404 once the application is removed", async () => {
    const [machine] = await prepareMachines([version], {
      connector: 'maxThreads="10"',
      manager: 'noticeMs="0"',
    });
    machine.copyWar(1, "shop#admin");
    await machine.start();
    for (const file of ["start", "slow"]) machine.write(file);
    const running = machine.statusOf("/shop/do/later");
    await machine.untilLogged("asynchronous");
    machine.copyWar(2);
    await until(
      "the stop begins",
      async () => (await machine.statusOf(READINESS_PATH)) === 503,
      MINUTES,
    );
    await sleep(500);
    machine.remove("slow");
    expect(await running).toBe(200);
    await machine.untilLogged("starting release 2");

    const statuses: number[] = [];
    const all = Array.from({ length: 12 }, async () => statuses.push(await machine.statusOf(CART)));
    await until("the surplus is refused", () => statuses.length >= 7);
    const others = ["/shop/admin/do/cart", "/shopping", READINESS_PATH].map((path) =>
      machine.statusOf(path),
    );
    expect(await Promise.all(others)).toEqual([200, 404, 503]);
    machine.remove("start");
    await Promise.all(all);
    expect(statuses.join(" ")).toBe("503 503 503 503 503 503 503 200 200 200 200 200");
    expect(machine.tomcat.log().match(/SM_TOMCAT_HOLD/g)).toHaveLength(1);

    machine.remove("webapps/shop.war");
    await until("it is gone", async () => (await machine.statusOf(CART)) === 404, MINUTES);
  });

  test("closes its port after noticeMs, and waits for a download but not for a WebSocket", async () => {
    const [machine] = await prepareMachines([version], {
      manager: 'noticeMs="3000" drainMs="600000"',
    });
    await machine.start();
    const { url } = machine.tomcat;
    const socket = new WebSocket(`${url.replace("http", "ws")}/shop/echo`);
    whenOver(() => socket.terminate());
    await once(socket, "open");
    const closed = once(socket, "close");
    machine.write("webapps/shop/large", Buffer.alloc(50e6));
    const download = await fetch(`${url}/shop/large`);
    const startMs = performance.now();
    expect(await machine.statusOf(READINESS_PATH)).toBe(200);
    const stopped = machine.stop();
    await until("the port is closed", async () => (await machine.statusOf(CART)) === 0, MINUTES);
    expect(performance.now() - startMs).toBeGreaterThan(3_000);
    await sleep(2_000);
    expect((await download.arrayBuffer()).byteLength).toBe(50e6);
    await stopped;
    expect((await closed)[0]).toBe(1_001);
    expect(machine.tomcat.log()).not.toContain("SEVERE");
  });

  test("in Kubernetes, ends kept connections while its port is still open", async () => {
    const [machine] = await prepareMachines([version], { manager: 'noticeMs="600000"' });
    vi.stubEnv("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    await machine.start().finally(() => vi.unstubAllEnvs());
    const { url, child } = machine.tomcat;
    const isKept = async (): Promise<boolean> => {
      const response = await fetch(url + CART);
      await response.text();
      expect(response.status).toBe(200);
      return response.headers.get("connection") !== "close";
    };
    expect(await isKept()).toBe(true);
    child.kill("SIGTERM");
    try {
      await until("a response ends its connection", async () => !(await isKept()));
      // Tomcat also ends a connection after its hundredth request.
      expect([await isKept(), await isKept()]).toEqual([false, false]);
      const socket = new WebSocket(`${url.replace("http", "ws")}/shop/echo`);
      await once(socket, "open");
      socket.terminate();
    } finally {
      child.kill("SIGKILL");
    }
  });

  test("holds a request for holdMs at most, and warns of slow health checks", async () => {
    const [machine] = await prepareMachines([version], {
      manager: 'noticeMs="1000" holdMs="1000"',
    });
    await machine.start();
    await until("it warns", async () => {
      await Promise.all([machine.statusOf(READINESS_PATH), sleep(1_000)]);
      return machine.tomcat.log().includes("SM_TOMCAT_SLOW_CHECKS");
    });
    machine.write("start");
    machine.copyWar(2);
    await machine.untilLogged("starting release 2");
    expect(await machine.statusOf(CART)).toBe(503);
  });

  test("holds requests while a broken WAR is taken back, and reports one at its start", async () => {
    const [machine] = await prepareMachines([version]);
    machine.write("webapps/shop.war", "PK");
    await machine.start();
    expect(await machine.statusOf(`${READINESS_PATH}?app=/shop`)).toBe(503);
    machine.copyWar(1);
    await until("it serves", async () => (await machine.statusOf(CART)) === 200, MINUTES);
    const logged = machine.tomcat.log().length;
    machine.write("webapps/shop.war", "PK");
    await until("it fails", () => machine.tomcat.log().includes("SEVERE", logged), MINUTES);
    const held = machine.statusOf(CART);
    await sleep(10_000);
    machine.copyWar(1);
    expect(await held).toBe(200);
  });
});
