/** `session-mesh confirm`: says whether a directory from another machine was moved or copied. */
import { loadConfig } from "../config/load.js";
import { say } from "../host/changes.js";
import { CONFIG_FILE } from "../host/layout.js";
import { readMachineConfig } from "./machine.js";
import { confirmOrigin, originOf } from "../daemon/origin.js";
import { restartService } from "./service.js";
import { requireRoot } from "../host/system.js";

const OUTCOMES = {
  moved: "This machine will dial the members that it remembers.",
  copy: "This machine will dial only its `seeds`. Check that none of them belongs to the original's cluster.",
};

export function confirm(what: keyof typeof OUTCOMES, { config: file }: { config?: string }): void {
  const isService = file === undefined || file === CONFIG_FILE;
  if (isService) requireRoot("confirm");
  const config = isService
    ? readMachineConfig()
    : loadConfig({ file, environment: process.env, flags: {} }).config;
  const { isCopy, doubt } = originOf(config);
  const isNews = doubt !== undefined || isCopy !== (what === "copy");
  const written = isNews ? confirmOrigin(config, what === "copy") : [];
  if (written.length === 0) return say("Nothing changed.");
  for (const each of written) say(`Wrote ${each}`);
  say(OUTCOMES[what]);
  say(isService && restartService() ? "Restarted the sidecar." : "Restart the sidecar if it runs.");
}
