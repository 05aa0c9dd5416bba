/** Each line that we write, print or show for a proxy passes on the readiness route, and nothing else. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { get } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { nginxLines, NO_VISITORS } from "../../../../apps/cli/src/site/balancer.js";
import { mendingLines, routeText } from "../../../../apps/cli/src/site/steps/apache-route.js";
import { narrowed } from "../../../../apps/cli/src/site/steps/narrow-route.js";
import { freePort, READINESS_PATH, whenOver } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { missingProxy, serveNginx, startApache, startHaproxy } from "../../../kit/sites/proxies.js";
import { ROOT } from "../../../kit/sources.js";

const BELOW = [
  "/..;/..;/..;/intern/",
  "/%2e%2e;/%2e%2e;/%2e%2e;/intern/",
  "/..%3b/..%3b/..%3b/intern/",
  ";/..;/..;/..;/intern/",
  "%0a/..;/..;/..;/intern/",
  `/..;/..;/..;/intern${READINESS_PATH}`,
  "/other",
  "/",
  "%0a",
  "x",
].map((end) => READINESS_PATH + end);

/** A proxy shortens each of these to the route. */
const SPELLINGS = [
  READINESS_PATH,
  "/META-INF/session%2dmesh/%72eady",
  "/shop/..//META-INF/./session-mesh/x/../ready",
  "/META-INF/%0a/../session-mesh/ready",
  "/META-INF/session-mesh/%0d%0a/../ready",
  "/%00/../META-INF/%00/../session-mesh/ready",
  "/META-INF/%3f/../session-mesh/ready",
];

/** Stands for Tomcat's HTTP and AJP Connectors. Both protocols carry the path as text. */
async function startConnector(port = 0) {
  let received = "";
  const server = createServer((socket) => {
    socket.on("error", () => {});
    socket.once("data", (bytes) => {
      received += bytes.toString("latin1");
      socket.end("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
    });
  }).listen(port, "127.0.0.1");
  whenOver(() => void server.close());
  await once(server, "listening");
  /** What arrives when the proxy gets this path, as it is written. */
  const arrivalOf = async (proxy: string, path: string): Promise<string> => {
    received = "";
    const [response] = await once(get(proxy, { path, agent: false }), "response");
    await response.toArray();
    return received;
  };
  const passedOn = async (proxy: string, paths: readonly string[]): Promise<string[]> => {
    const found: string[] = [];
    for (const path of paths) if (await arrivalOf(proxy, path)) found.push(path);
    return found;
  };
  return { port: (server.address() as AddressInfo).port, arrivalOf, passedOn };
}

const connector = (scheme: "http" | "ajp", port: number) =>
  ({ scheme, host: "127.0.0.1", port, secret: scheme === "ajp" ? "word" : undefined }) as const;

function shown(page: string, heading: string, index: number, port: number): string {
  const block = blocksOf(sectionOf(`docs/guides/${page}.md`, heading), "apache")[index]!;
  return block.replaceAll(/:80(80|09)/g, `:${port}`);
}

const jk = (port: number): string => `JkLogFile jk.log\nJkShmFile jk.shm
  JkWorkerProperty worker.list=ajp13_worker
  JkWorkerProperty worker.ajp13_worker.host=127.0.0.1
  JkWorkerProperty worker.ajp13_worker.port=${port}\n`;

const fileOf021 = (line: string): string => `<Location ${READINESS_PATH}>
  ProxyPass ${line}
  ProxyErrorOverride Off
</Location>\n`;

const LINES: Record<string, [modules: string, lines: (port: number) => string]> = {
  "setup's file for HTTP": ["jk", (port) => jk(port) + routeText(connector("http", port))],
  "setup's file for AJP": ["proxy", (port) => routeText(connector("ajp", port))],
  "the converted file of 0.21": [
    "proxy proxy_http",
    (port) => narrowed(fileOf021(`http://127.0.0.1:${port}${READINESS_PATH} retry=0`)),
  ],
  "setup's mending lines": ["proxy proxy_http", (port) => mendingLines(connector("http", port))],
  "the lines of the setup by hand": [
    "proxy proxy_http",
    (port) => shown("TOMCAT-BY-HAND", "6. Configure Apache and the load balancer", 0, port),
  ],
  "the lines for AJP": ["proxy proxy_ajp", (port) => shown("PROXIES", "AJP and mod_jk", 0, port)],
  "the lines for mod_jk": ["jk", (port) => jk(port) + shown("PROXIES", "AJP and mod_jk", 1, port)],
};

if (missingProxy) process.stderr.write(`The route's lines are not tested: ${missingProxy}\n`);

describe.skipIf(missingProxy)("the readiness route behind a proxy", { timeout: 60_000 }, () => {
  test.each(Object.keys(LINES))("Apache passes on only the route with %s", async (name) => {
    const [modules, lines] = LINES[name]!;
    const { port, arrivalOf, passedOn } = await startConnector();
    const apache = await startApache(modules, lines(port));
    const check = await arrivalOf(apache, `${READINESS_PATH}?app=/shop`);
    expect(check).toMatch(new RegExp(`[^a-z]${READINESS_PATH}[^/].*app=/shop`, "s"));
    expect(await passedOn(apache, BELOW)).toEqual([]);
  });

  test("Apache passes the first check on after Tomcat is back", async () => {
    const port = await freePort();
    const site = `ProxyPass / http://127.0.0.1:${port}/\n`;
    const apache = await startApache("proxy proxy_http", site + routeText(connector("http", port)));
    // Each process of Apache meets the closed port.
    for (let left = 10; left > 0; left--)
      expect((await fetch(apache + READINESS_PATH)).status).toBe(503);
    const { passedOn } = await startConnector(port);
    expect(await passedOn(apache, [READINESS_PATH])).toEqual([READINESS_PATH]);
  });

  test("an Apache with only mod_jk starts with the mending lines", async () => {
    const { port, passedOn } = await startConnector();
    const lines = `${jk(port)}JkMount /shop/* ajp13_worker\n${mendingLines(connector("ajp", port))}`;
    expect(await passedOn(await startApache("jk", lines), ["/shop/"])).toEqual(["/shop/"]);
  });

  test("HAProxy's line keeps visitors from each spelling, and from no other page", async () => {
    const { port, passedOn } = await startConnector();
    const haproxy = await startHaproxy(
      `backend shop\n${NO_VISITORS}\nserver one 127.0.0.1:${port}`,
    );
    const pages = ["/shop/session-mesh/ready", "/files/META-INF/MANIFEST.MF"];
    expect(await passedOn(haproxy, [...SPELLINGS, ...BELOW, ...pages])).toEqual(pages);
  });

  test("nginx passes on only the route with the printed lines, which the manual shows", async () => {
    const { port, arrivalOf, passedOn } = await startConnector();
    const lines = nginxLines(connector("http", port)).join("\n");
    const section = sectionOf("docs/guides/PROXIES.md", "The health check");
    expect(blocksOf(section, "nginx")).toEqual([`${lines.replace(`:${port}`, ":8080")}\n`]);
    const nginx = await serveNginx((address) => `server { listen ${address}; ${lines} }`);
    expect(await arrivalOf(nginx, `${READINESS_PATH}?app=/shop`)).toContain(
      `GET ${READINESS_PATH}?app=/shop `,
    );
    expect(await arrivalOf(nginx, SPELLINGS[2]!)).toContain(`GET ${READINESS_PATH} `);
    expect(await passedOn(nginx, BELOW)).toEqual([]);
  });

  test("our nginx.conf keeps visitors from each spelling", async () => {
    const { port, passedOn } = await startConnector();
    const text = readFileSync(join(ROOT, "deploy/nginx.conf"), "utf8");
    const nginx = await serveNginx((address) =>
      text
        .replace("listen 8080", `listen ${address}`)
        .replaceAll(/machine-\d:8080/g, `127.0.0.1:${port}`),
    );
    expect(await passedOn(nginx, [...SPELLINGS, "/shop/"])).toEqual(["/shop/"]);
  });
});

test("the conversion of the file of 0.21 gives today's file, with its secret", () => {
  const old = fileOf021(`ajp://127.0.0.1:8009${READINESS_PATH} retry=0 "secret=word"`);
  const today = routeText(connector("ajp", 8009));
  expect(narrowed(old)).toBe(today.slice(today.indexOf("<LocationMatch")));
  expect(narrowed(today)).toBe(today);
});
