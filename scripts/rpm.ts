/** The package for Red Hat's family. */
import { copyFileSync, writeFileSync } from "node:fs";
import { machine } from "node:os";
import { join } from "node:path";
import { repositoryFields } from "./repository-fields.js";
import { openToAll, type Standalone } from "./standalone.js";
import { description, hook, SUMMARY, writeFiles } from "./system-package.js";
import { requireProgram, run } from "./tools.js";

export const RPM_ARCHITECTURE = machine();

/** As on Debian, a unit that is neither enabled nor running stays stopped. */
const INVOKE = `invoke() {
  if [ "$1" = stop ] || systemctl -q is-enabled "$2" || systemctl -q is-active "$2"; then
    systemctl "$@"
  fi
}`;

/** rpm passes the number of versions that are installed afterwards. These turn it into dpkg's words. */
const INSTALLED = `${INVOKE}\nif [ "$1" = 1 ]; then set -- configure; else set -- configure upgrade; fi`;
const REMOVED = `${INVOKE}\n[ "$1" = 0 ] || exit 0\nset -- remove`;

export function writeRpm(file: string, parts: Standalone): number {
  requireProgram("rpmbuild", "rpm", "rpm-build");
  const at = (path: string): string => join(parts.stage, path);
  const glibc = writeFiles(at("root"), "httpd", parts);
  openToAll(at("root"));
  writeFileSync(at("session-mesh.spec"), specFile(parts, glibc));
  const macros = [
    `_topdir ${parts.stage}`,
    `_dbpath ${at("database")}`,
    "_rpmfilename package.rpm",
    "_buildhost localhost",
    // Every rpm reads gzip.
    `_binary_payload w${parts.gzipLevel}.gzdio`,
    // The files stay as they are: not stripped, and without links that would clash with another Node.
    "__os_install_post %{nil}",
    "debug_package %{nil}",
    "_build_id_links none",
  ];
  run("rpmbuild", "-bb", ...macros.flatMap((each) => ["--define", each]), at("session-mesh.spec"));
  copyFileSync(at("RPMS/package.rpm"), file);
  return glibc;
}

function specFile(parts: Standalone, glibc: number): string {
  const requires = parts.runtime.depends.map(({ rpm }) =>
    rpm === "glibc" ? `glibc >= 2.${glibc}` : rpm,
  );
  const { homepage } = repositoryFields();
  return `Name: session-mesh
Version: ${parts.version}
Release: 1
Summary: ${SUMMARY}
License: MIT${homepage ? `\nURL: ${literal(homepage)}` : ""}
AutoReqProv: no
Requires: ${requires.sort().join(", ")}
Requires(post): shadow-utils

%description
${description(parts)}

%install
mkdir -p "%{buildroot}"
mv "%{_topdir}/root/usr" "%{buildroot}"

%post
${literal(hook("postinst", INSTALLED))}
%preun
${literal(hook("prerm", REMOVED))}
%postun
${literal(hook("postrm", REMOVED))}
%files
%defattr(-,root,root,-)
/usr/bin/session-mesh
/usr/lib/session-mesh
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/session-mesh
/usr/share/doc/session-mesh
/usr/share/man/man1/session-mesh.1.gz
`;
}

/** rpm expands macros everywhere, even in a script's comments. */
function literal(text: string): string {
  return text.replaceAll("%", "%%");
}
