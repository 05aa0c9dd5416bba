/** Refuses an `install` after which the Manager would refuse to start one of the applications. */
import { join } from "node:path";
import type { Redis } from "ioredis";
import { say } from "../host/changes.js";
import { setupError } from "../host/setup-error.js";
import { sidecarClient } from "./install/live-sessions.js";
import { type Application, defaultName, takesGlobalManager } from "./local/application.js";
import { ownFilesOf } from "./local/own-files.js";
import { plain } from "./local/plain.js";

/** Precedes a first `install`. Without an answer it goes on, as the Manager does. */
export async function refuseStrangers(base: string, apps: readonly Application[]): Promise<void> {
  const sidecar = await sidecarClient().catch((error: Error) => {
    say(`The applications were not compared with those of other Tomcats: ${error.message}`);
  });
  if (!sidecar) return;
  try {
    for (const app of apps) {
      const application = plain(defaultName(app));
      const found = await strangerTo(app, sidecar).catch((error: Error) => {
        const [reason = ""] = error.message.split("\n");
        say(`"${application}" was not compared with other Tomcats' applications: ${plain(reason)}`);
      });
      const file = plain(join(base, "conf/catalina.properties"));
      if (found) throw setupError("SM_SETUP_NAMESAKE", { application, ...found, file });
    }
  } finally {
    sidecar.disconnect();
  }
}

async function strangerTo(
  app: Application,
  sidecar: Redis,
): Promise<{ node: string; other: string } | undefined> {
  if (app.current === undefined || !takesGlobalManager(app)) return undefined;
  const { displayName, files } = ownFilesOf(app.current);
  const words = [`tomcat:${defaultName(app)}:`, app.tomcat.base, displayName, ...files];
  const reply = await sidecar.call("MESH.NAMESAKE", words);
  const [, node, other] = reply as [string, string, string | null];
  return other === null ? undefined : { node: plain(node), other: plain(other) };
}
