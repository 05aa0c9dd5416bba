/** `session-mesh confirm`: says whether a directory from another machine was moved or copied. */
import {
  type Config,
  confirmOrigin,
  loadConfig,
  meshOptions,
  originOf,
} from "@session-mesh/sidecar";
import { checkPaths, type Original } from "session-mesh/internal";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { CONFIG_FILE } from "../host/layout.js";
import { readMachineConfig } from "./machine.js";
import { restartService } from "./service.js";
import { SetupError } from "../host/setup-error.js";
import { requireRoot } from "../host/system.js";
import { listenProblem } from "./address.js";

const OUTCOMES = {
  moved: "This machine will dial the members that it remembers.",
  copy: "This machine will dial only its `seeds`. Check that none of them belongs to the original's cluster.",
};

/** The errors of listening on an address or a name that is not this machine's. */
const FOREIGN_HOST_CODES: readonly unknown[] = ["EADDRNOTAVAIL", "ENOTFOUND", "EAI_AGAIN"];

export async function confirm(
  what: keyof typeof OUTCOMES,
  { config: file = CONFIG_FILE }: { config?: string },
): Promise<void> {
  const isService = file === CONFIG_FILE;
  if (isService) requireRoot("confirm");
  const config = isService
    ? readMachineConfig()
    : loadConfig({ file, environment: process.env, flags: {} }).config;
  const { host } = config.listen;
  const foreignHost =
    FOREIGN_HOST_CODES.includes(await listenProblem(host, 0)) &&
    errorMessage("SM_SETUP_FOREIGN_HOST", { host, file });
  const { isCopy, suspicion, original } = originOf(config);
  const changesOrigin = suspicion !== undefined || isCopy !== (what === "copy");
  // Ask before the restart, after which the original may refuse this machine's name.
  const running = what === "moved" && !foreignHost && (await runningAt(original, config));
  const written = changesOrigin ? confirmOrigin(config, what === "copy") : [];
  if (written.length === 0 && foreignHost) throw new SetupError(foreignHost);
  if (written.length === 0) return say("Nothing changed.");
  for (const each of written) say(`Wrote ${each}`);
  say(OUTCOMES[what]);
  if (foreignHost) return say(`Warning: ${foreignHost}`);
  if (running) say(`Warning: ${errorMessage("SM_SETUP_ORIGINAL_RUNS", running)}`);
  say(isService && restartService() ? "Restarted the sidecar." : "Restart the sidecar.");
}

/** The original, if it answers at its address. Another member may have got that address. */
async function runningAt(
  original: Original | undefined,
  config: Config,
): Promise<{ node: string; address: string } | undefined> {
  if (original?.address === undefined) return undefined;
  const { address } = original;
  // Listen on a free port, because the sidecar may be running on its own.
  const listen = { ...config.listen, port: 0 };
  const asked = { ...config, listen, storage: undefined, seeds: [address] };
  const [check] = await checkPaths(await meshOptions(asked, () => {}), 0);
  const node = check?.node;
  return node !== undefined && node === (original.node ?? node) ? { node, address } : undefined;
}
