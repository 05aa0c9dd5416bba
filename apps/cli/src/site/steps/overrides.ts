/** Changes how a unit stops, for the time of one step. The files are in /run, so a boot ends them. */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { run } from "../../host/system.js";
import { killSecondsOf, stopsByScript } from "../../tomcat/local/units.js";

const FOLDER = "/run/systemd/system";
const NAME = "zz-session-mesh-step.conf";

/** systemd's default, which covers Tomcat's notice and its drain. */
const STOP_SECONDS = 90;

function override(unit: string, lines: readonly string[]): void {
  if (lines.length === 0) return;
  const file = join(FOLDER, `${unit}.d`, NAME);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, ["[Service]", ...lines, ""].join("\n"));
  run("systemctl", "daemon-reload");
}

/** After `shutdown.sh`, systemd ends Java within seconds. Its own signal lets Tomcat drain. */
export function allowDrain(unit: string): void {
  override(unit, [
    ...(stopsByScript(unit) ? ["ExecStop=", "SuccessExitStatus=143"] : []),
    ...(killSecondsOf(unit) < STOP_SECONDS ? [`TimeoutStopSec=${STOP_SECONDS}`] : []),
  ]);
}

export function endOverrides(): void {
  const files = readdirSync(FOLDER)
    .map((name) => join(FOLDER, name, NAME))
    .filter(existsSync);
  for (const file of files) rmSync(file);
  if (files.length > 0) run("systemctl", "daemon-reload");
}
