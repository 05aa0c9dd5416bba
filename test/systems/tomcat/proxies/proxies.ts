/** Apache and nginx as their manuals configure them: with no health check, and the guide's one line. */
import { serveNginx, startApache } from "../../../kit/sites/proxies.js";
import type { Machine } from "./machines.js";

const BALANCER = "proxy proxy_http proxy_ajp proxy_balancer lbmethod_byrequests slotmem_shm";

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
