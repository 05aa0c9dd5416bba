/** Warns if a cookie lives longer than the mesh keeps its session. */
import type { Millis } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import type { Mesh } from "../node/mesh.js";

const DAY_MS: Millis = 86_400_000;

const warned = new WeakSet<Mesh>();

/** Logs once for each mesh that `absoluteMs` ends sessions before their cookies. */
export function checkCookieLife(mesh: Mesh, maxAge: unknown): void {
  const absoluteMs = mesh.sessions.context.lifeMsMax;
  if (typeof maxAge !== "number" || maxAge <= absoluteMs || warned.has(mesh)) return;
  warned.add(mesh);
  const inDays = (ms: Millis): number => Number((ms / DAY_MS).toPrecision(3));
  mesh.warn(
    logLine("SM_COOKIE_OUTLIVES_SESSION", { days: inDays(maxAge), limit: inDays(absoluteMs) }),
  );
}
