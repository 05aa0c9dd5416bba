/** `tomcat install` with its refusals, and with its wait until Tomcat serves again. */
import { installTomcat } from "./install/install.js";
import type { KeptSessions } from "./keep/keep-sessions.js";
import { refuseOtherKeys } from "./namesakes.js";
import { watchingRestart } from "./release/restart-watch.js";
import { refuseSharedLogins } from "./shared-logins.js";

interface ConnectFlags {
  readonly directory: string | undefined;
  readonly restart?: boolean;
  readonly alone?: boolean;
  readonly wait?: number;
  readonly user?: string;
  readonly shareLogins?: boolean;
  /** Runs before the wait. */
  afterInstall?(base: string): Promise<void>;
}

export function installAndWatch(flags: ConnectFlags, kept?: KeptSessions): Promise<void> {
  const progress = (): number => kept?.progress() ?? 0;
  return watchingRestart("tomcat install", { ...flags, progress }, async (beforeStop) => {
    const beforeFirst: typeof refuseOtherKeys = async (base, keyFile) => {
      if (!flags.shareLogins) await refuseSharedLogins(base);
      await refuseOtherKeys(base, keyFile);
    };
    const base = await installTomcat(flags.directory, { ...flags, beforeStop, beforeFirst, kept });
    await flags.afterInstall?.(base);
    return base;
  });
}
