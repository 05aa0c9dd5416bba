/** The errors of connecting Tomcat and Apache. */
export const TOMCAT_ERRORS = {
  SM_SETUP_NO_REDIS_PORT: {
    problem: "Tomcat cannot connect to the sidecar that {file} describes.",
    remedy: "Give `redis.listen` a fixed TCP port, and leave `redis.user` out.",
  },
  SM_SETUP_NO_TOMCAT: {
    problem: "Found no Tomcat {place}.",
    remedy: "Pass the directory that contains conf/server.xml (CATALINA_BASE).",
  },
  SM_SETUP_WHICH_TOMCAT: {
    problem: "Found several Tomcats: {directories}.",
    remedy:
      "Name one: `install` and `uninstall` take its directory as an argument, and `check` and `deploy` as `--tomcat DIR`.",
  },
  SM_SETUP_TOMCAT_VERSION: {
    problem: "The version of the Tomcat in {base} is {version}.",
    remedy:
      "Use Tomcat 9.0.48 or later, 10.1 or 11, and set CATALINA_HOME if its jars are in another directory.",
  },
  SM_SETUP_XML: {
    problem: "Cannot read {file} ({reason}).",
    remedy: "Correct the file; nothing was changed.",
  },
  SM_SETUP_LINK: {
    problem: "{link} is a link that Tomcat's user could have made, so root does not follow it.",
    remedy: "Check where it leads, and if that is right, run `chown -h root` on it.",
  },
  SM_SETUP_TOMCAT_ADDRESS: {
    problem: "{address} is not the address of a Tomcat.",
    remedy: "Write HOST or HOST:PORT, as in 10.0.0.5:8080.",
  },
  SM_SETUP_TOMCAT_HOME: {
    problem: "{home} is only the CATALINA_HOME of the Tomcat in {directories}.",
    remedy: "Run the command with that directory, or set CATALINA_BASE to the one that you mean.",
  },
  SM_SETUP_APACHE_APP: {
    problem: "Apache cannot use {path} as a health check.",
    remedy:
      "Give `--app` a plain path such as /shop, and name fewer applications if the check has more than {limit} characters.",
  },
  SM_SETUP_APACHE_BALANCER: {
    problem: "{address} is not the address of a load balancer.",
    remedy: "Write an IP address or a network, as in 203.0.113.0/24.",
  },
  SM_SETUP_NO_MACHINES: {
    problem: "This machine does not know the cluster: {file} does not exist.",
    remedy: "Run the command on a machine of the cluster, or pass the address of each Tomcat.",
  },
  SM_SETUP_INTERRUPTED: {
    problem: "The installation was interrupted, and Tomcat runs unchanged.",
    remedy:
      "To keep its users logged in, follow docs/guides/TOMCAT-BY-HAND.md#keep-users-who-click.",
  },
  SM_SETUP_TOMCAT_RUNS: {
    problem:
      "Tomcat is running (process {pid}), and would redeploy every application without the right jar.",
    remedy: "Stop it first, or add `--restart`.",
  },
  SM_SETUP_TOMCAT_STOP: {
    problem: "Tomcat (process {pid}) has not stopped after 90 s, and nothing was changed.",
    remedy: "Stop it, and run this command again.",
  },
  SM_SETUP_TOMCAT_START: {
    problem: "Cannot start Tomcat again ({reason}).",
    remedy: "Start it as you usually do.",
  },
  SM_SETUP_TOMCAT_DOWN: {
    problem: "Tomcat was changed and restarted, but does not serve as before ({reasons}).",
    remedy:
      "Read {log}, or wait if it only starts slowly, and restart no other Tomcat until this one serves.",
  },
  SM_SETUP_KEEP_SIDECARS: {
    problem:
      "Cannot keep the sessions unless all sidecars are ready ({reason}), so Tomcat was not stopped.",
    remedy:
      "Run this command again when `session-mesh status` shows them all as up, or add `--discard-sessions` and let the users log in again.",
  },
  SM_SETUP_KEEP_SIDECARS_UNKNOWN: {
    problem:
      "This sidecar does not know all members yet and would adopt no session, so Tomcat was not stopped.",
    remedy:
      "Join or start the other machines, or wait until this sidecar has run for ten minutes (`goneAfterMs`), or add `--discard-sessions` and let the users log in again.",
  },
  SM_SETUP_KEEP_TOMCAT: {
    problem: "Cannot make Tomcat save its sessions ({reason}), so it was not stopped.",
    remedy: "Correct that, or add `--discard-sessions` and let its users log in again.",
  },
  SM_SETUP_KEEP_LOSS: {
    problem: "The restart could log users out ({losses}), so Tomcat was not stopped.",
    remedy:
      "Correct that, or add `--keep-sessions` to keep all the rest, or `--discard-sessions` to let all users log in again.",
  },
  SM_SETUP_LIVE_SESSIONS: {
    problem: "The removal could log users out ({reason}), so nothing was changed.",
    remedy: "Wait until their sessions have ended, or add `--discard-sessions`.",
  },
  SM_SETUP_SHARED_LOGINS: {
    problem:
      "A login in the Tomcat in {other} also opens {applications} in {base}, if both are connected under one name.",
    remedy:
      "Add the line `sessionMeshInstance=NAME` to {file} on each machine that runs this instance, or run `tomcat install` with `--share-logins` if both run the same applications.",
  },
  SM_SETUP_NAMESAKE: {
    problem:
      'The application "{application}" on {node} differs from the one of that name on {other}, and each would accept the logins of the other.',
    remedy:
      "Add the line `sessionMeshInstance=NAME` to {file} on each machine that runs this instance, or deploy the same release first if both are one application.",
  },
  SM_SETUP_SIGN_ON: {
    problem:
      "Cannot share the single sign-on in {file} ({reason}), so a logout in one application could leave the others open.",
    remedy: "Use Tomcat's own SingleSignOn valve, without `requireReauthentication`.",
  },
  SM_SETUP_KEEP_PARTLY: {
    problem: "Tomcat has our Manager now, but not all of its sessions were adopted.",
    remedy: "Read the reasons above before you connect the next Tomcat.",
  },
  SM_SURVEY_FAILED: {
    problem: "Cannot scan the sessions ({reason}).",
    remedy: "Correct that, or connect a test machine and read `session-mesh status` there.",
  },
  SM_SURVEY_NO_SESSIONS: {
    problem: "No session was scanned.",
    remedy:
      "Log in to an application that is not connected and use it, or read `session-mesh status` for one that is.",
  },
  SM_SURVEY_CONNECTED: {
    problem: "No session was scanned, because the applications are connected already.",
    remedy:
      "Run `session-mesh status`, which names the attributes that are not shared, or name a WAR to check a release.",
  },
  SM_SETUP_OTHER_TOMCAT_KEY: {
    problem:
      "The keys in {file} differ from those of {applications} on {places}, so users who move would be logged out.",
    remedy:
      "Replace that file by /etc/session-mesh/tomcat-key of a machine with the current keys, and run this command again.",
  },
  SM_SETUP_TOMCAT_KEY: {
    problem: "Tomcat would not start with the keys in {file}.",
    remedy: "Write one key of at least 16 characters on each line.",
  },
} as const;
