/** Runs a script as root, with an /etc, a /var/lib, a /tmp, processes and a network of its own. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

/** The CATALINA_BASE of the machine's Tomcat, which belongs to the user `shop`. */
export const TOMCAT_BASE = "/var/lib/shop";

/** What that Tomcat's files held before `tomcat install`. */
export const SERVER_XML =
  '<Server><Service><Connector port="8080"/><Engine name="Catalina" jvmRoute="web1"/></Service></Server>';
export const CONTEXT_XML = '<Context><Manager pathname=""/></Context>';

const CATALINA_JAR = "/usr/share/tomcat10/lib/catalina.jar";

/** Why this machine cannot run such a script, if it cannot. */
export function missingForMachine(): string | undefined {
  if (spawnSync("unshare", ["-mnpuf", "true"]).status !== 0) return "it needs root and namespaces";
  return existsSync(CATALINA_JAR) ? undefined : "it needs Debian's tomcat10-common";
}

// The service's user must be able to read the program, so that is mounted in /run. Some builds of
// Node load libraries from beside their `bin`, so its whole installation is mounted.
const BOOT = `
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/checkout /run/node /run/bin
mount --bind "$CHECKOUT" /run/checkout
mount --bind "$(dirname "$NODE")/.." /run/node
ln -s /run/node/bin/node /run/bin/node
cp -a /etc /run/etc
rm -rf /run/etc/session-mesh*
mount --bind /run/etc /etc
mount -t tmpfs -o mode=755 tmpfs /var/lib
mount -t tmpfs -o mode=755 tmpfs /var/log
# Otherwise the command finds the nodes of other tests.
mount -t tmpfs tmpfs /tmp
printf '#!/bin/sh\\nexec node /run/checkout/apps/cli/dist/main.js "$@"' >/run/bin/session-mesh
chmod +x /run/bin/session-mesh
hostname web1
ip link set lo up
for user in shop session-mesh; do id $user >/dev/null 2>&1 || useradd --system --user-group $user; done
mkdir -p ${TOMCAT_BASE}/conf ${TOMCAT_BASE}/lib ${TOMCAT_BASE}/work
chown shop: ${TOMCAT_BASE}/work
cp -L ${CATALINA_JAR} ${TOMCAT_BASE}/lib
printf %s '${SERVER_XML}' >${TOMCAT_BASE}/conf/server.xml
printf %s '${CONTEXT_XML}' >${TOMCAT_BASE}/conf/context.xml
cd /
`;

/** `session-mesh` is the command that is built in `checkout`. Returns the standard output. */
export function onScratchMachine(checkout: string, script: string, input?: Buffer): Buffer {
  const flags = ["-mnpuf", "--kill-child", "--mount-proc", "--propagation", "private"];
  const PATH = "/run/bin:/usr/sbin:/usr/bin:/sbin:/bin";
  const { status, stdout, stderr } = spawnSync("unshare", [...flags, "sh", "-ec", BOOT + script], {
    env: { PATH, CHECKOUT: checkout, NODE: process.execPath },
    timeout: 120_000,
    killSignal: "SIGKILL",
    ...(input && { input }),
  });
  if (status !== 0) throw new Error(`The script ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}
