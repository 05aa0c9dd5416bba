/** The errors of connecting and disconnecting a Tomcat while it runs. */
export const LIVE_ERRORS = {
  SM_LIVE_NEEDS_RESTART: {
    problem: "The Tomcat in {base} cannot change its session manager while it runs: {reason}.",
    remedy: "Run the command with --restart.",
  },
  SM_LIVE_HEAP: {
    problem:
      "Tomcat needs about {need} more heap for the shared sessions, and has only {free} to spare.",
    remedy: "Raise its -Xmx, or run the command when there are fewer sessions.",
  },
  SM_LIVE_LOADER: {
    problem: "Tomcat would not find the jar at its next start, because it does not load {jars}.",
    remedy: "Add that to `common.loader` in conf/catalina.properties.",
  },
  SM_LIVE_FAILED: {
    problem: "Cannot change the session manager of the running Tomcat ({reason}).",
    remedy:
      "Its applications keep their sessions, so correct that, and run the same command again.",
  },
  SM_LIVE_STALLED: {
    problem: "{left} have not moved into the mesh for {seconds} s ({reason}).",
    remedy:
      "Tomcat still serves them and keeps trying, so run `session-mesh status`, and then the same command again.",
  },
} as const;
