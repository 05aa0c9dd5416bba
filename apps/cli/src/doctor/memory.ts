/** Whether the sidecar gets the memory that it needs. */
import { totalmem } from "node:os";
import { memoryWarning } from "@session-mesh/sidecar";
import type { Check } from "session-mesh/command";
import { cgroupMemoryBytes, processMemory } from "session-mesh/internal";
import { query } from "../host/system.js";
import { UNIT } from "../host/unit.js";

/** A service has limits of its own. Any other sidecar is taken to run where `doctor` does. */
export function memoryChecks(isService: boolean): Check[] {
  const totalBytes = isService
    ? serviceMemoryBytes(query("systemctl", "show", UNIT) ?? "")
    : processMemory().totalBytes;
  const text = memoryWarning(totalBytes);
  return text === undefined ? [] : [{ result: "warning", text }];
}

/** From the text of `systemctl show`. A stopped service gets at most what systemd itself has. */
export function serviceMemoryBytes(lines: string): number {
  const limits =
    lines.match(/(?<=^(?:MemoryMax|MemoryHigh|MemoryLimit|EffectiveMemoryMax)=)\d+$/gm) ?? [];
  const pid = /^MainPID=([1-9]\d*)$/m.exec(lines)?.[1] ?? "1";
  return Math.min(totalmem(), cgroupMemoryBytes(undefined, pid), ...limits.map(Number));
}
