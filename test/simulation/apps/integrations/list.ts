/** The integrations that users can choose, and what the contract's table promises through each. */
import type { IntegrationPromises } from "@session-mesh/sim";
import type { Server } from "../server.js";
import { adapterApp, jarApp } from "./adapters.js";
import type { App, AppOptions } from "./app.js";
import { hashApp, memcachedApp, stringApp } from "./keys.js";
import { handlesApp, storeApp } from "./library.js";
import { tomcatApp } from "./tomcat.js";

export interface Integration extends IntegrationPromises {
  readonly canRevoke: boolean;
  readonly canRegenerate: boolean;
  start(server: Server, options: AppOptions): App;
}

const SESSIONS = {
  marksStale: true,
  keepsId: true,
  renewsOnRead: true,
  isRecreatedByLateWrite: false,
  hasLastingCookies: true,
  canRevoke: false,
  canRegenerate: false,
};
const ADAPTERS = { ...SESSIONS, canRevoke: true, canRegenerate: true };
const KEYS = { ...SESSIONS, marksStale: false, keepsId: false, renewsOnRead: false };
const WHOLE_VALUES = { ...KEYS, isRecreatedByLateWrite: true };

export const INTEGRATIONS = {
  adapter: { ...ADAPTERS, start: adapterApp },
  jar: { ...ADAPTERS, marksStale: false, start: jarApp },
  store: { ...SESSIONS, marksStale: false, start: storeApp },
  handles: { ...SESSIONS, start: handlesApp },
  tomcat: { ...SESSIONS, hasLastingCookies: false, canRegenerate: true, start: tomcatApp },
  redis: { ...KEYS, start: hashApp },
  strings: { ...WHOLE_VALUES, start: stringApp },
  memcached: { ...WHOLE_VALUES, start: memcachedApp },
} satisfies Record<string, Integration>;

export type IntegrationName = keyof typeof INTEGRATIONS;
