/** What the .deb and the .rpm share: their description, their files, and the hooks of an installation. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { bashCompletion, manPage } from "./manual.js";
import { spellOutDeadLinks } from "./packed-manual.js";
import { pathsIn, type Standalone, writeTree } from "./standalone.js";
import { ROOT } from "./tools.js";

export const SUMMARY = "HTTP sessions shared between app servers, without a session server";

export function description({ runtime }: Standalone): string {
  return `A sidecar for each machine, which replicates the sessions of Tomcat, PHP and
other app servers, so that users stay logged in through a deploy.
It brings its own runtime, Node ${runtime.version}.`;
}

/** Fills `root`. `apache` is the name of Apache's unit. Returns what `writeTree` does. */
export function writeFiles(root: string, apache: "apache2" | "httpd", parts: Standalone): number {
  const at = (path: string): string => join(root, "usr", path);
  const glibc = writeTree(at("lib/session-mesh"), parts);
  mkdirSync(at("bin"));
  symlinkSync("../lib/session-mesh/bin/session-mesh", at("bin/session-mesh"));
  const copies = {
    "deploy/systemd/session-mesh.service": "lib/systemd/system/session-mesh.service",
    // Drop-ins apply in the order of their names, and `systemctl edit` must have the last word.
    [`deploy/systemd/${apache}.conf`]: `lib/systemd/system/${apache}.service.d/10-session-mesh.conf`,
    "deploy/systemd/stop-apache": "lib/session-mesh/bin/stop-apache",
    docs: "share/doc/session-mesh/docs",
    "README.md": "share/doc/session-mesh/README.md",
    "CHANGELOG.md": "share/doc/session-mesh/CHANGELOG.md",
  };
  for (const [from, to] of Object.entries(copies)) {
    cpSync(join(ROOT, from), at(to), { recursive: true });
  }
  spellOutDeadLinks(at("share/doc/session-mesh"));
  const written = {
    "share/doc/session-mesh/copyright": copyrightFile(root),
    "share/man/man1/session-mesh.1.gz": gzipSync(manPage(parts.version), { level: 9 }),
    "share/bash-completion/completions/session-mesh": bashCompletion(),
  };
  for (const [to, content] of Object.entries(written)) {
    mkdirSync(dirname(at(to)), { recursive: true });
    writeFileSync(at(to), content);
  }
  return glibc;
}

/**
 * A hook takes the arguments that dpkg passes, and starts and stops the service with the shell
 * function `invoke`. The prelude defines that function.
 */
export function hook(name: "postinst" | "prerm" | "postrm", prelude: string): string {
  return `${prelude}\n${readFileSync(join(ROOT, "scripts/install-hooks", name), "utf8")}`;
}

/** Our licence, and where those of the bundled programs are. */
function copyrightFile(root: string): string {
  const notices = pathsIn(join(root, "usr/lib"))
    .filter((path) => /licen[cs]e|notice/i.test(basename(path)))
    .map((path) => `  /${relative(root, path)}\n`);
  const own = readFileSync(join(ROOT, "LICENSE"), "utf8");
  return `${own}\nThe package contains programs of others. Their licences are in:\n\n${notices.sort().join("")}`;
}
