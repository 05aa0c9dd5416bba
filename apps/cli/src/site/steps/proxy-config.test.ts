import { expect, test } from "vitest";
import { leadsOf } from "./proxy-config.js";

const isOwn = async (host: string) => ["127.0.0.1", "::1", "localhost", "web1"].includes(host);
const JK = "worker.a.host=localhost\nworker.a.port=8009\n";

test.each([
  ["here", "ProxyPass /shop http://127.0.0.1:8080/shop retry=0"],
  ["here", "<Location />\n  ProxyPass ajp://localhost/shop/\n</Location>"],
  ["here", "RewriteRule ^/shop/(.*) http://[::1]:8080/shop/$1 [P]"],
  ["here", "ProxyPass /blog http://blog:3000/\nProxyPass / http://web1:8080/"],
  ["here", "ProxyPass / http://web1:8080/\n# BalancerMember http://web2:8080"],
  ["here", `JkMount /shop/* a\n${JK}`],
  ["here", "server { listen 80; location / { proxy_pass http://127.0.0.1:8080; } }"],
  ["here", "upstream app { server localhost:8080; }\nlocation / { proxy_pass http://app; }"],
  ["balances", "BalancerMember http://127.0.0.1:8080\nBalancerMember http://web2:8081"],
  ["balances", "ProxyPass /shop http://web2:8080/shop"],
  ["balances", "upstream app { server 127.0.0.1:8080; server 10.0.0.2:8080 max_fails=0; }"],
  ["balances", "backend shop\n  server one web1:8080 check\n  server two web2:80 check"],
  ["balances", `JkMount /shop/* lb\n${JK}worker.b.host=web2`],
  ["unknown", "ProxyPass / http://127.0.0.1:3000/"],
  ["unknown", "ProxyPass / ${TOMCAT}/"],
  ["unknown", JK],
  ["unknown", `<Location /jk-status>\n  JkMount jk-status\n</Location>\n${JK}`],
])("%s: %s", async (leads, text) => {
  expect(await leadsOf(text, [8_080, 8_009], isOwn)).toBe(leads);
});
