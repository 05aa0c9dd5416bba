/** The package for Debian and Ubuntu. */
import { cpSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { repositoryFields } from "./repository-fields.js";
import { openToAll, pathsIn, type Standalone } from "./standalone.js";
import { description, hook, SUMMARY, writeFiles } from "./system-package.js";
import { requireProgram, ROOT, run } from "./tools.js";

/** dpkg requires this field. It is a placeholder, until the project has an address of its own. */
const MAINTAINER = "session-mesh maintainers <maintainers@example.org>";

const ARCHITECTURES: Readonly<Record<string, string>> = {
  x64: "amd64",
  arm: "armhf",
  ppc64: "ppc64el",
};

export const DEBIAN_ARCHITECTURE = ARCHITECTURES[process.arch] ?? process.arch;

const PRELUDE = '#!/bin/sh\ninvoke() { deb-systemd-invoke "$@"; }';

export function writeDeb(file: string, parts: Standalone): number {
  requireProgram("dpkg-deb", "dpkg");
  const { stage, gzipLevel } = parts;
  const at = (path: string): string => join(stage, path);
  const glibc = writeFiles(stage, "apache2", parts);
  cpSync(join(ROOT, "scripts/lintian-overrides"), at("usr/share/lintian/overrides/session-mesh"));
  const changelog = gzipSync(readFileSync(join(ROOT, "CHANGELOG.md")), { level: 9 });
  writeFileSync(at("usr/share/doc/session-mesh/changelog.gz"), changelog);
  mkdirSync(at("DEBIAN"));
  for (const name of ["postinst", "prerm", "postrm"] as const) {
    writeFileSync(at(`DEBIAN/${name}`), hook(name, PRELUDE), { mode: 0o755 });
  }
  writeFileSync(at("DEBIAN/control"), controlFile(parts, glibc));
  openToAll(stage);
  // Every dpkg reads gzip, and xz would take ten times as long.
  run("dpkg-deb", "--root-owner-group", "-Zgzip", `-z${gzipLevel}`, "--build", stage, file);
  return glibc;
}

function controlFile(parts: Standalone, glibc: number): string {
  const depends = parts.runtime.depends.map(({ deb }) =>
    deb === "libc6" ? `libc6 (>= 2.${glibc})` : deb,
  );
  const sizes = pathsIn(parts.stage).map((path) => Math.ceil(lstatSync(path).size / 1_024));
  const { homepage } = repositoryFields();
  return `Package: session-mesh
Version: ${parts.version}
Architecture: ${DEBIAN_ARCHITECTURE}
Maintainer: ${MAINTAINER}
Installed-Size: ${sizes.reduce((sum, size) => sum + size)}
Depends: ${[...depends, "passwd"].sort().join(", ")}
Recommends: curl, openssh-client
Section: httpd
Priority: optional${homepage ? `\nHomepage: ${homepage}` : ""}
Description: ${SUMMARY}
${description(parts).replace(/^/gm, " ")}
`;
}
