/** What systemd says about the sidecar's service. */
import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import { SERVICE } from "./layout.js";
import { hasSystemd, isReadable, query } from "./system.js";

export const UNIT: string = `${SERVICE}.service`;

/** The service as it is defined now, with its drop-ins. */
export interface Unit {
  readonly user: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly isActive: boolean;
  /** Its last log lines, if it has failed or restarts in a loop. */
  readonly failure: string | undefined;
  /** The program that it runs. */
  readonly program: string | undefined;
  /** Why systemd would not even try to start it, with the remedy. */
  readonly refusal: string | undefined;
  /** Whether it is enabled, or another unit starts it. */
  readonly startsAtBoot: boolean;
  /** The setting of its sandbox that keeps it from a path, if one does. */
  obstacle(path: string, access: "read" | "write"): string | undefined;
}

/** Undefined where systemd does not run, or does not know the service. */
export function readUnit(): Unit | undefined {
  const lines = (hasSystemd() && query("systemctl", "show", UNIT)) || "";
  const of = (name: string): string => new RegExp(`^${name}=(.*)$`, "m").exec(lines)?.[1] ?? "";
  if (["", "not-found"].includes(of("LoadState"))) return undefined;
  const isLooping =
    of("ActiveState") === "activating" && (of("NRestarts") !== "0" || of("Result") !== "success");
  return {
    user: of("User"),
    environment: environmentIn(lines),
    isActive: of("ActiveState") === "active",
    failure: of("ActiveState") === "failed" || isLooping ? lastWords(of("Result")) : undefined,
    program: /path=(\/.*?) ;/.exec(of("ExecStart"))?.[1],
    refusal: refusal(of),
    startsAtBoot: of("UnitFileState") !== "disabled" || of("WantedBy") + of("RequiredBy") !== "",
    obstacle: (path, access) => obstacle(of, path, access),
  };
}

function refusal(of: (name: string) => string): string | undefined {
  if (of("LoadState") === "masked") return `it is masked. Run \`systemctl unmask ${UNIT}\`.`;
  if (of("LoadState") !== "loaded")
    return `its definition is invalid. \`systemd-analyze verify ${UNIT}\` names the setting.`;
  // A mount that holds the storage is among these.
  const needed = wordsOf(of("Requires"));
  const broken = needed.find((unit) => query("systemctl", "is-failed", "--", unit) === "failed");
  return broken && `it needs ${broken}, which has failed. Read \`systemctl status ${broken}\`.`;
}

/** systemd.exec(5) describes these settings. */
function obstacle(of: (name: string) => string, path: string, access: string): string | undefined {
  const isIn = (folder: string): boolean => `${path}/`.startsWith(`${folder.replace(/\/$/, "")}/`);
  const paths = (name: string, base = ""): string[] =>
    wordsOf(of(name)).map((word) => base + word.replace(/^[-+]+|:.*/g, ""));
  if ([...paths("BindPaths"), ...paths("BindReadOnlyPaths")].some(isIn)) return undefined;
  if (of("ProtectHome") === "yes" && ["/home", "/root", "/run/user"].some(isIn))
    return "ProtectHome";
  if (of("PrivateTmp") === "yes" && ["/tmp", "/var/tmp"].some(isIn)) return "PrivateTmp";
  const writable = [
    "/dev",
    ...paths("ReadWritePaths"),
    ...paths("StateDirectory", "/var/lib/"),
    ...paths("CacheDirectory", "/var/cache/"),
    ...paths("RuntimeDirectory", "/run/"),
  ];
  const isReadOnly = of("ProtectSystem") === "strict" && !writable.some(isIn);
  return access === "write" && isReadOnly ? "ProtectSystem" : undefined;
}

/** The variables of a unit, from the text of `systemctl show`. */
export function environmentIn(lines: string): Record<string, string> {
  const words = wordsOf(/^Environment=(.*)$/m.exec(lines)?.[1] ?? "");
  const variables = words.map((word) => word.split(/=(.*)/s, 2));
  const files = lines.match(/(?<=^EnvironmentFiles=).*(?= \(ignore_errors)/gm) ?? [];
  return Object.assign(Object.fromEntries(variables), ...files.map(variablesIn));
}

function variablesIn(file: string): object {
  return isReadable(file) ? parseEnv(readFileSync(file, "utf8")) : {};
}

function wordsOf(text: string): string[] {
  return (text.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? []).map((word) =>
    word.startsWith('"') ? word.slice(1, -1).replace(/\\(.)/g, "$1") : word,
  );
}

function lastWords(result: string): string {
  const log = query("journalctl", "--unit", UNIT, "--lines", "12", "--output", "cat") ?? "";
  return log.split("\n").findLast((line) => /SM_[A-Z]/.test(line)) ?? `systemd says ${result}.`;
}
