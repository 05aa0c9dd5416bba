import { H3 } from "h3";
import { readyz, withSession } from "./session.js";

const app = new H3();
app.get("/readyz", readyz);
app.get("/", ({ context }) => ({ ...context.session }));
export const fetch = (request) =>
  withSession(request, (session) => app.request(request, undefined, { session }));
