/** The errors of the admin server and the observers' endpoint. */
export const HTTP_ERRORS = {
  SM_HTTP_HOST_MALFORMED: {
    problem: "The Host header is malformed.",
    remedy: "Send a host name or an address, with an optional port.",
  },
  SM_HTTP_HOST: {
    problem: "The Host header names another host.",
    remedy: "If the name belongs to this machine, add it to `hosts`.",
  },
  SM_HTTP_ORIGIN: {
    problem: "The Origin header names another site.",
    remedy: "If that site may read this server, add it to `origins`.",
  },
  SM_HTTP_TOKEN: {
    problem: "The token is missing or wrong.",
    remedy: "Send it as `Authorization: Bearer TOKEN`.",
  },
  SM_HTTP_LOCAL_ONLY: {
    problem: "Without a `token`, the admin server answers neither other machines nor proxies.",
    remedy: "Set a `token`, or ask directly from this machine.",
  },
  SM_HTTP_VALUES_LOCAL: {
    problem: "Session values are shown only to this machine.",
    remedy: "Ask from the node's machine, without a proxy.",
  },
  SM_HTTP_METHOD: {
    problem: "This path does not accept the request's method.",
    remedy: "Use {valid}.",
  },
  SM_HTTP_PATH: {
    problem: "Unknown path.",
    remedy: "Valid paths: {valid}.",
  },
  SM_HTTP_FILE: {
    problem: "The visualizer has no such file.",
    remedy: "Reload the page.",
  },
  SM_HTTP_SESSION_HASH: {
    problem: "The path does not end with a session's hash.",
    remedy: "Copy a hash from `/events` or `/lookup`.",
  },
  SM_HTTP_QUERY: {
    problem: "The request names neither a cookie nor a user, or both.",
    remedy: "Send one of the headers x-session-cookie and x-session-user.",
  },
  SM_HTTP_COPIES: {
    problem: "The node does not compare these sessions now.",
    remedy: "Pass up to {sessions} hashes of sessions, at most {times} times a second.",
  },
  SM_HTTP_STREAMS: {
    problem: "Too many clients are reading the event stream.",
    remedy: "Close one, or try again later.",
  },
  SM_HTTP_INTERNAL: {
    problem: "The admin server could not answer ({reason}).",
    remedy: "Check the node's log, and report this error if the node is running.",
  },
  SM_HTTP_OFFER: {
    problem: "The body is not an observer's offer.",
    remedy: "Send { node, offer } as JSON.",
  },
  SM_HTTP_OFFER_UNANSWERED: {
    problem: "The node did not answer the offer.",
    remedy: "Check that it is running and accepts observers.",
  },
} as const;
