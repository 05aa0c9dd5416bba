/** The lines of `session-mesh apache` in a real Apache, before servers that stand for Tomcats. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { Browser, freePort, MINUTES, READINESS_PATH, until, whenOver } from "../../../kit/index.js";
import { begin } from "../../../kit/nodes/admin-reader.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { missingProxy, startApache } from "../../../kit/sites/proxies.js";

const MODULES_OF_0_8 =
  "proxy proxy_http proxy_balancer proxy_hcheck lbmethod_byrequests slotmem_shm headers alias";

if (missingProxy) process.stderr.write(`Apache's lines are not tested: ${missingProxy}\n`);

const printed = (...words: string[]): string =>
  execFileSync(process.execPath, [...BUILT, "apache", ...words], { encoding: "utf8" });

async function startMember() {
  const port = await freePort();
  const member = {
    address: `127.0.0.1:${port}`,
    isReady: true,
    isFrozen: false,
    checks: [] as string[],
    hanging: 0,
  };
  const server = createServer(({ url = "", headers }, response) => {
    if (url.includes(READINESS_PATH)) {
      member.checks.push(url);
      response.writeHead(member.isReady ? 200 : 503).end();
    } else if (member.isFrozen) member.hanging += 1;
    else
      response
        .setHeader("seen", `${headers.host} ${String(headers["x-forwarded-proto"])}`)
        .end(member.address);
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  whenOver(() => server.close().closeAllConnections());
  return Object.assign(member, { server });
}

async function startSite(modules: string, flags: string[], place = (lines: string) => lines) {
  const members = await Promise.all([startMember(), startMember()]);
  const url = await startApache(
    modules,
    place(printed(...members.map(({ address }) => address), ...flags)),
  );
  await until("both are checked", () => members.every(({ checks }) => checks.length > 1), MINUTES);
  const user = new Browser();
  const visited = async (): Promise<string[]> => {
    const seen = new Set<string>();
    for (let turn = 0; turn < 6; turn++) seen.add((await user.get(url)).text);
    return [...seen];
  };
  return { members, url, visited };
}

async function ask(url: string, host: string): Promise<IncomingMessage> {
  return (await begin(url, { headers: { host, "x-forwarded-proto": "https" } })).resume();
}

/** Loopback is made a public address, so that the test is a visitor. */
const asVisitor = (lines: string): string => lines.replace("10|127|", "10|");

describe.skipIf(missingProxy)("the printed lines", { timeout: 2 * MINUTES }, () => {
  test("keep to their site, keep a user on a ready Tomcat, and avoid a frozen one", async () => {
    const { members, url, visited } = await startSite(
      `${MODULES_OF_0_8} lbmethod_bybusyness`,
      ["--app", "/shop"],
      (lines) => `<VirtualHost *>\nServerName shop\n${asVisitor(lines)}</VirtualHost>
        <VirtualHost *>\nServerName wiki\nRedirect / https://wiki/\n</VirtualHost>`,
    );
    expect(members[0].checks[0]).toBe(`${READINESS_PATH}?app=/shop`);
    expect((await ask(url, "wiki")).statusCode).toBe(302);
    expect((await ask(`${url}/.well-known/acme-challenge/x`, "shop")).statusCode).toBe(404);
    expect((await ask(url, "shop")).headers["seen"]).toBe("shop undefined");

    const before = await visited();
    const [own, other] = before[0] === members[0].address ? members : [members[1], members[0]];
    expect(before).toEqual([own.address]);
    for (const isReady of [false, true]) {
      Object.assign(own, { isReady, checks: [] });
      await until("Apache has noticed", () => own.checks.length > 1, MINUTES);
      expect(await visited()).toEqual([other.address]);
    }

    own.isFrozen = true;
    for (let turn = 0; turn < 20; turn++)
      await Promise.race([ask(url, "shop").catch(String), sleep(500)]);
    expect(own.hanging).toBeLessThan(5);
    own.server.closeAllConnections();
  });

  test("work for all sites with the modules of 0.8, without stickiness, behind a public balancer", async () => {
    const flags = [
      "--no-sticky",
      "--balancer",
      "127.0.0.0/24",
      "--balancer",
      "2001:db8::/32",
      "--app",
      "x".repeat(29),
    ];
    const { url, visited } = await startSite(MODULES_OF_0_8, flags, asVisitor);
    expect(await visited()).toHaveLength(2);
    expect((await ask(url, "shop")).headers["seen"]).toBe("shop https");
  });
});
