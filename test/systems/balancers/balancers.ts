/** Load balancers in the network's hub, as administrators leave them. None repeats a POST. */
import { join } from "node:path";
import {
  apacheCommand,
  freePort,
  haproxyCommand,
  haproxyDefaults,
  inNamespace,
  nginxCommand,
} from "../../kit/index.js";
import type { PlainSite } from "../setup/plain-site.js";

/** What a balancer talks to on each host, with its port and its unit. */
export const FRONTS = {
  Tomcat: { port: 8080, unit: undefined },
  Apache: { port: 80, unit: "apache2" },
  nginx: { port: 81, unit: "nginx" },
} as const;

export type Front = keyof typeof FRONTS;

/** Writes a configuration for this address and these servers, and returns the command. */
export type Balancer = (folder: string, address: string, servers: readonly string[]) => string[];

/** `last` ends the line of the second server. */
export function haproxy(lines: string, last = ""): Balancer {
  return (folder, address, [one, two]) => {
    const text = `${haproxyDefaults(120)}
      listen shop\nbind ${address}\ncookie route insert indirect nocache
      option httpchk GET /META-INF/session-mesh/ready?app=/shop\n${lines}
      server web1 ${one} cookie web1\nserver web2 ${two} cookie web2 ${last}`;
    return haproxyCommand(folder, text);
  };
}

/** Without health checks. It avoids a server for 10 s after a refused connection. */
export const nginx: Balancer = (folder, address, servers) => {
  const http = `map $cookie_route $route { "" $request_id; default $cookie_route; }
    upstream shop { hash $route consistent; ${servers.map((it) => `server ${it};`).join(" ")} }
    server {
      listen ${address};
      location / { proxy_pass http://shop; add_header Set-Cookie "route=$route; Path=/" always; }
    }`;
  return nginxCommand(folder, http);
};

/** Without health checks. It avoids a server for 60 s after a refused connection. */
export const apache: Balancer = (folder, address, servers) => {
  const modules = "headers proxy proxy_http proxy_balancer slotmem_shm lbmethod_byrequests";
  const lines = `ThreadsPerChild 64\nMaxRequestWorkers 64
    Header add Set-Cookie "route=.%{BALANCER_WORKER_ROUTE}e; Path=/" env=BALANCER_ROUTE_CHANGED
    <Proxy balancer://shop>
      ${servers.map((it, at) => `BalancerMember http://${it} route=web${at + 1}`).join("\n")}
    </Proxy>
    ProxyPass /shop balancer://shop/shop stickysession=route`;
  return apacheCommand(folder, { address, modules, lines, isOneProcess: true });
};

/** Starts the balancer, and a relay that leads to it from the test's own namespace. */
export async function startBalancer(site: PlainSite, balancer: Balancer, front: Front) {
  const port = await freePort();
  const [address, folder] = [`127.0.0.1:${port}`, join(site.folder, `balancer-${port}`)];
  const servers = site.machines.map((each) => `${each.address}:${FRONTS[front].port}`);
  const program = site.start(inNamespace(site.hub, balancer(folder, address, servers)));
  const { url, program: relay } = await site.relayTo(address);
  await program.untilAnswers(`${url}/shop/cart`, 200);
  return { url, stop: () => Promise.all([program.stop(), relay.stop()]) };
}
