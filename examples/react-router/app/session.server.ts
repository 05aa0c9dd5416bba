import { createContext, type MiddlewareFunction } from "react-router";
import { drainOnSignal, meshFromEnv } from "session-mesh";
import { meshSession, type RequestSession } from "session-mesh/fetch";

declare module "session-mesh/fetch" {
  interface SessionData {
    user: string;
    views: number;
  }
}

// React Router sets this variable while its build prerenders pages.
const isBuilding = process.env.IS_RR_BUILD_REQUEST === "yes";

export function getMesh() {
  if (isBuilding) throw new Error("This route uses the node, so it cannot be prerendered.");
  return meshFromEnv();
}
if (import.meta.env.PROD && !isBuilding) drainOnSignal(await getMesh());

const withSession = meshSession(getMesh, {
  secret: process.env.SESSION_SECRET,
  together: [["user", "roles"]],
});
export const sessionContext = createContext<RequestSession>();

export const sessionMiddleware: MiddlewareFunction<Response> = ({ request, context }, next) => {
  if (isBuilding) return next();
  return withSession(request, (session) => {
    context.set(sessionContext, session);
    return next();
  });
};
