import { meshFromEnv } from "session-mesh";
import { meshSession } from "session-mesh/fetch";

declare module "session-mesh/fetch" {
  interface SessionData {
    user: string;
    views: number;
    returnTo: string;
  }
}

export const getMesh = () => meshFromEnv();
export const withSession = meshSession(getMesh, { secret: process.env.SESSION_SECRET });
