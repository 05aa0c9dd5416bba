/** The systemd unit that runs a Tomcat, whatever its name, and its time to stop. */
import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { hasSystemd, query } from "../../host/system.js";
import { environmentIn } from "../../host/unit.js";
import { runningTomcats, unitOf } from "./processes.js";

const SECONDS: Readonly<Record<string, number>> = { us: 1e-6, ms: 1e-3, s: 1, min: 60 };

/** What shutdown.sh waits without an argument. */
const SCRIPT_SECONDS = 5;

const show = (unit: string, property: string): string =>
  query("systemctl", "show", `--property=${property}`, "--value", "--", unit) ?? "";

interface DefinedUnit {
  readonly unit: string;
  readonly base: string;
  readonly home: string;
}

let defined: readonly DefinedUnit[] | undefined;

/** The Tomcats that units define, whether or not they run. systemd may take seconds to list them. */
export function definedTomcats(): readonly DefinedUnit[] {
  return hasSystemd() ? (defined ??= askSystemd()) : [];
}

function askSystemd(): DefinedUnit[] {
  // The first list has the instances of templates, and the second the units that are disabled.
  const names = ["list-units", "list-unit-files"].flatMap((verb) => {
    const list = query("systemctl", verb, "--all", "--plain", "--type=service") ?? "";
    return list.match(/\S*[^@\s]\.service(?= )/g) ?? [];
  });
  const properties = "--property=Id,Environment,EnvironmentFiles,ExecStart";
  const shown = query("systemctl", "show", properties, "--", ...new Set(names)) ?? "";
  return shown.split("\n\n").flatMap((lines) => {
    const { CATALINA_HOME, CATALINA_BASE, TOMCATS_BASE, NAME } = environmentIn(lines);
    const [, unit] = /^Id=(.*)/m.exec(lines) ?? [];
    const [, ofScript] = /path=(\S+)\/bin\/(?:catalina|startup|daemon)\.sh /.exec(lines) ?? [];
    // Red Hat's tomcat@NAME.service.
    const instance = TOMCATS_BASE && NAME && join(TOMCATS_BASE, NAME);
    const home = CATALINA_HOME || ofScript || CATALINA_BASE;
    return unit && home ? [{ unit, home, base: CATALINA_BASE || instance || home }] : [];
  });
}

/** Undefined if systemd does not run this Tomcat. */
export function findUnit(base: string): string | undefined {
  const hasThisBase = (each: { base: string }): boolean =>
    existsSync(each.base) && realpathSync(each.base) === base;
  return (
    runningTomcats().filter(hasThisBase).map(unitOf).find(Boolean) ??
    definedTomcats().find(hasThisBase)?.unit
  );
}

/** After how many seconds of a stop systemd kills the unit. */
export function timeoutSecondsOf(unit: string): number {
  const parts = [...show(unit, "TimeoutStopUSec").matchAll(/([\d.]+)([a-z]+)/g)];
  const each = parts.map(([, count, name = ""]) => Number(count) * (SECONDS[name] ?? Infinity));
  return each.reduce((sum, seconds) => sum + seconds, 0) || Infinity;
}

/** How long Tomcat's script waits in ExecStop. The signal that follows ends Java at once. */
export function scriptSecondsOf(unit: string): number {
  const call = /argv\[\]=[^;]*(?:shutdown\.sh|catalina\.sh stop)(?: (\d+))?/.exec(
    show(unit, "ExecStop"),
  );
  return call ? Number(call[1] ?? SCRIPT_SECONDS) : Infinity;
}

/** Whether the unit's stop begins with Tomcat's own script, and with no step of the administrator. */
export function stopsByScript(unit: string): boolean {
  const [, first = ""] = /argv\[\]=([^;]*)/.exec(show(unit, "ExecStop")) ?? [];
  return /^(\S*\/(ba|da)?sh (-c )?)?\S*\/bin\/(shutdown\.sh|catalina\.sh stop) /.test(first);
}

/** After how many seconds of a stop Tomcat gets SIGKILL, as far as the unit shows. */
export function killSecondsOf(unit: string): number {
  const isForced = show(unit, "ExecStop").includes(" -force");
  return Math.min(timeoutSecondsOf(unit), isForced ? scriptSecondsOf(unit) : Infinity);
}
