/** Load balancers in the network's hub, as administrators leave them. None repeats a POST. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, Program } from "../../kit/index.js";
import type { PlainSite } from "../setup/plain-site.js";

/** What a balancer talks to on each host, with its port and its unit. */
export const FRONTS = {
  Tomcat: { port: 8080, unit: undefined },
  Apache: { port: 80, unit: "apache2" },
  nginx: { port: 81, unit: "nginx" },
} as const;

export type Front = keyof typeof FRONTS;

/** Writes a configuration for this address and these servers, and returns the command. */
export type Balancer = (file: string, address: string, servers: readonly string[]) => string[];

const HAPROXY = ["/usr/sbin/haproxy", "-db", "-f"];

/** `last` ends the line of the second server. */
export function haproxy(lines: string, last = ""): Balancer {
  return (file, address, [one, two]) => {
    const text = `defaults\nmode http\ntimeout connect 5s\ntimeout client 120s\ntimeout server 120s
      listen shop\nbind ${address}\ncookie route insert indirect nocache
      option httpchk GET /META-INF/session-mesh/ready?app=/shop\n${lines}
      server web1 ${one} cookie web1\nserver web2 ${two} cookie web2 ${last}\n`;
    writeFileSync(file, text);
    return [...HAPROXY, file];
  };
}

/** Without health checks. It avoids a server for 10 s after a refused connection. */
export const nginx: Balancer = (file, address, servers) => {
  const text = `daemon off; master_process off; pid ${file}.pid; events {}
    http {
      access_log off;
      map $cookie_route $route { "" $request_id; default $cookie_route; }
      upstream shop { hash $route consistent; ${servers.map((it) => `server ${it};`).join(" ")} }
      server {
        listen ${address};
        location / { proxy_pass http://shop; add_header Set-Cookie "route=$route; Path=/" always; }
      }
    }`;
  writeFileSync(file, text);
  return ["/usr/sbin/nginx", "-e", "stderr", "-c", file];
};

const MODULES =
  "mpm_event authz_core headers proxy proxy_http proxy_balancer slotmem_shm lbmethod_byrequests";

/** Without health checks. It avoids a server for 60 s after a refused connection. */
export const apache: Balancer = (file, address, servers) => {
  const load = (name: string) =>
    `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`;
  const text = `${MODULES.split(" ").map(load).join("\n")}
    ServerName shop\nListen ${address}\nUser www-data\nGroup www-data
    DefaultRuntimeDir ${join(file, "..")}\nPidFile ${file}.pid\nErrorLog ${file}.log
    ThreadsPerChild 64\nMaxRequestWorkers 64
    Header add Set-Cookie "route=.%{BALANCER_WORKER_ROUTE}e; Path=/" env=BALANCER_ROUTE_CHANGED
    <Proxy balancer://shop>
      ${servers.map((it, at) => `BalancerMember http://${it} route=web${at + 1}`).join("\n")}
    </Proxy>
    ProxyPass /shop balancer://shop/shop stickysession=route\n`;
  writeFileSync(file, text);
  return ["/usr/sbin/apache2", "-X", "-f", file];
};

const startWithTest = (...words: string[]): Program =>
  new Program("setpriv", ["--pdeathsig", "KILL", ...words]);

/** Starts the balancer, and a relay that leads to it from the test's own namespace. */
export async function startBalancer(site: PlainSite, balancer: Balancer, front: Front) {
  const address = `127.0.0.1:${await freePort()}`;
  const file = join(site.folder, `balancer-${address.replace(/.*:/, "")}`);
  const servers = site.machines.map((each) => `${each.address}:${FRONTS[front].port}`);
  writeFileSync(
    `${file}.relay`,
    `listen relay\nmode tcp\nbind ${address}
    timeout connect 30s\ntimeout client 10m\ntimeout server 10m
    server balancer ${address} namespace ${site.hub}\n`,
  );
  const program = startWithTest(
    "ip",
    "netns",
    "exec",
    site.hub,
    ...balancer(file, address, servers),
  );
  const relay = startWithTest(...HAPROXY, `${file}.relay`);
  const stop = () => Promise.all([program.stop(), relay.stop()]);
  const url = `http://${address}`;
  await program.untilAnswers(`${url}/shop/cart`, 200).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { url, stop };
}
