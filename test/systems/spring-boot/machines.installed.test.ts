/** The Spring Boot guide on two machines with the .deb: the example needs no property. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { closedLater, MINUTES, QUICK_JVM, tempFolder, whyNoNamespaces } from "../../kit/index.js";
import { copyPackages, openSite, type Server } from "../../kit/sites/machines.js";
import { BOOT_4, Builder } from "../../kit/sites/spring-boot/build.js";
import { missing } from "../../kit/sites/spring-boot/site.js";

const whyNot = missing ? undefined : await whyNoNamespaces();
if (whyNot) process.stderr.write(`Spring Boot is not tested with the .deb: ${whyNot}\n`);

test.skipIf(missing || whyNot)(
  "the starter finds what grant has written, and two machines share a login",
  { timeout: 15 * MINUTES },
  async () => {
    const out = tempFolder();
    copyPackages(out, ".deb");
    const builder = closedLater(new Builder());
    const jar = await builder.build(BOOT_4);
    const site = closedLater(await openSite(2));
    const [one, two] = site.servers as [Server, Server];
    for (const server of [one, two]) {
      for (const file of [jar, join(out, readdirSync(out)[0]!)]) server.upload(file);
      await server.run("dpkg -i session-mesh_*.deb; useradd --system shop; chmod 644 shop.jar");
    }
    const serve = (server: Server) =>
      server.start("session-mesh serve --config /etc/session-mesh.json").untilPrinted(/"redis"/);
    await one.run("session-mesh init");
    await serve(one);
    await two.run("session-mesh join --redis-port 6400", one.read("/etc/session-mesh/join-token"));
    await serve(two);

    const java = `setpriv --reuid shop --regid shop --init-groups java ${QUICK_JVM.join(" ")} -jar shop.jar`;
    const early = await one.try(java);
    expect([early.code, early.output]).toEqual([
      1,
      expect.stringContaining("session-mesh grant shop"),
    ]);
    await Promise.all(
      [one, two].map(async (server) => {
        await server.run("session-mesh grant shop");
        await server.start(java).untilPrinted(/Started Shop/, 5 * MINUTES);
      }),
    );
    const name = await one.run(`
      ask() { curl -sS -H 'Host: shop.example' -b cookies -c cookies "$@"; }
      token=$(ask ${one.address}:8080/login | sed -n 's/.*"_csrf".* value="\\([^"]*\\)".*/\\1/p')
      ask ${two.address}:8080/login -d "username=ada&password=demo&_csrf=$token"
      ask ${one.address}:8080/account`);
    expect(name).toBe("ada");
  },
);
