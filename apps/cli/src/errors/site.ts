/** The errors of `setup`, `upgrade` and `remove`. */
export const SITE_ERRORS = {
  SM_SITE_NOT_PACKAGED: {
    problem: "`{verb}` works only from the .deb, the .rpm or the tarball.",
    remedy: "Install one of them on this machine, or follow docs/guides/TOMCAT-BY-HAND.md.",
  },
  SM_SITE_TWO_HOSTS: {
    problem: "A site needs at least two hosts.",
    remedy: "Name them as ssh does, as in `session-mesh setup web1 web2`.",
  },
  SM_SITE_HOLD_FLAGS: {
    problem: "`--held` and `--no-hold` contradict each other.",
    remedy: "Pass one of them.",
  },
  SM_SITE_LOGIN: {
    problem: "Cannot run a command as root there ({reason}).",
    remedy:
      "Use an account that ssh logs in to without a prompt, and that is root or may run `sudo sh` without a password.",
  },
  SM_SITE_SYSTEM: {
    problem: "It has no running systemd and D-Bus.",
    remedy: "Install dbus if only that is missing, or follow docs/guides/TOMCAT-BY-HAND.md.",
  },
  SM_SITE_PROCESSOR: {
    problem: "The package is for {architecture}, and this host has another processor.",
    remedy: "Build the package on a machine like the hosts, and run this command on a host.",
  },
  SM_SITE_STEP: {
    problem: "The step `{step}` has ended without a result ({reason}).",
    remedy: "Correct that, and run the same command again.",
  },
  SM_SITE_SAME_MACHINE: {
    problem: "It is the same machine as {other}, or a clone with the same sidecar.",
    remedy:
      "Name each machine once, and for a clone see docs/guides/RECOVERY.md#join-a-machine-anew.",
  },
  SM_SITE_CLUSTERS: {
    problem: "Its sidecar belongs to another cluster than that of {other}.",
    remedy: "Check which is in the wrong one, and see docs/guides/RECOVERY.md#join-a-machine-anew.",
  },
  SM_SITE_OTHER_VERSION: {
    problem: "It has session-mesh {installed}, and this machine has {version}.",
    remedy: "Install the hosts' package on this machine, or run `session-mesh upgrade` first.",
  },
  SM_SITE_PORT_TAKEN: {
    problem: "Another program has TCP port {port}.",
    remedy: "Stop it, or choose another port as in docs/guides/TOMCAT-BY-HAND.md.",
  },
  SM_SITE_FIREWALL: {
    problem: "{other} cannot reach {address} on TCP port {port} ({reason}).",
    remedy: "Allow that port from {source} in this host's firewall, and in the network's.",
  },
  SM_SITE_CLOCK: {
    problem: "Its clock is {seconds} s ahead of that of {other}.",
    remedy: "Run `timedatectl set-ntp true` on both.",
  },
  SM_SITE_TOMCAT_UNIT: {
    problem: "No systemd unit runs the Tomcat in {base}.",
    remedy: "Follow docs/guides/TOMCAT-BY-HAND.md.",
  },
  SM_SITE_CLUSTER_ELEMENT: {
    problem: "{file} has a <Cluster>.",
    remedy: "See docs/guides/TOMCAT-APPLICATION.md#coming-from-deltamanager.",
  },
  SM_SITE_NO_APP: {
    problem: "Its Tomcat has no application {app} whose sessions would be shared.",
    remedy:
      "Deploy it there, remove its own <Manager> if it has one, or name another with `--app`.",
  },
  SM_SITE_OTHER_WAR: {
    problem: "{app} differs from that on {other}, and both would share their logins.",
    remedy:
      "Deploy the same WAR on both, or if they are different applications, see docs/guides/TOMCAT-MAINTENANCE.md#several-instances-on-a-machine.",
  },
  SM_SITE_APP_FAILED: {
    problem: "{app} has failed in its connected Tomcat, and could fail in the next one too.",
    remedy: "Read Tomcat's log there, and repair or undeploy that application first.",
  },
  SM_SITE_OTHER_INSTANCE: {
    problem: "{app} has another `sessionMeshInstance` than on {other}, so it would share nothing.",
    remedy: "Give both the same line in conf/catalina.properties.",
  },
  SM_SITE_APACHE_FILE: {
    problem: "Apache does not take {file} ({reason}).",
    remedy:
      "Only health checks need it, so correct Apache's configuration before you add those, and run the same command again.",
  },
  /** The jar refuses those paths too, so this matters only while no application with it runs. */
  SM_SITE_ROUTE_WIDE: {
    problem: "Apache still passes on the paths below the readiness route, by {file} ({reason}).",
    remedy: "Correct that, and run `session-mesh tomcat install` as root again.",
  },
  SM_SITE_NEEDS_RESTART: {
    problem: "Its Tomcat cannot be connected while it runs, because {reason}.",
    remedy:
      "Add `--restart`, after you have read docs/guides/TOMCAT-BY-HAND.md#setup-with-a-restart.",
  },
  SM_SITE_WHICH_PROXY: {
    problem: "If {unit} stands in front of Tomcat, it answers with errors during Tomcat's restart.",
    remedy: "Add `--proxy {unit}` to stop it meanwhile with all its sites, or else `--proxy none`.",
  },
  SM_SITE_REMOVAL_LOGS_OUT: {
    problem:
      "Only a restart can disconnect its Tomcat, because {reason}, and sessions may be live.",
    remedy: "Add `--discard-sessions`, which logs all users out.",
  },
  SM_SITE_REMOVAL_STOPPED: {
    problem: "The Tomcat in {base} is stopped, so it cannot take over its users' sessions.",
    remedy: "Start it, or add `--discard-sessions`, which logs all users out.",
  },
  SM_SITE_HOLD: {
    problem: "The site has sessions, and it is not confirmed that HAProxy holds their requests.",
    remedy:
      "Reload HAProxy with the lines above and add `--held`, or add `--no-hold` and let users who click during a restart log in again.",
  },
  SM_SITE_NEW_SESSIONS: {
    problem: "Users have logged in since the check, so Tomcat was not stopped.",
    remedy: "Run the same command again, which then prints the lines that hold their requests.",
  },
  SM_SITE_SIDECARS: {
    problem: "After {seconds} s, these sidecars are not ready: {nodes}.",
    remedy: "Run `session-mesh doctor` there, and then the same command again.",
  },
  SM_SITE_STILL_CHECKED: {
    problem: "After {minutes} minutes, the readiness route of {hosts} is still being checked.",
    remedy:
      "Give the load balancer its old health check, stop any monitor of that route, and run the same command again.",
  },
  SM_SITE_PACKAGE_FILE: {
    problem: "{file} is not a .deb, an .rpm or a tarball of session-mesh ({reason}).",
    remedy: "Pass a file that `npm run pack` has written.",
  },
  SM_SITE_PACKAGE_UNFIT: {
    problem: "The package cannot be installed there ({reason}).",
    remedy: "Correct that, and run the same command again.",
  },
  SM_SITE_PACKAGE_FORM: {
    problem: "It has session-mesh from a .{form} file, which only another such file can replace.",
    remedy: "Use the .{form} of this version, which hosts without that package manager take too.",
  },
  SM_SITE_VERSION_GAP: {
    problem: "It runs session-mesh {installed}, which cannot share a cluster with {version}.",
    remedy:
      "Go one version at a time, with the package of {next} first, or see docs/guides/UPGRADING.md#skip-versions.",
  },
  SM_SITE_NOT_CONNECTED: {
    problem: "It has no Tomcat that is connected with an installed package.",
    remedy: "Run `session-mesh setup`, or for other servers follow docs/guides/UPGRADING.md.",
  },
  SM_SITE_STILL_USED: {
    problem: "Its sidecar is also needed by {user}.",
    remedy: "Disconnect that first, or follow docs/guides/TOMCAT-BY-HAND.md#remove-session-mesh.",
  },
  SM_SITE_UNLISTED: {
    problem: "The cluster also has {nodes}, which the hosts do not include.",
    remedy:
      "Add every machine to `hosts`, or to retire only some, see docs/guides/TOMCAT-MAINTENANCE.md#remove-a-machine-or-an-instance.",
  },
} as const;
