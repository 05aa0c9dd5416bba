import { meshFromEnv } from "session-mesh";
import { meshSession } from "session-mesh/fetch";
import { SESSION_SECRET } from "$app/env/private";

declare module "session-mesh/fetch" {
  interface SessionData {
    user: string;
    views: number;
    returnTo: string;
  }
}

export const getMesh = () => meshFromEnv();
export const withSession = meshSession(getMesh, {
  secret: SESSION_SECRET,
  together: [["user", "roles"]],
});
