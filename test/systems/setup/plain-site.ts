/**
 * A site before its setup: machines with a real systemd, sshd, Apache and Tomcat, behind HAProxy. The
 * administrator works on web1, which has the package.
 */
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { get } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { inject } from "vitest";
import { haproxyCommand, haproxyDefaults, inNamespace, portOf, Program } from "../../kit/index.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { SystemdSite } from "../../kit/sites/systemd-site.js";
import { buildWars } from "../site/deploy-shop.js";
import { whyNoSite } from "../site/guide-site.js";

export const VIRTUAL_HOST = "/etc/apache2/shop.conf";
export const PLAIN_PROXY = "ProxyPass /shop http://127.0.0.1:8080/shop\n";
export const OLD_CHECK = "option httpchk GET /shop/\noption redispatch\ndefault-server check";

/** Kills the step that runs on a machine, as a crash would. */
export const KILL_STEP = "systemctl kill --kill-whom=main --signal=KILL session-mesh-step";

const PREPARE = `
  for n in 1 2 3; do echo "10.0.0.$n web$n"; done >>/etc/hosts
  mkdir -p -m 700 .ssh; mv /tmp/key .ssh/id_ed25519; chmod 600 .ssh/id_ed25519
  mv /tmp/key.pub .ssh/authorized_keys
  printf 'StrictHostKeyChecking accept-new\\nLogLevel ERROR\\nKexAlgorithms curve25519-sha256\\n' >.ssh/config
  mv /tmp/*.war .; cp shop-1.war /var/lib/tomcat10/webapps/shop.war
  echo 'JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx192m"' >>/etc/default/tomcat10
  a2enmod proxy proxy_http
  sed -i '/<\\/VirtualHost>/i Include shop.conf' /etc/apache2/sites-available/000-default.conf
  ssh-keygen -A; systemctl start ssh`;

/** Apache's and Tomcat's files, the units, and all that the commands could leave behind. */
const FILES = `find /etc/apache2 /etc/tomcat10 /var/lib/tomcat10/lib /opt/tomcat/conf /opt/tomcat/lib \
  /etc/systemd/system /var/cache/session-mesh* /run/session-mesh-* -type f -exec md5sum {} + \
  -o -type l -print 2>/dev/null | sort`;

/** The blocks of indented lines that a command has printed for HAProxy. */
export const blocksIn = (output: string): string[] =>
  output.replaceAll("\r", "").match(/(?<=\n\n)( {2,}\S.*\n)+/g) ?? [];

/** Debian's Tomcat, moved to a folder and a unit like those of Apache's archive. */
export const USE_ARCHIVE = `
  mkdir -p /opt/tomcat; cd /opt/tomcat; cp -rL /usr/share/tomcat10/bin /usr/share/tomcat10/lib .
  cp -rL /etc/tomcat10 conf; mv /var/lib/tomcat10/webapps .; mkdir logs temp work; chown -R tomcat: .
  rm -r /var/lib/tomcat10 /lib/systemd/system/tomcat10.service
  printf '%s\\n' [Service] Type=forking User=tomcat Environment=CATALINA_PID=/opt/tomcat/temp/pid \\
    'Environment="JAVA_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx192m"' \\
    ExecStart=/opt/tomcat/bin/startup.sh ExecStop=/opt/tomcat/bin/shutdown.sh \\
    >/etc/systemd/system/tomcat.service
  sed -i 's/<Server port="-1"/<Server port="8005"/' conf/server.xml; systemctl daemon-reload`;

export function whyNoPlainSite(): Promise<string | undefined> {
  return whyNoSite("/usr/sbin/sshd", "/usr/bin/sudo", "/usr/lib/apache2/modules/mod_jk.so");
}

/** A failed test shows what each of its commands has printed. */
function logged(command: string, result: string): string {
  console.log(`${new Date().toISOString()} ${command}\n${result}`);
  return result;
}

/** In the namespace of the network's hub. */
const BALANCER = "127.0.0.1:80";

export class PlainSite extends SystemdSite {
  readonly #balancers: Program[] = [];
  url = "";
  /** What follows the name of each server in HAProxy's backend. */
  servers = ["10.0.0.1:80", "10.0.0.2:80"];

  get admin(): SystemdServer {
    return this.machines[0]!;
  }

  /** Nothing serves yet. */
  async open(count: number): Promise<void> {
    buildWars(this.folder, 2);
    execFileSync("ssh-keygen", ["-qt", "ed25519", "-N", "", "-f", join(this.folder, "key")]);
    await this.boot(count);
    // The relay is never reloaded. At a reload, HAProxy closes the namespaces that its `server`
    // lines name, and answers 503 to the requests that it still has.
    this.url = (await this.relayTo(BALANCER)).url;
    this.uploadAll(/\.war$|^key/);
    await this.onAll(async (machine) => {
      machine.write(VIRTUAL_HOST, PLAIN_PROXY);
      await machine.run(PREPARE);
    });
    await this.fetchPackage(".deb");
    await this.admin.run("apt-get install -y ./session-mesh.deb");
  }

  /** Puts `session-mesh.deb`, or the file with another ending, into the administrator's folder. */
  async fetchPackage(ending: ".deb" | ".rpm" | ".tar.gz"): Promise<void> {
    const packages = inject("packages");
    const name = readdirSync(packages).find((each) => each.endsWith(ending))!;
    this.admin.upload(join(packages, name));
    await this.admin.run(`mv /tmp/${name} session-mesh${ending}`);
  }

  files(): Promise<string[]> {
    return this.onAll(`${FILES} || true`);
  }

  /** Asks HAProxy for the path as it is spelled, which `fetch` would shorten. */
  statusOf(path: string): Promise<number | undefined> {
    return new Promise((resolve) =>
      get({ host: "127.0.0.1", port: portOf(this.url), path }, (it) =>
        resolve(it.resume().statusCode),
      ),
    );
  }

  /** The exit code, and then the output. */
  async try(command: string): Promise<string> {
    const { code, output } = await this.admin.try(`${command} 2>&1`);
    return logged(command, `exit ${code}\n${output}`);
  }

  /**
   * Runs a command at a terminal as a reader of the manual does, who gives HAProxy the hold if it is
   * asked for, and answers each question with yes. `stopAt` presses Ctrl-C once the output matches.
   * Returns what `try` does.
   */
  async follow(command: string, stopAt?: RegExp): Promise<string> {
    const program = this.admin.start(`script -qefc '${command}' /dev/null`);
    let [hasEnded, answers] = [false, 0];
    void program.exited.then(() => (hasEnded = true));
    for (; !hasEnded && !stopAt?.test(program.stdout); await sleep(100)) {
      const question = program.stdout.match(/.*\[yes\/no\]/g)?.[answers];
      if (question === undefined) continue;
      if (question.includes("Reload HAProxy"))
        await this.balanceBy(blocksIn(program.stdout).at(-1)!);
      program.child.stdin!.write("yes\n");
      answers += 1;
    }
    if (!hasEnded) program.child.stdin!.write("\x03");
    return logged(command, `exit ${await program.exited}\n${program.output.replaceAll("\r", "")}`);
  }

  /** Reloads HAProxy with these lines in its backend. */
  async balanceBy(lines: string): Promise<void> {
    const socket = join(this.folder, "haproxy.sock");
    const servers = this.servers.map(
      (server, at) => `server web${at + 1} ${server} cookie web${at + 1}`,
    );
    const head = `global\nstats socket ${socket} expose-fd listeners
      ${haproxyDefaults(120)}
      listen shop\nbind ${BALANCER}\ncookie route insert indirect nocache`;
    const command = haproxyCommand(this.folder, [head, lines, ...servers].join("\n"));
    const old = this.#balancers.at(-1)?.child.pid;
    const reload = old ? ["-x", socket, "-sf", String(old)] : [];
    const balancer = this.start(inNamespace(this.hub, [...command, ...reload]));
    this.#balancers.push(balancer);
    const ownsSocket = async (): Promise<boolean> => {
      const info = await text(connect(socket).end("show info\n")).catch(() => "");
      return info.includes(`Pid: ${balancer.child.pid}\n`);
    };
    await balancer.until("HAProxy has reloaded", ownsSocket);
  }
}
