import { createContext } from "react-router";
import { withSession } from "../session.js";

export const sessionContext = createContext();
export const sessionMiddleware = ({ request, context }, next) =>
  withSession(request, (session) => {
    context.set(sessionContext, session);
    return next();
  });
