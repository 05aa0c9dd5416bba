/**
 * The order of Tomcat's unit. systemd stops units in the reverse order of their start, and a Tomcat
 * that stops needs its sidecar to save sessions, and its proxy to answer health checks.
 */
import { existsSync, readdirSync, rmdirSync } from "node:fs";
import { dirname } from "node:path";
import { type Changes, hasContent } from "../../host/changes.js";
import { query, run } from "../../host/system.js";
import { UNIT } from "../../host/unit.js";

/** systemd ignores an order after a unit that is not installed. */
const PROXIES = ["apache2.service", "httpd.service", "nginx.service"];

const orderFile = (unit: string): string => `/etc/systemd/system/${unit}.d/10-session-mesh.conf`;

/** The words of a property, of all these units together. */
function wordsOf(property: string, ...units: string[]): string[] {
  const shown = query("systemctl", "show", `--property=${property}`, "--value", "--", ...units);
  // A name with a backslash is shown in quotes.
  return shown?.replace(/"|\\(?=\\)/g, "").match(/\S+/g) ?? [];
}

const isLoaded = (unit: string): boolean => wordsOf("LoadState", unit)[0] === "loaded";

/** The sidecar's unit orders the usual Tomcats itself, which does not show while it is masked. */
export const lacksOrder = (unit: string): boolean =>
  isLoaded(UNIT) && !wordsOf("After", unit).includes(UNIT);

/** The proxies that start after this unit, directly or by way of other units. */
function laterProxies(unit: string): string[] {
  const later = new Set([unit]);
  for (let next = [unit]; next.length > 0;) {
    next = [...new Set(wordsOf("Before", ...next))].filter((each) => !later.has(each));
    for (const each of next) later.add(each);
  }
  // `Before` lacks a proxy that systemd has not loaded yet.
  return PROXIES.filter(
    (proxy) => later.has(proxy) || wordsOf("After", proxy).some((each) => later.has(each)),
  );
}

/** Leaves out a proxy that starts later, because a cycle can keep a service from starting. */
export function writeOrder(unit: string, changes: Changes): void {
  const later = laterProxies(unit);
  const text = `# From "session-mesh tomcat install": Tomcat stops before its sidecar and its proxy.
[Unit]
After=${[UNIT, ...PROXIES.filter((proxy) => !later.includes(proxy))].join(" ")}
`;
  changes.folder(dirname(orderFile(unit)), { uid: 0, gid: 0, mode: 0o755 });
  const isNew = !hasContent(orderFile(unit), text);
  changes.write(orderFile(unit), text, { uid: 0, gid: 0, mode: 0o644 });
  if (isNew) run("systemctl", "daemon-reload");
}

export function removeOrder(unit: string, changes: Changes): void {
  const file = orderFile(unit);
  if (!existsSync(file)) return;
  changes.remove(file);
  if (readdirSync(dirname(file)).length === 0) rmdirSync(dirname(file));
  run("systemctl", "daemon-reload");
}

/** A line for each installed proxy that a reboot may stop before this unit. */
export function orderWarnings(unit: string): string[] {
  const [later, earlier] = [laterProxies(unit), wordsOf("After", unit)];
  const install = "`session-mesh tomcat install`";
  return PROXIES.filter(isLoaded).flatMap((proxy) => {
    if (later.includes(proxy) && earlier.includes(proxy))
      return `${proxy} and ${unit} are each ordered after the other, so one may not start at a boot. Remove the order of ${proxy}, or run ${install}.`;
    if (later.includes(proxy))
      return `${proxy} is ordered after ${unit}, so a reboot stops it first, and fails requests. Remove that order and run ${install} again, or stop Tomcat before each reboot.`;
    // An alias stands in the list under its unit's name.
    if (earlier.includes(wordsOf("Id", proxy)[0] ?? proxy)) return [];
    return `${unit} is not ordered after ${proxy}, so a reboot can fail requests. Run ${install}.`;
  });
}
