/** Packs the installed .deb or .rpm again. Each function works in `folder`, and returns its file. */
import { chmodSync, cpSync, existsSync, lstatSync, mkdirSync, statSync } from "node:fs";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { run } from "../host/system.js";
import { NAME } from "./steps/package-managers.js";

export function repackDeb(folder: string): string {
  const root = join(folder, "root");
  copyFiles(run("dpkg-query", "--listfiles", NAME), root);
  makeFolder(join(root, "DEBIAN"));
  const status = run("dpkg-query", "--status", NAME);
  const control = status.replace(/^(Status|Config-Version):.*\n/gm, "");
  writeFileSync(join(root, "DEBIAN/control"), `${control}\n`);
  for (const hook of ["postinst", "prerm", "postrm"]) {
    const file = join(root, "DEBIAN", hook);
    writeFileSync(file, `${run("dpkg-query", "--control-show", NAME, hook)}\n`);
    chmodSync(file, 0o755);
  }
  const file = join(folder, "own.deb");
  run("dpkg-deb", "--root-owner-group", "-Zgzip", "-z1", "--build", root, file);
  return file;
}

export function repackRpm(folder: string): string {
  // rpm expands macros everywhere, even in a script's comments.
  const ask = (format: string): string =>
    run("rpm", "-q", "--qf", format, NAME).replaceAll("%", "%%");
  const paths = copyFiles(run("rpm", "-ql", NAME), join(folder, "root"));
  const requires = run("rpm", "-qR", NAME).split("\n");
  const spec = [
    ask("Name: %{NAME}\nVersion: %{VERSION}\nRelease: %{RELEASE}\nSummary: %{SUMMARY}"),
    ask("License: %{LICENSE}\nAutoReqProv: no"),
    `Requires: ${requires.filter((each) => !/^(rpmlib|\/bin\/sh)/.test(each)).join(", ")}`,
    `%description\n${ask("%{DESCRIPTION}")}`,
    '%install\nmkdir -p "%{buildroot}"\nmv "%{_topdir}/root/usr" "%{buildroot}"',
    `%post\n${ask("%{POSTIN}")}\n%preun\n${ask("%{PREUN}")}\n%postun\n${ask("%{POSTUN}")}`,
    "%files\n%defattr(-,root,root,-)",
    ...paths.map((path) => `${lstatSync(path).isDirectory() ? "%dir " : ""}"${path}"`),
  ];
  writeFileSync(join(folder, "own.spec"), `${spec.join("\n")}\n`);
  const macros = [
    `_topdir ${folder}`,
    "_rpmfilename own.rpm",
    "_binary_payload w1.gzdio",
    "__os_install_post %{nil}",
    "debug_package %{nil}",
    "_build_id_links none",
  ];
  const defines = macros.flatMap((each) => ["--define", each]);
  run("rpmbuild", "-bb", "--quiet", ...defines, join(folder, "own.spec"));
  return join(folder, "RPMS/own.rpm");
}

/** Returns the paths of the list that exist. A minimal system leaves the manual out. */
function copyFiles(list: string, root: string): string[] {
  const paths = list.split("\n").filter(existsSync);
  for (const path of paths) {
    const copy = join(root, path);
    if (statSync(path).isDirectory()) makeFolder(copy);
    else {
      makeFolder(dirname(copy));
      cpSync(path, copy, { verbatimSymlinks: lstatSync(path).isSymbolicLink() });
    }
  }
  return paths;
}

/** The mode must not depend on the umask. */
function makeFolder(path: string): void {
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o755);
}
