/** The units that systemd stops together with another one, and does not start with it again. */
import { say } from "./changes.js";
import { query } from "./system.js";

/** The reverse of Requires=, Requisite=, BindsTo= and PartOf=, and PropagatesStopTo= itself. */
const PROPERTIES = "RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo";

const show = (unit: string, properties: string): string[] =>
  query("systemctl", "show", `--property=${properties}`, "--value", "--", unit)?.match(/\S+/g) ??
  [];

/** Call it before the stop, because it returns only those that run. */
export function dependentsOf(units: readonly string[]): string[] {
  const all = new Set(units);
  // A Set also visits what is added meanwhile.
  for (const unit of all) for (const each of show(unit, PROPERTIES)) all.add(each);
  const runs = (unit: string): boolean =>
    /^(active|reloading)$/.test(show(unit, "ActiveState")[0]!);
  return [...all].filter((unit) => !units.includes(unit) && runs(unit));
}

/** It does not wait, because such a unit may itself wait for Tomcat's applications. */
export function startAgain(units: readonly string[]): void {
  for (const unit of units) {
    if (query("systemctl", "start", "--no-block", "--", unit) === undefined)
      say(`Warning: ${unit} has stopped with Tomcat, and could not be started again.`);
  }
}
