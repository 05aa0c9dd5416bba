/**
 * A machine of machines.ts that boots a real systemd as its first process, in namespaces and a
 * cgroup of its own. Its files survive a reboot and a power cut.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { type Host, Program, until, whyNoNamespaces } from "../index.js";
import { ENVIRONMENT, openSite, Server, type Site } from "./machines.js";

const BOOT_MS = 180_000;

/** Units that would touch the shared kernel, or wait for hardware. */
const MASKED = `systemd-{sysctl,binfmt,timesyncd,pstore,modules-load,random-seed,remount-fs,logind,firstboot,udevd,udev-trigger,repart}.service
  kmod-static-nodes.service proc-sys-fs-binfmt_misc.automount getty.target systemd-journald-audit.socket
  {dev-hugepages,sys-kernel-debug,sys-kernel-tracing,sys-kernel-config,sys-fs-fuse-connections}.mount`;

const PREPARE = `
rm -rf /etc/systemd/system/*.wants /usr/sbin/policy-rc.d /var/lib/apt/lists/* /var/log/journal
for unit in ${MASKED.replaceAll("\n", "")}; do ln -sf /dev/null /etc/systemd/system/$unit; done
rm -f /etc/{resolv.conf,hostname,fstab,machine-id}
touch /etc/{resolv.conf,fstab}
hostname >/etc/hostname
tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
# As on Debian, the service's user cannot read the directory in which root runs the commands.
chmod 700 /root
# Each command over ssh would run the developer's login script, which can take a minute.
rm -f /root/.bashrc
mkdir -p /old /etc/systemd/journald.conf.d
printf '[Journal]\\nReadKMsg=no\\nAudit=no\\n' >/etc/systemd/journald.conf.d/test.conf
# The search for tag libraries takes a third of Tomcat's start. debian.installed.test.ts keeps it.
[ ! -d /etc/tomcat10 ] || sed -i '/^tomcat.*jarsToSkip=/s/=/=*.jar,/' /etc/tomcat10/catalina.properties
`;

const BOOT = `
cd "$0"
umount -l dev proc
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
for device in null:1:3 zero:1:5 full:1:7 random:1:8 urandom:1:9 tty:5:0; do
  IFS=: read -r name major minor <<<$device
  mknod -m 666 dev/$name c $major $minor
done
mkdir dev/{pts,shm}
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
touch dev/console
pivot_root . old
umount -l /old
exec env -i container=test /usr/bin/setpriv \\
  --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-audit_control \\
  /lib/systemd/systemd --unit=multi-user.target
`;

/** Commands run as root, in /root, because a boot empties /tmp. */
export class SystemdServer extends Server {
  #boot: Program | undefined;
  #systemdPid: number | undefined;

  override async booted(): Promise<void> {
    await super.booted();
    await this.run("bash -e", PREPARE);
    await this.boot();
  }

  /** Resolves when all units have started. */
  async boot(): Promise<void> {
    const group = join(ownCgroup(), this.namespace);
    const enterGroup = 'mkdir -p "$0"; echo $$ >"$0/cgroup.procs"; exec "$@"';
    // With the death signal, the machine goes off if the test is killed.
    const command = `setpriv --pdeathsig KILL nsenter --target ${super.pid} --mount --net
      unshare -mpfuiC --kill-child --propagation private bash -ec`;
    const words = [...command.split(/\s+/), BOOT, this.rootPath];
    const boot = new Program("sh", ["-ec", enterGroup, group, ...words], { env: ENVIRONMENT });
    this.#boot = boot;
    const { pid } = boot.child;
    const findSystemd = (): number | false => {
      const { stdout } = spawnSync("pgrep", ["-xP", String(pid), "systemd"], { encoding: "utf8" });
      return existsSync(`/proc/${Number(stdout)}/root/run/systemd/private`) && Number(stdout);
    };
    this.#systemdPid = await boot.until("systemd runs", findSystemd, BOOT_MS);
    await this.try("systemctl is-system-running --wait");
  }

  async reboot(): Promise<void> {
    await this.try("systemctl reboot");
    await this.#boot?.exited;
    await this.cutPower();
    await this.boot();
  }

  /** Kills every process at once. */
  async cutPower(): Promise<void> {
    await this.#boot?.stop();
    this.#systemdPid = undefined;
    await until("the cgroup is empty", () => removeCgroup(join(ownCgroup(), this.namespace)));
  }

  override async switchOff(): Promise<void> {
    await this.cutPower();
    await super.switchOff();
  }

  protected override get pid(): number | undefined {
    return this.#systemdPid ?? super.pid;
  }

  protected override enter(script: string): string[] {
    const words = super.enter(`cd /root; ${script}`);
    return this.#systemdPid === undefined ? words : ["--pid", "--uts", "--ipc", ...words];
  }
}

export async function openSystemdSite<Kind extends SystemdServer = SystemdServer>(
  count: number,
  create = (machine: Host) => new SystemdServer(machine) as Kind,
): Promise<Site<Kind>> {
  // What test runs that were killed have left.
  for (const name of readdirSync(ownCgroup())) {
    const pid = /^sm-(\d+)-/.exec(name)?.[1];
    if (pid !== undefined && !existsSync(`/proc/${pid}`)) removeCgroup(join(ownCgroup(), name));
  }
  return openSite(count, create);
}

/** Why no systemd can boot here; undefined if it can. */
export async function whyNoSystemd(): Promise<string | undefined> {
  if (!existsSync("/lib/systemd/systemd")) return "systemd is not installed";
  const reason = await whyNoNamespaces();
  if (reason) return reason;
  let site: Site<SystemdServer> | undefined;
  try {
    site = await openSystemdSite(1);
    await site.servers[0]?.run("systemd-run --wait -p ProtectSystem=strict -p PrivateTmp=yes true");
    return undefined;
  } catch (error) {
    return `systemd does not boot in namespaces on this machine: ${String(error)}`;
  } finally {
    await site?.close();
  }
}

function ownCgroup(): string {
  const mounts = execFileSync("findmnt", ["-nt", "cgroup2", "-o", "TARGET"], { encoding: "utf8" });
  const [, path = "/"] = /^0::(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8")) ?? [];
  return join(mounts.split("\n")[0] ?? "", path);
}

/** False while it has processes. */
function removeCgroup(group: string): boolean {
  try {
    for (const entry of readdirSync(group, { withFileTypes: true })) {
      if (entry.isDirectory()) removeCgroup(join(group, entry.name));
    }
    rmdirSync(group);
    return true;
  } catch {
    return !existsSync(group);
  }
}
