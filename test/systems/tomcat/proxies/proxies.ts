/** Apache and nginx as their manuals configure them: with no health check, and the guide's one line. */
import { chmodSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, Program, tempFolder, whenOver } from "../../../kit/index.js";
import type { Machine } from "./machines.js";

const MODULES = "/usr/lib/apache2/modules";
const BALANCER = "proxy proxy_http proxy_ajp proxy_balancer lbmethod_byrequests slotmem_shm";

/** Why the proxies cannot run here; undefined if they can. */
export const missingProxy: string | undefined = [
  `${MODULES}/mod_jk.so`,
  "/usr/sbin/nginx",
  "/usr/sbin/haproxy",
].every((file) => existsSync(file))
  ? undefined
  : "install apache2, libapache2-mod-jk, nginx and haproxy";

const restarts = new Map<string, () => Promise<void>>();

/** Stops the proxy at that URL, which cuts off its running requests, and starts it again. */
export const restartProxy = (url: string): Promise<void> => restarts.get(url)!();

async function serve(
  program: string,
  words: (folder: string) => string[],
  text: (address: string) => string,
): Promise<string> {
  const [folder, address] = [tempFolder(), `127.0.0.1:${await freePort()}`];
  chmodSync(folder, 0o755);
  writeFileSync(join(folder, "conf"), text(address));
  const start = async (): Promise<void> => {
    const proxy = new Program(program, words(folder), { detached: true });
    whenOver(() => proxy.stop("SIGTERM"));
    restarts.set(`http://${address}`, () => proxy.stop("SIGTERM").then(start));
    await proxy.untilAnswers(`http://${address}/META-INF/session-mesh/`);
  };
  await start();
  return `http://${address}`;
}

/** Resolves to its URL. */
export function startApache(modules: string, lines: string): Promise<string> {
  const loaded = `mpm_event authz_core ${modules}`
    .split(" ")
    .map((name) => `LoadModule ${name}_module ${MODULES}/mod_${name}.so`);
  return serve(
    "/usr/sbin/apache2",
    (folder) => ["-d", folder, "-f", "conf", "-DFOREGROUND"],
    (address) => `${loaded.join("\n")}
      ServerName shop\nListen ${address}\nDefaultRuntimeDir .\nPidFile pid\nErrorLog log
      ${process.getuid?.() === 0 ? "User www-data\nGroup www-data" : ""}
      ${lines}\n`,
  );
}

/** Resolves to its URL. The backend's name is `shop`. */
export function startHaproxy(backend: string): Promise<string> {
  return serve(
    "/usr/sbin/haproxy",
    (folder) => ["-db", "-f", join(folder, "conf")],
    (address) => `global\nmaxconn 200
      defaults\nmode http\ntimeout connect 5s\ntimeout client 50s\ntimeout server 50s
      frontend site\nbind ${address}\ndefault_backend shop\n${backend}\n`,
  );
}

function startJk(
  machines: readonly Machine[],
  isSticky: boolean,
  ofMember?: string,
): Promise<string> {
  const workers = [
    "list=lb",
    "lb.type=lb",
    `lb.sticky_session=${isSticky}`,
    ...machines.flatMap(({ route, ports }) => [
      `lb.balance_workers=${route}`,
      `${route}.host=127.0.0.1`,
      `${route}.port=${ports.ajp}`,
      ...(ofMember ? [ofMember.replace("worker.NAME", route)] : []),
    ]),
  ].map((line) => `JkWorkerProperty worker.${line}`);
  return startApache(
    "jk",
    `JkLogFile jk.log\nJkShmFile jk.shm\n${workers.join("\n")}\nJkMount /shop/* lb`,
  );
}

function startBalancer(
  scheme: "http" | "ajp",
  machines: readonly Machine[],
  isSticky: boolean,
): Promise<string> {
  const members = machines.map(
    ({ route, ports }) =>
      `BalancerMember ${scheme}://127.0.0.1:${ports[scheme]} route=${route} ${scheme === "ajp" ? "ping=10" : ""}`,
  );
  return startApache(
    BALANCER,
    `<Proxy balancer://shop>\n${members.join("\n")}\n</Proxy>
    ProxyPass /shop balancer://shop/shop maxattempts=3 ${isSticky ? "stickysession=JSESSIONID|jsessionid" : ""}`,
  );
}

/** Resolves to its URL. `lines` go into its `http` block. */
export function serveNginx(lines: (address: string) => string): Promise<string> {
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path ${name};`,
  );
  return serve(
    "/usr/sbin/nginx",
    (folder) => ["-p", folder, "-c", "conf", "-e", "log"],
    (address) => `daemon off; pid pid; events {}
      http { access_log off; ${folders.join(" ")}\n${lines(address)} }`,
  );
}

/** The sticky one also keeps its connections. */
function startNginx(machines: readonly Machine[], isSticky: boolean): Promise<string> {
  const servers = machines.map(({ ports }) => `server 127.0.0.1:${ports.http} max_fails=0;`);
  const kept = 'proxy_http_version 1.1; proxy_set_header Connection "";';
  return serveNginx(
    (address) => `
      upstream shop { ${isSticky ? "hash $cookie_JSESSIONID; keepalive 8;" : ""} ${servers.join(" ")} }
      server { listen ${address}; location /shop { proxy_pass http://shop; ${isSticky ? kept : ""} } }`,
  );
}

export const PROXIES = {
  mod_jk: startJk,
  mod_proxy_ajp: startBalancer.bind(undefined, "ajp"),
  mod_proxy_http: startBalancer.bind(undefined, "http"),
  nginx: startNginx,
};
