/** Two machines as the Tomcat guide sets them up, with releases of a small shop and its users. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import {
  closedLater,
  compileJava,
  packJar,
  type Program,
  SERVLET_API,
  tempFolder,
  writeFiles,
} from "../../kit/index.js";
import { copyPackages, openSite, type Server } from "../../kit/sites/machines.js";

const START_MS = 180_000;
const WEBAPPS = "/var/lib/tomcat10/webapps";

/** What Debian's unit runs. */
const TOMCAT =
  "setpriv --reuid tomcat --regid tomcat --init-groups env CATALINA_HOME=/usr/share/tomcat10 " +
  "CATALINA_BASE=/var/lib/tomcat10 CATALINA_TMPDIR=/tmp CATALINA_OPTS=-XX:TieredStopAtLevel=1 " +
  "sh /usr/libexec/tomcat10/tomcat-start.sh";

/** It stays in its start while /tmp/hold exists. */
const SHOP = `
import jakarta.servlet.*;
import jakarta.servlet.http.*;
import java.io.*;

public class Shop extends HttpServlet implements ServletContextListener {
  static class Unreadable implements Serializable {
    private void readObject(ObjectInputStream in) throws IOException { throw new IOException(); }
  }

  public void contextInitialized(ServletContextEvent event) {
    while (new File("/tmp/hold").exists()) java.util.concurrent.locks.LockSupport.parkNanos(50_000_000);
  }

  protected void doGet(HttpServletRequest request, HttpServletResponse response) {
    HttpSession session = request.getSession();
    session.getAttribute("coupon");
    session.setAttribute("seen", System.nanoTime());
    if (request.getQueryString() == null) return;
    session.setAttribute("<b>printer</b>", new Object());
    session.setAttribute("coupon", new Unreadable());
  }
}`;

const webXml = (listener: string): string => `
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0" metadata-complete="true">
  <listener><listener-class>${listener}</listener-class></listener>
  <servlet><servlet-name>shop</servlet-name><servlet-class>Shop</servlet-class></servlet>
  <servlet-mapping><servlet-name>shop</servlet-name><url-pattern>/cart</url-pattern></servlet-mapping>
</web-app>`;

/** The listener of each release. That of 3.0 does not exist. */
const RELEASES = { "1.0": "Shop", "2.0": "Shop", "3.0": "Missing" } as const;

function buildWars(out: string): void {
  const [sources, app] = [tempFolder(), tempFolder()];
  writeFiles(sources, { "Shop.java": SHOP });
  const compilation = { sources: [sources], classPath: [SERVLET_API], flags: ["--release", "11"] };
  compileJava(join(app, "WEB-INF/classes"), compilation);
  for (const [release, listener] of Object.entries(RELEASES)) {
    writeFiles(app, { "WEB-INF/web.xml": webXml(listener) });
    packJar(app, join(out, `${release}.war`), release);
  }
}

export class ShopMachine {
  readonly server: Server;
  #tomcat: Program | undefined;

  constructor(server: Server) {
    this.server = server;
  }

  /** `command` is `init` or `join`. */
  async setUp(node: string, command: string): Promise<void> {
    const output = await this.server.run(`
      tar -C /opt -xzf session-mesh-*.tar.gz; ln -s /opt/session-mesh-*/bin/session-mesh /usr/bin
      session-mesh ${command}
      sed -i 's/"node": ".*"/"node": "${node}"/' /etc/session-mesh.json`);
    const sidecar = this.server.start(/^ +(\S+ serve .*)/m.exec(output)?.[1] ?? "");
    await sidecar.untilPrinted(/"redis"/, START_MS);
    await this.server.run("session-mesh tomcat install");
  }

  async startTomcat(release: keyof typeof RELEASES): Promise<void> {
    await this.server.run(`rm -rf ${WEBAPPS}/*; cp ${release}.war ${WEBAPPS}/shop.war`);
    this.#tomcat = this.server.start(TOMCAT);
  }

  /** After a balancer's health check, so that Tomcat drains. */
  async stopTomcat(): Promise<void> {
    await this.server.run("curl -s http://127.0.0.1:8080/META-INF/session-mesh/ready");
    await this.#tomcat?.stop("SIGTERM");
  }

  /** Each user writes to a session at `host`. The cookies stay on this machine. */
  async shop(users: number, host = "127.0.0.1", query = ""): Promise<void> {
    const url = `--connect-to ::${host}:8080 'http://shop.test/shop/cart${query}'`;
    await this.server.run(`for i in $(seq ${users}); do curl -fsS -b jar$i -c jar$i ${url}; done`);
  }
}

/** No Tomcat runs yet. */
export async function openWatchedSite() {
  const files = tempFolder();
  copyPackages(files, ".tar.gz");
  buildWars(files);
  const site = closedLater(await openSite(2));
  for (const file of readdirSync(files)) {
    for (const server of site.servers) server.upload(join(files, file));
  }
  const [one, two] = site.servers.map((it) => new ShopMachine(it)) as [ShopMachine, ShopMachine];
  await one.setUp("web-1", "init");
  two.server.write("/tmp/join-token", one.server.read("/etc/session-mesh/join-token"));
  await two.setUp("web-2", "join < join-token");
  return { network: site.network, one, two };
}
