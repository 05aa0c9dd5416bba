/**
 * Two machines with a real systemd, a sidecar and plain Tomcats in systemd's sandbox. They run this
 * repository's build, so that a test can call the functions that a command calls on each host.
 */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join } from "node:path";
import { compileJava, packJar, until } from "../../../kit/index.js";
import { oneAtATime } from "../../../kit/runner/one-at-a-time.js";
import { SystemdServer } from "../../../kit/sites/machines-systemd.js";
import { DEPENDENCY_PLUGIN, runMaven } from "../../../kit/sites/maven.js";
import { SystemdSite } from "../../../kit/sites/systemd-site.js";
import { jarsOf } from "../../../kit/sites/tomcats.js";
import { ROOT } from "../../../kit/sources.js";
import type { Act } from "./act.js";

export const JAVA_8 = process.env.JAVA8 ?? join(homedir(), ".cache/session-mesh/java8/bin/java");

const SOURCES = join(import.meta.dirname, "../java/live");

/** Node strips its types. Compiling the sources on each machine would take longer than the tests. */
const ACT = readFileSync(join(import.meta.dirname, "act.ts"), "utf8").replace(
  /"[./]+apps\/cli\/src/g,
  '"/repo/apps/cli/dist',
);

const QUICK = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m";
const START_MS = 180_000;

/** How a Tomcat is installed. Without a version, it is Debian's. */
export interface Installation {
  readonly version?: string;
  /** The path of `java`. */
  readonly java?: string;
  readonly flags?: string;
  /** Names in `webapps` for the application `live`, and folders of this machine for other names. */
  readonly apps?: readonly string[];
  readonly others?: Readonly<Record<string, string>>;
  /** Runs in its CATALINA_BASE before the start. */
  readonly prepare?: string;
}

const ARCHIVE_UNIT = `[Service]
User=tomcat
PrivateTmp=yes
NoNewPrivileges=true
ProtectSystem=strict
ReadWritePaths=/opt/tomcat/logs /opt/tomcat/temp /opt/tomcat/work /opt/tomcat/webapps
EnvironmentFile=/etc/default/tomcat10
ExecStart=/opt/tomcat/bin/catalina.sh run
SuccessExitStatus=143
[Install]
WantedBy=multi-user.target`;

const RESET = `systemctl disable --now tomcat10 tomcat 2>/dev/null || systemctl stop tomcat10
  [ -d /root/conf ] || cp -a /etc/tomcat10 /root/conf
  rm -rf /etc/tomcat10 /opt/tomcat /etc/systemd/system/tomcat* /etc/session-mesh/*tomcats
  rm -rf /var/lib/tomcat10/lib/* /var/lib/tomcat10/webapps/* /var/cache/tomcat10/*
  cp -a /root/conf /etc/tomcat10`;

export class Host extends SystemdServer {
  url = "";
  base = "";
  unit = "";

  override async boot(): Promise<void> {
    const mounts = `cd "$0"; mkdir -p repo opt/node; ln -sf /opt/node/bin/node usr/bin/node
      mountpoint -q repo || { mount --bind "$1" repo; mount --bind "$2" opt/node; }`;
    const words = ["sh", "-ec", mounts, this.rootPath, ROOT, dirname(dirname(process.execPath))];
    execFileSync("nsenter", ["--target", String(this.pid), "--mount", ...words]);
    await super.boot();
  }

  /** Its exit code, and then its output, which ends with the result as JSON. */
  async act(name: Act): Promise<string> {
    const { code, output } = await this.try(this.lineOf(name));
    return `exit ${code}\n${output}`;
  }

  lineOf(name: Act): string {
    return `node /opt/act.mts ${name} ${this.base}`;
  }

  async get(path: string): Promise<string> {
    return (await fetch(this.url + path, { headers: { connection: "close" } })).text();
  }

  /** All that a change could leave in Tomcat's folders and in systemd's. */
  files(): Promise<string> {
    return this.run(`find ${this.base}/conf/ ${this.base}/lib/ /etc/systemd/system/tomcat* -type f \\
      ! -name catalina.policy -exec md5sum {} + 2>/dev/null | sort`);
  }

  log(): Promise<string> {
    return this.run(
      `journalctl -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID ${this.unit})`,
    );
  }

  async untilServing(path: string): Promise<void> {
    const answers = async () => (await this.try(`curl -fs localhost:8080${path}`)).code === 0;
    await until(`Tomcat serves ${path}`, answers, START_MS);
  }
}

export class Hosts extends SystemdSite<Host> {
  async open(): Promise<void> {
    await this.boot(2, (machine) => new Host(machine));
    const [one, two] = this.machines as [Host, Host];
    for (const host of this.machines) {
      host.url = (await this.relayTo(`${host.address}:8080`)).url;
      host.write("/opt/act.mts", ACT);
      await host.run("ln -s /repo/apps/cli/dist/main.js /usr/bin/session-mesh");
    }
    await one.run("node /usr/bin/session-mesh init");
    await two.run("node /usr/bin/session-mesh join", one.read("/etc/session-mesh/join-token"));
    await this.untilSidecarsAreUp();
    for (const version of ["9", "10"] as const) this.#compile(version);
  }

  async untilSidecarsAreUp(): Promise<void> {
    const areUp = async (): Promise<boolean> =>
      (await this.status("--json")).match(/"condition": ?"up"/g)?.length === 2;
    await until("both sidecars are up", areUp, START_MS);
  }

  async status(flags = ""): Promise<string> {
    return (await this.machines[0]!.try(`node /usr/bin/session-mesh status ${flags}`)).output;
  }

  /** Replaces the host's Tomcat, and starts it. The first of its applications must have a page. */
  async install(host: Host, installation: Installation): Promise<void> {
    const { version, java, flags = "", apps = [], others = {}, prepare = ":" } = installation;
    [host.base, host.unit] = version
      ? ["/opt/tomcat", "tomcat"]
      : ["/var/lib/tomcat10", "tomcat10"];
    await host.run(RESET);
    const home = java ? `JAVA_HOME=${dirname(dirname(java))}` : "";
    host.write("/etc/default/tomcat10", `JAVA_OPTS="${QUICK} ${flags}"\n${home}\n`);
    if (version) {
      host.upload(await this.#archiveOf(version));
      host.write("/etc/systemd/system/tomcat.service", ARCHIVE_UNIT);
      await host.run(`mkdir /opt/tomcat; cd /opt/tomcat; chmod a+x /root
        tar --strip-components 1 -xf /tmp/tomcat-${version}.tar.gz; rm -r webapps/*
        mkdir -p conf/Catalina/localhost
        chmod -R a+rX .; chown -R tomcat: logs temp work webapps`);
    }
    const live = join(this.folder, version?.startsWith("9") ? "9" : "10");
    const folders = { ...Object.fromEntries(apps.map((name) => [name, live])), ...others };
    for (const [name, folder] of Object.entries(folders)) {
      const archive = join(this.folder, `${host.address}.tar`);
      execFileSync("tar", ["-C", folder, "-cf", archive, "."]);
      host.upload(archive);
      await host.run(`cd ${host.base}/webapps; mkdir '${name}'; tar -C '${name}' -xf /tmp/${basename(archive)}
        chown -R tomcat: .; chmod -R u+rX .`);
    }
    // With this delay, Tomcat notices a changed file within a second.
    await host.run(`cd ${host.base}; sed -i 's/<Engine /&backgroundProcessorDelay="1" /' conf/server.xml
      ${prepare}; systemctl daemon-reload; systemctl enable --now ${host.unit}`);
    await until(
      "Tomcat has started",
      async () => /Server startup in/.test(await host.log()),
      START_MS,
    );
  }

  /** Another release of the application `live`. */
  war(): string {
    writeFileSync(join(this.folder, "10/news.txt"), "A new release");
    return packJar(join(this.folder, "10"), join(this.folder, "live.war"));
  }

  async #archiveOf(version: string): Promise<string> {
    const what = [
      `-Dartifact=org.apache.tomcat:tomcat:${version}:tar.gz`,
      `-DoutputDirectory=${this.folder}`,
    ];
    await oneAtATime("maven", () => runMaven(this.folder, `${DEPENDENCY_PLUGIN}:copy`, ...what));
    return join(this.folder, `tomcat-${version}.tar.gz`);
  }

  #compile(version: "9" | "10"): void {
    const app = join(this.folder, version);
    cpSync(join(SOURCES, "web.xml"), join(app, "WEB-INF/web.xml"));
    compileJava(join(app, "WEB-INF/classes"), {
      sources: [SOURCES],
      classPath: jarsOf(version),
      flags: ["--release", version === "9" ? "8" : "11"],
      isJavax: version === "9",
    });
  }
}
