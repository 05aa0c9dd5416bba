/**
 * `import "session-mesh/express/types"`: types `req.session` and `req.sessionID` for Express.
 *
 * Apart from `session-mesh/express`, since `@types/express-session` declares the same names with
 * other types.
 */
import type { RequestSession } from "./express.js";

declare global {
  namespace Express {
    interface Request {
      /** The session. Undefined after `destroy`, although the type cannot say so. */
      session: RequestSession;
      /** The raw id of the session. It grants access to the session, so do not log it. */
      sessionID: string;
    }
  }
}
