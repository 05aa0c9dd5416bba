import { nextSession } from "session-mesh/next";

declare module "session-mesh/fetch" {
  interface SessionData {
    user: string;
    views: number;
    campaign: string;
    returnTo: string;
  }
}

export const { withSession, start, readyz, getMesh } = nextSession({
  secret: process.env.SESSION_SECRET,
  together: [["user", "roles"]],
  mesh: { userAttribute: "user" },
});
