/**
 * The script that keeps a host's proxy stopped while its Tomcat restarts. It runs in a unit of its
 * own, whose ExecStopPost starts the proxy again, however the command or the script ends.
 */
import { WHILE_COMMAND_LIVES } from "./conversation.js";
import { quoted } from "./ssh.js";

const UNIT = "session-mesh-proxy.service";
const BOOT_UNIT = "session-mesh-proxy-boot.service";

/** The unit of a step of `setup`, `upgrade` or `remove`, which goes on without its command. */
export const STEP_UNIT = "session-mesh-step";

/** How long the proxy's running requests may take. A WebSocket never ends by itself. */
export const REQUESTS_SECONDS = 30;

/** The script prints one of these lines. It leaves a proxy alone that did not run. */
export const STOPPED = "proxy-stopped";
export const NOT_RUNNING = "proxy-not-running";

export interface ProxyStop {
  readonly unit: string;
  /** A shell's test of whether Tomcat serves. */
  readonly serves: string;
  /** How long to wait for that. */
  readonly seconds: number;
  /** The proxy must also stay stopped during the next boot, until Tomcat serves. */
  readonly reboots: boolean;
}

/** The units of Debian and Red Hat cut running requests off, so the proxy gets its own signal. */
const STOP = `
pid=$(systemctl show -p MainPID --value -- "$unit")
case $(cat /proc/$pid/comm 2>/dev/null) in
  apache2* | httpd* | */apach* | */httpd*) kill -WINCH $pid ;;
  nginx* | openresty) kill -QUIT $pid ;;
  haproxy) kill -USR1 $pid ;;
  lighttpd) kill -INT $pid ;;
  *) systemctl stop --no-block --job-mode=ignore-requirements -- "$unit" ;;
esac || exit
runs() { systemctl is-active -- "$unit" | grep -qxE 'active|reloading|deactivating'; }
end=$(($(date +%s) + ${REQUESTS_SECONDS}))
while runs && [ $(date +%s) -lt $end ]; do sleep 0.2; done`;

/** Run it as root. It ends after its input has ended, and the proxy has been started. */
export function proxyScript({ unit, serves, seconds, reboots }: ProxyStop): string {
  const [folder, file] = reboots
    ? ["/etc/systemd/system", "/var/lib/session-mesh-proxy.sh"]
    : ["/run/systemd/system", "/run/session-mesh-proxy.sh"];
  const bootLink = `${folder}/multi-user.target.wants/${BOOT_UNIT}`;
  const lines = (...all: string[]): string => `printf '%s\\n' ${all.map(quoted).join(" ")}`;
  const bootUnit = [`ExecStart=/bin/sh ${file} await`, `ExecStopPost=/bin/sh ${file} start`];
  const stayStoppedAtBoot = `
${lines("[Service]", ...bootUnit)} >${folder}/${BOOT_UNIT}
mkdir -p $(dirname ${bootLink}); ln -sf ../${BOOT_UNIT} ${bootLink}; sync`;

  // The condition also keeps a package's script, or Tomcat's Wants=, from starting the proxy early.
  const text = `
unit=$(systemctl show -p Id --value -- ${quoted(unit)})
override="${folder}/$unit.d/zz-session-mesh-proxy.conf"
if [ $1 = start ]; then
  [ "$(systemctl is-system-running)" != stopping ] || exit 0
  rm -f ${file} "$override" ${bootLink} ${folder}/${BOOT_UNIT}
  rmdir "${folder}/$unit.d" 2>/dev/null
  systemctl daemon-reload
  exec systemctl restart --job-mode=ignore-requirements -- "$unit"
fi
if [ $1 = stop ]; then ${reboots ? stayStoppedAtBoot : ""}
  mkdir -p "${folder}/$unit.d"
  ${lines("[Unit]", `ConditionPathExists=!${file}`, "[Service]", "Restart=no")} >"$override"
  systemctl daemon-reload || exit
  ${STOP}
  echo ${STOPPED}
  ${WHILE_COMMAND_LIVES}
  while systemctl is-active --quiet ${STEP_UNIT}; do sleep 0.5; done
fi
end=$(($(date +%s) + ${seconds}))
until { ${serves}; } >/dev/null 2>&1 || [ $(date +%s) -ge $end ]; do sleep 0.5; done
`;
  const busy = `systemctl is-active ${UNIT} ${BOOT_UNIT} | grep -qvxE 'inactive|failed|unknown'`;
  return [
    `while ${busy}; do sleep 1; done`,
    `systemctl is-active --quiet -- ${quoted(unit)} || exec echo ${NOT_RUNNING}`,
    `umask 022; printf %s ${quoted(text)} >${file} || exit`,
    `exec systemd-run --quiet --pipe --wait --collect --unit=${UNIT} -p 'ExecStopPost=/bin/sh ${file} start' /bin/sh ${file} stop`,
  ].join("; ");
}
