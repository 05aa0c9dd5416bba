import { redirect } from "@sveltejs/kit";
import type { Handle, ServerInit } from "@sveltejs/kit/hooks";
import { drainOnSignal } from "session-mesh";
import { building, dev } from "$app/env";
import { getMesh, withSession } from "./lib/server/session";

export const init: ServerInit = async () => {
  if (building) return;
  const mesh = await getMesh();
  if (!dev) drainOnSignal(mesh);
};

export const handle: Handle = ({ event, resolve }) => {
  if (building) return resolve(event);
  return withSession(event, (session) => {
    event.locals.session = session;
    // The path is not decoded yet, so `/%61ccount` would pass a test of `event.url`.
    if (event.route.id === "/account" && session.user === undefined) {
      session.returnTo = "/account";
      redirect(303, "/");
    }
    return resolve(event);
  });
};
