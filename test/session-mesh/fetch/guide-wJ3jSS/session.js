import { drainOnSignal, meshFromEnv } from "session-mesh";
import { meshSession } from "session-mesh/fetch";

export const mesh = await meshFromEnv();
export const withSession = meshSession(mesh, { secret: "sixteen characters or more" });
export const readyz = () =>
  Response.json(mesh.readiness(), { status: mesh.readiness().ready ? 200 : 503 });
if (process.env.NODE_ENV === "production") drainOnSignal(mesh);
