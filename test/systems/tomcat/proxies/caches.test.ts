/** Which cookies a guest gets from Apache's mod_cache after a user has fetched the same URL. */
import { execFileSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { Browser, dataOf, MINUTES, startApps, tempFolder, until } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { BUILT } from "../../../kit/sidecars/sidecars.js";
import { missingProxy, startApache } from "../../../kit/sites/proxies.js";

const MODULES =
  "proxy proxy_http proxy_balancer proxy_hcheck lbmethod_byrequests slotmem_shm headers alias " +
  "cache cache_disk expires";

/** Apache's settings for each path. */
const RULES = {
  defaults: "",
  expires: "ExpiresActive On\nExpiresDefault A600",
  noLastMod: "CacheIgnoreNoLastMod On",
  publicByApp: "",
  publicByApache: 'Header set Cache-Control "public, max-age=600"',
  storePrivate: "CacheStorePrivate On",
};

if (missingProxy) process.stderr.write(`Caches are not tested: ${missingProxy}\n`);

/** Returns the names of the guest's cookies, for each path at which it got the user's response. */
async function cachedCookies(proxyTo: (address: string) => string) {
  const { a } = await startApps({
    nodes: 1,
    session: { rolling: true, cookie: { maxAge: 60 * MINUTES } },
    routes: (app) =>
      app
        .post("/login", (req, res) => void res.send((dataOf(req).user = "ann")))
        .get("/:rule", (req, res) => {
          if (req.params.rule === "publicByApp") res.set("Cache-Control", "public, max-age=600");
          res
            .set("Last-Modified", "Wed, 01 Jan 2020 00:00:00 GMT")
            .send(dataOf(req).user ?? "guest");
        }),
  });
  const proxy = proxyTo(new URL(a.origin).host);
  const cache = tempFolder();
  chmodSync(cache, 0o777);
  const locations = Object.entries(RULES).map(
    ([path, lines]) => `<Location /${path}>\n${lines}\n</Location>`,
  );
  const url = await startApache(
    MODULES,
    `CacheRoot ${cache}\nCacheEnable disk /\n${locations.join("\n")}
    <VirtualHost *>\n${proxy}\n</VirtualHost>`,
  );
  let checks = 0;
  a.server.on("request", () => (checks += 1));
  if (proxy.includes("hcuri")) await until("the app is checked", () => checks > 1);
  const ann = new Browser();
  await ann.post(`${a.origin}/login`);
  const found: Record<string, string[]> = {};
  for (const path of Object.keys(RULES)) {
    const { setCookies } = await ann.copy().get(`${url}/${path}`);
    expect(setCookies.join().includes("sm.sid="), path).toBe(path !== "publicByApp");
    const guest = new Browser();
    const { text } = await guest.get(`${url}/${path}`);
    if (text === "ann") found[path] = [...guest.cookies.keys()];
  }
  return found;
}

const plain = (address: string): string => `ProxyPass / http://${address}/\n`;
const guided = (address: string): string =>
  plain(address) + blocksOf(sectionOf("docs/guides/PROXIES.md", "Caches"), "apache").join("");
const printed = (address: string): string =>
  execFileSync(process.execPath, [...BUILT, "apache", address], { encoding: "utf8" });

describe.skipIf(missingProxy)("behind mod_cache", { timeout: 2 * MINUTES }, () => {
  test("a rolling cookie leaks only where Apache overrides `private`", async () => {
    expect(await cachedCookies(plain)).toEqual({
      publicByApp: [],
      publicByApache: ["sm.sid"],
      storePrivate: ["sm.sid"],
    });
  });

  test.each([
    ["the guide's lines", guided],
    ["the printed configuration", printed],
  ])("no cookie leaks with %s", async (_, lines) => {
    expect(await cachedCookies(lines)).toEqual({
      publicByApp: [],
      publicByApache: [],
      storePrivate: [],
    });
  });

  test("the balancer's cookie leaks without CacheIgnoreHeaders", async () => {
    const found = await cachedCookies((address) =>
      printed(address).replace(/CacheIgnoreHeaders.*/, ""),
    );
    expect(found["publicByApp"]).toEqual(["mesh-route"]);
  });
});
