/** Keeps `tomcat uninstall` from logging users out: a plain Tomcat cannot read the sidecar's sessions. */
import type { Redis } from "ioredis";
import { setupError } from "../../host/setup-error.js";
import { readMachineConfig } from "../../machine/machine.js";
import {
  applicationsOf,
  deployedManager,
  nameInMesh,
  takesGlobalManager,
} from "../local/application.js";
import { currentTomcat, processesOf, type RunningTomcat } from "../local/running-tomcat.js";
import { placeOf } from "./install.js";

const BATCH_KEYS = 1_000;
const ANSWER_MS = 10_000;

/** An attribute or a principal. A health check of a JSP leaves sessions that have neither. */
const USER_FIELD = /^[al]:|^[pq]$/;

/** Goes on if the sidecar cannot be asked and Tomcat is stopped, as on a machine that has retired. */
export async function refuseLiveSessions(base: string): Promise<void> {
  let reason: string | undefined;
  try {
    const name = await applicationInUse(await currentTomcat(base, "tomcat uninstall"));
    reason = name && `${name} has live sessions`;
  } catch (error) {
    if (processesOf(base).length === 0) return;
    reason = `the sessions cannot be counted: ${(error as Error).message}`;
  }
  if (reason) throw setupError("SM_SETUP_LIVE_SESSIONS", { reason });
}

async function applicationInUse(tomcat: RunningTomcat): Promise<string | undefined> {
  const apps = applicationsOf(tomcat)
    .filter(takesGlobalManager)
    .map((app) => {
      const name = app.facts?.name ?? nameInMesh(app);
      const keyPrefix = deployedManager(app)?.attributes["keyPrefix"] ?? "tomcat";
      return { name, prefix: `${keyPrefix}:${name}:` };
    });
  if (apps.length === 0) return undefined;
  const sidecar = await sidecarClient();
  try {
    for await (const keys of sidecar.scanStream({ count: BATCH_KEYS }) as AsyncIterable<string[]>) {
      for (const { name, prefix } of apps) {
        const own = keys.filter((key) => key.startsWith(prefix));
        const fields = await Promise.all(own.map((key) => sidecar.hkeys(key)));
        if (fields.flat().some((field) => USER_FIELD.test(field))) return name;
      }
    }
    return undefined;
  } finally {
    sidecar.disconnect();
  }
}

/** A connection to this machine's sidecar. Call `disconnect` afterwards. */
export async function sidecarClient(): Promise<Redis> {
  // The daemon does not need the Redis client.
  const { client, connect } = await import("../../transfer/transfer.js");
  const { redis } = readMachineConfig();
  const { host = "127.0.0.1", port = "6379" } = placeOf(redis);
  const sidecar = client({ host, port: Number(port), password: redis.password }, ANSWER_MS);
  await connect(sidecar).catch((error: unknown) => {
    if (sidecar.status !== "end") sidecar.disconnect();
    throw error;
  });
  return sidecar;
}
