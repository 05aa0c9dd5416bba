/** A Tomcat without session-mesh on a test machine, run under a user of its own. */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connectorXml, EAGER, tempFolder, until, writeTomcatBase } from "../../kit/index.js";
import { jarsOf, type TomcatVersion, TomcatFactory } from "../../kit/sites/tomcats.js";
import type { Server } from "../../kit/sites/machines.js";

export const BASE = "/srv/tomcat";
const START_MS = 180_000;

/** For so long, the sidecar still has the reports of the last Tomcat's applications. */
const REPORTS_MS = 10_500;

const JAVA = `setpriv --reuid tomcat --regid tomcat --clear-groups java -XX:TieredStopAtLevel=1
  -XX:+UseSerialGC -Xmx512m -Dtomcat.util.scan.StandardJarScanFilter.jarsToSkip=*.jar -cp 'lib/*'
  -Dcatalina.home=${BASE} org.apache.catalina.startup.Bootstrap start`.replaceAll("\n", "");

const asUnit = (lines: string): string => `mkdir -p bin temp; chown tomcat: temp
cp /usr/share/tomcat10/bin/*.sh bin
echo 'CLASSPATH="$CATALINA_HOME/lib/*" JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m"
CATALINA_OPTS=-Dtomcat.util.scan.StandardJarScanFilter.jarsToSkip=*.jar' >>bin/setenv.sh
mv ${BASE} ${BASE}-1; ln -s ${basename(BASE)}-1 ${BASE}
echo '[Service]
Type=forking
User=tomcat
ExecStart=${BASE}/bin/startup.sh
${lines}' >/etc/systemd/system/tomcat.service
systemctl daemon-reload; systemctl start tomcat`;

interface Setup {
  /** Each has the pages of `Logins`. */
  readonly apps?: readonly string[];
  /** Attributes of the Host, and elements of the Engine. */
  readonly host?: string;
  readonly inEngine?: string;
  readonly files?: Record<string, string>;
  /** Runs in its CATALINA_BASE before the start. */
  readonly prepare?: string;
  /** Lines of its systemd unit. With them, it has Apache's scripts, and BASE is a link. */
  readonly unit?: string;
}

export class PlainTomcat {
  readonly #server: Server;

  constructor(server: Server) {
    this.#server = server;
  }

  /** Replaces the machine's last one. Its instance's name keeps their sessions apart. */
  async start(version: TomcatVersion, setup: Setup = {}): Promise<void> {
    const { apps = ["shop"], host = "", inEngine = "", files = {}, prepare = ":" } = setup;
    const [folder, factory] = [tempFolder(), new TomcatFactory(version)];
    const base = join(folder, "tomcat");
    // As in Apache's download, where `install` reads the version from catalina.jar.
    const jars = jarsOf(version).map((jar) => [
      `lib/${basename(jar).replace(/^tomcat\d+-/, "")}`,
      jar,
    ]);
    const webapps = apps.map((name) => [`webapps/${name}`, factory.compiledApp("logins")]);
    writeTomcatBase(base, {
      shutdownPort: setup.unit ? 8005 : -1,
      connectors: connectorXml(8080),
      engine: EAGER,
      inEngine: `${inEngine}\n<Realm className="org.apache.catalina.realm.MemoryRealm"/>`,
      host,
      files: {
        "conf/context.xml": "<Context/>",
        "conf/catalina.properties": `sessionMeshInstance=${basename(folder)}`,
        "conf/tomcat-users.xml":
          '<tomcat-users><user username="ada" password="open-sesame" roles=""/></tomcat-users>',
        ...files,
      },
      copies: Object.fromEntries([...jars, ...webapps]),
    });
    mkdirSync(join(base, "conf/Catalina/localhost"), { recursive: true });
    await factory.close();
    execFileSync("tar", ["cf", "tomcat.tar", "tomcat"], { cwd: folder });
    this.#server.upload(join(folder, "tomcat.tar"));
    await this.kill();
    if (setup.unit) await this.#server.try("systemctl stop tomcat");
    const isConnected = await this.#server.try(`grep -rq MeshManager ${BASE}/conf`);
    const forgotten = sleep(isConnected.code === 0 ? REPORTS_MS : 0);
    await this.#server
      .run(`rm -rf ${BASE} ${BASE}-* jar-*; tar -C /srv -xf /tmp/tomcat.tar; cd ${BASE}
      chmod -R a+rX .; touch logs/catalina.out; chown -R tomcat: logs work webapps; ${prepare}
      ${setup.unit ? asUnit(setup.unit) : `setsid ${JAVA} </dev/null >>logs/catalina.out 2>&1 &`}`);
    await until("Tomcat serves", () => this.log().includes("Server startup in"), START_MS);
    await forgotten;
  }

  /** Undefined if it does not run. `install` starts a process of its own. */
  async pid(): Promise<string | undefined> {
    const { output } = await this.#server.try(
      `for pid in $(pgrep -x java); do
        [ "$(readlink /proc/$pid/ns/net)" = "$(readlink /proc/self/ns/net)" ] || continue
        echo $pid; done 2>/dev/null`,
    );
    return /^\d+$/m.exec(output)?.[0];
  }

  async kill(): Promise<void> {
    const pid = await this.pid();
    if (pid) await this.#server.run(`kill -KILL ${pid}`);
    await until("Tomcat has ended", async () => !(await this.pid()));
  }

  log(): string {
    return this.#server.read(`${BASE}/logs/catalina.out`);
  }

  /** As the user with the cookies of that name. */
  get(path: string, user = "ada"): Promise<string> {
    return this.#server.run(`curl -s -b jar-${user} -c jar-${user} 'localhost:8080${path}'`);
  }

  /** Makes so many sessions. */
  async visit(path: string, count: number): Promise<void> {
    await this.#server.run(`curl -fs 'localhost:8080${path}?[1-${count}]' >/dev/null`);
  }

  /** The files and folders that `--keep-sessions` may have left. */
  async leftovers(): Promise<string> {
    const names = "-name 'session-mesh-keeper*' -o -name session-mesh-adoption -o -name '*.ser*'";
    return this.#server.run(`cd ${BASE}; find . ${names} -o -path ./webapps/WEB-INF`);
  }
}
