/** Packs the installed package again, so that `setup` needs no file, and hosts get this very build. */
import { chmodSync, cpSync, existsSync, lstatSync, mkdirSync, mkdtempSync } from "node:fs";
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { setupError } from "../host/setup-error.js";
import { query, run } from "../host/system.js";
import { TREE } from "./stage.js";

const NAME = "session-mesh";

export interface Package {
  readonly bytes: Buffer;
  readonly version: string;
  readonly architecture: string;
}

export function ownPackage(verb: string): Package {
  const isInTree = fileURLToPath(import.meta.url).startsWith(`${TREE}/`);
  const status = isInTree ? query("dpkg-query", "--status", NAME) : undefined;
  if (status === undefined) throw setupError("SM_SITE_NOT_PACKAGED", { verb });
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-"));
  try {
    const root = join(folder, "root");
    const paths = run("dpkg-query", "--listfiles", NAME).split("\n");
    // A minimal system leaves the manual out.
    for (const path of paths.filter(existsSync)) {
      if (statSync(path).isDirectory()) makeFolder(join(root, path));
      else cpSync(path, join(root, path), { verbatimSymlinks: lstatSync(path).isSymbolicLink() });
    }
    makeFolder(join(root, "DEBIAN"));
    const control = status.replace(/^(Status|Config-Version):.*\n/gm, "");
    writeFileSync(join(root, "DEBIAN/control"), `${control}\n`);
    for (const hook of ["postinst", "prerm", "postrm"]) {
      const file = join(root, "DEBIAN", hook);
      writeFileSync(file, `${run("dpkg-query", "--control-show", NAME, hook)}\n`);
      chmodSync(file, 0o755);
    }
    const file = join(folder, "own.deb");
    run("dpkg-deb", "--root-owner-group", "-Zgzip", "-z1", "--build", root, file);
    return readPackage(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The mode must not depend on the umask. */
function makeFolder(path: string): void {
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o755);
}

/** Throws unless the file is a package of session-mesh. */
export function readPackage(file: string): Package {
  const refuse = (reason: string) => setupError("SM_SITE_PACKAGE_FILE", { file, reason });
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) throw refuse("there is no such file");
  const format = "--showformat=${Package} ${Version} ${Architecture}";
  const fields = query("dpkg-deb", format, "--show", "--", file)?.split(" ");
  if (!fields) throw refuse("dpkg cannot read it");
  const [name, version = "", architecture = ""] = fields;
  if (name !== NAME) throw refuse(`it is the package ${name}`);
  return { bytes: readFileSync(file), version, architecture };
}
