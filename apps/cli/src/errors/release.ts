/** The errors of `deploy`, `rollback`, `roll`, `tomcat check` and `tomcat deploy`. */
export const RELEASE_ERRORS = {
  SM_SITE_HOSTS: {
    problem: "No hosts are named.",
    remedy:
      "Pass `--hosts`, or write the lines below to {file}, with your own machines and main application.",
  },
  SM_SITE_APP: {
    problem:
      "The main application is not named, so a host on which it has failed would count as serving.",
    remedy:
      "Write a line such as `app=/shop` to {file}, pass `--app`, or name a `page` if the site has no Tomcat.",
  },
  SM_SITE_UNREADABLE: {
    problem: "Cannot read {file} ({reason}).",
    remedy: "Run this command as root, or describe the site with `--hosts` and the other flags.",
  },
  SM_SITE_NAME: {
    problem: "{place} is not a setting of the site.",
    remedy: "Write one NAME=VALUE on each line, with one of these names: {names}.",
  },
  SM_SITE_LINE: {
    problem: "{place} has several settings.",
    remedy: "Write each NAME=VALUE on its own line.",
  },
  SM_SITE_COMMAND: {
    problem: "The roll's command is empty.",
    remedy: "Name one, as in `session-mesh roll systemctl restart tomcat10`.",
  },
  SM_SITE_TWICE: {
    problem: "{place} sets `{name}` again.",
    remedy: "Keep one line, and separate several hosts with blanks.",
  },
  SM_SITE_VALUE: {
    problem: "{place} has no valid value for `{name}`.",
    remedy: "Give {expected}.",
  },
  SM_SITE_APP_AND_PAGE: {
    problem: "Both `app` and `page` are set.",
    remedy: "Keep `app` on a Tomcat site, and `page` on any other.",
  },
  SM_RELEASE_NOT_RUNNING: {
    problem: "The Tomcat in {base} is not running.",
    remedy: "Start it, or name another with `--tomcat`.",
  },
  SM_RELEASE_WHICH_APP: {
    problem:
      "Cannot tell which application {file} is for, because this Tomcat has none of that name.",
    remedy: "Name the application that it replaces or adds, as in `--app /shop`.",
  },
  SM_RELEASE_WHICH_HOST: {
    problem: "Cannot tell which Host the release is for ({hosts}).",
    remedy: "Name one, as in `--app shop.example.com/shop`.",
  },
  SM_RELEASE_MEMORY: {
    problem: "That is not a size for a heap.",
    remedy: "Write a number of megabytes, such as 1024.",
  },
  SM_RELEASE_WAR: {
    problem: "Cannot read {file} as a WAR ({reason}).",
    remedy: "Check its path, or copy it again.",
  },
  SM_RELEASE_NO_MANAGER: {
    problem: "This release of {app} has no MeshManager, so it cannot read any shared session.",
    remedy: "Run `session-mesh tomcat install`, or remove the application's own Manager.",
  },
  SM_RELEASE_DURING_REMOVAL: {
    problem: "This Tomcat has its own Manager back, so a deploy would log its users out.",
    remedy: "Finish `session-mesh remove`, or connect it again with `session-mesh setup`.",
  },
  SM_RELEASE_UNCHECKED: {
    problem: "Cannot check the release ({reason}).",
    remedy: "Remove that cause, and try again.",
  },
  SM_RELEASE_NO_CONNECTOR: {
    problem: "Tomcat has no HTTP Connector at which to ask whether a release serves.",
    remedy:
      'If Tomcat is starting, try again when it serves; otherwise add one with address="127.0.0.1" to server.xml.',
  },
  SM_RELEASE_NO_ROUTE: {
    problem: "Tomcat does not say whether {app} is served ({reason}).",
    remedy:
      "Install the current jar with `session-mesh tomcat install --restart`, and let this machine reach the readiness route.",
  },
  SM_RELEASE_LAST_MACHINE: {
    problem: "Nothing was deployed, because no other Tomcat is known to be ready to serve {app}.",
    remedy:
      "Start it on another, reconnect the sidecars, let the deploy there end, or pass --alone, which gives its users an untested release and can interrupt them.",
  },
  SM_RELEASE_LAST_RESTART: {
    problem:
      "Tomcat was not restarted, because no other Tomcat is known to be ready to serve {app}.",
    remedy:
      "Start it on another, reconnect the sidecars, or pass --alone, which interrupts its users.",
  },
  SM_RELEASE_BUSY: {
    problem: "Another deploy, scan or installation is running in {base}.",
    remedy: "Wait until it has ended.",
  },
  SM_RELEASE_DIRECTORY: {
    problem: "{directory} has no WAR that could be put back, and Tomcat would delete it.",
    remedy: "Replace the directory with a WAR of the same release first.",
  },
  SM_RELEASE_PLACE: {
    problem:
      "The release belongs in {file}, but Tomcat's user cannot write to that folder, and no file that only root can change names it.",
    remedy:
      "If that place is right, give the file that names it to root, or the folder to Tomcat's user.",
  },
  SM_RELEASE_NOT_UNPACKED: {
    problem: "Tomcat runs the application from {directory}, and would not unpack {war} there.",
    remedy: "Make the WAR itself the application's docBase.",
  },
  SM_RELEASE_FOLDER: {
    problem:
      "Nothing was deployed, because Tomcat's user cannot safely replace {folder} ({reason}).",
    remedy: "Give that folder and all in it to Tomcat's user, and keep other disks outside it.",
  },
  SM_RELEASE_SUPERSEDED: {
    problem:
      "A later parallel version of {app} gets the new visitors, so this release would not serve them.",
    remedy: "Name a version that sorts after it, as in `--app '/shop##003'`.",
  },
  SM_RELEASE_HTTPS: {
    problem:
      "Nothing was deployed, because {path} only redirects to https, which does not show that a release works.",
    remedy:
      'Give Tomcat a RemoteIpValve or a Connector with secure="true" on 127.0.0.1, name another page, or add `--force`.',
  },
  SM_RELEASE_UPLOADS: {
    problem:
      "Nothing was deployed, because {app} runs without the current jar, so Tomcat would delete what is uploaded during the deploy.",
    remedy: "Add `--restart`, or run `session-mesh tomcat install --restart` first.",
  },
  SM_RELEASE_OLD_VERSION: {
    problem:
      "Nothing was deployed, because `undeployOldVersions` would delete {file}, which is in no WAR.",
    remedy: "Move such files and links out of the older version's folder, or add `--force`.",
  },
  SM_RELEASE_FILES_MISSING: {
    problem: "The old release of {app} is back, but without the files that are not in its WAR.",
    remedy: "Take them from the copy that is named above.",
  },
  SM_RELEASE_NEEDS_RESTART: {
    problem: "The running Tomcat would not notice a new WAR ({reason}).",
    remedy: "Add `--restart`.",
  },
  SM_RELEASE_DISK: {
    problem: "The release needs {size} MB in {folder}, and nothing was changed.",
    remedy: "Make room on that disk.",
  },
  SM_RELEASE_INTERRUPTED: {
    problem: "The deploy was interrupted, and nothing was changed.",
    remedy: "Run it again.",
  },
  SM_RELEASE_REFUSED: {
    problem: "The release was not deployed, because {reason}.",
    remedy: "Follow the advice above, or add `--force`.",
  },
  SM_RELEASE_FAILS_USERS: {
    problem: "The new release of {app} is deployed here, but fails its users: {reason}.",
    remedy: "Go back with `session-mesh rollback`, as `session-mesh deploy` does by itself.",
  },
  SM_RELEASE_ROLLED_BACK: {
    problem: "The new release of {app} did not serve ({reason}), so the deploy was undone.",
    remedy:
      "Correct the release, raise `--wait` if it only starts slowly, or name another page with `--path`.",
  },
  SM_RELEASE_LEFT: {
    problem: "The new release of {app} does not serve ({reason}), and was left in place.",
    remedy: "Deploy a corrected release, or the old one.",
  },
  SM_RELEASE_DOWN: {
    problem: "Neither the new nor the old release of {app} serves here ({reason}).",
    remedy: "Leave the other machines as they are, and read Tomcat's log.",
  },
} as const;
