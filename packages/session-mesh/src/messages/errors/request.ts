/** The errors of request handlers. */
export const REQUEST_ERRORS = {
  SM_NO_SESSION: {
    problem: "This request has no session.",
    remedy: "Call meshSession(mesh, …) before this handler, and do not destroy the session.",
  },
  SM_NO_REQUEST: {
    problem: "`withSession` was called without a request.",
    remedy:
      "Pass the `Request` or a cookie jar such as Next's `await cookies()`; for node:http, use session-mesh/express.",
  },
  SM_NO_RESPONSE: {
    problem: "The handler that `withSession` called did not return a `Response`.",
    remedy: "Return one.",
  },
  SM_RESERVED_ATTRIBUTE: {
    problem: "Cannot set `session.{name}`: the name is reserved.",
    remedy: "Use a different attribute name.",
  },
  SM_HEADERS_REUSED: {
    problem: "`finish` was given headers that already carry the cookies of another response.",
    remedy: "Make new headers for each response.",
  },
  SM_SESSION_REPLACED: {
    problem: "`req.session` was replaced by another object.",
    remedy: "Assign its properties instead, or call `req.session.regenerate()`.",
  },
  SM_SESSION_GONE: {
    problem: "Cannot reload the session: it no longer exists.",
    remedy: "Call `req.session.regenerate()` for a new one.",
  },
  SM_REGENERATE_TOO_LATE: {
    problem: "Cannot regenerate the session: the response has started without the new cookie.",
    remedy: "Call `regenerate` before the response; the session stays as it was.",
  },
  SM_SESSION_TOO_LATE: {
    problem: "The new session was not saved: the response cannot carry its cookie.",
    remedy: "Start the session before the response, in a handler that returns one.",
  },
  SM_COOKIE_NOT_SET: {
    problem: "The session needs a cookie, which cannot be set here ({reason}).",
    remedy: "Start the session in a server action, a route handler or `proxy.ts`, not in a page.",
  },
  SM_SESSION_LIMIT: {
    problem: "The session was not saved: this node has reached `{limit}`.",
    remedy: "Raise `limits.{limit}`, or shorten the lifetime of sessions.",
  },
  SM_WRITE_DEGRADED: {
    problem: "Only {acks} other nodes confirmed the write in time, fewer than `acks` requires.",
    remedy: "Check the members in `mesh.status()`; the write may still be kept.",
  },
  SM_COOKIE_VALUE: {
    problem: "`cookie.{name}` cannot be {value}.",
    remedy: "Use a value that the `cookie` option of meshSession accepts.",
  },
  SM_WRITE_HEAD_PAIRS: {
    problem: "`writeHead` got a header name without a value.",
    remedy: "Pass names and values in turn.",
  },
  SM_COUNTER_PATH: {
    problem: "`counter()` was called without the name of an attribute.",
    remedy: 'Pass the names that lead to the number, such as `counter("views")`.',
  },
  SM_COUNTER_AMOUNT: {
    problem: "Cannot change a counter by {amount}.",
    remedy: "Pass a finite number.",
  },
  SM_SESSION_LIFETIME: {
    problem: "`{name}` of a session must be a number of milliseconds above 0.",
    remedy: "Leave it out to use the mesh's value.",
  },
  SM_LIFETIME_ABOVE_MESH: {
    problem:
      "With `userAttribute`, no session can have a larger `absoluteMs` than the mesh ({absoluteMs}).",
    remedy: "Set `absoluteMs` of createMesh to the longest lifetime that you need.",
  },
  SM_TOO_MANY_WATCHERS: {
    problem: "A node can have {countMax} watchers, and {perSessionMax} for one session.",
    remedy: "When a socket closes, call the function that `watch` has returned.",
  },
  SM_STORE_ID: {
    problem: "A session id must be a string of 1 to {length} characters.",
    remedy: "Correct `genid`.",
  },
  SM_OLD_STORE: {
    problem: "The store in `migration` failed ({reason}).",
    remedy: "Keep it running until the migration is over.",
  },
  SM_STORE_HANDLE: {
    problem: "An `id` from `store.all()` is a handle, which only `destroy` accepts.",
    remedy: "Change a session in a request of its user, or destroy it.",
  },
  SM_STORE_ID_DESTROYED: {
    problem: "The session was not saved: its id was destroyed before.",
    remedy: "Give each new session a new id; `genid` must never return an id twice.",
  },
} as const;
