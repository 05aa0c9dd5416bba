/** The package that hosts get: a file, or this very program, so that `setup` needs no file. */
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, readSync } from "node:fs";
import { rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { VERSION } from "session-mesh/internal";
import { setupError } from "../host/setup-error.js";
import { query, run } from "../host/system.js";
import { repackDeb, repackRpm } from "./repack.js";
import { type Form, TREE } from "./stage.js";
import { managedPackage, NAME } from "./steps/package-managers.js";

/** The first bytes of each form's file. */
const MAGIC: Readonly<Record<Form, string>> = {
  deb: "!<arch>\n",
  rpm: "\xed\xab\xee\xdb",
  tree: "\x1f\x8b",
};

export interface Package {
  readonly version: string;
  readonly form: Form;
  /** In its own form. */
  file(): Buffer;
  /** As a tarball, for a host that does not take that form. */
  tree(): Buffer;
}

export function ownPackage(verb: string): Package {
  const [, tree = ""] = /^(.*)\/dist\//.exec(fileURLToPath(import.meta.url)) ?? [];
  if (!tree || !existsSync(join(tree, "runtime/node")))
    throw setupError("SM_SITE_NOT_PACKAGED", { verb });
  const managed = tree === TREE ? managedPackage()?.form : undefined;
  // rpm does not keep the file that it has installed.
  const lacksTool = managed === "rpm" && query("rpmbuild", "--version") === undefined;
  const form = managed && !lacksTool ? managed : "tree";
  const tarball = madeOnce((folder) => packTree(tree, folder));
  const file = form === "tree" ? tarball : madeOnce(form === "deb" ? repackDeb : repackRpm);
  return { version: VERSION, form, file, tree: tarball };
}

/** Throws unless the file is a package of session-mesh. */
export function readPackage(given: string): Package {
  const refuse = (reason: string) => setupError("SM_SITE_PACKAGE_FILE", { file: given, reason });
  const path = resolve(given);
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) throw refuse("there is no such file");
  const start = startOf(path);
  const form = (Object.keys(MAGIC) as Form[]).find((each) => start.startsWith(MAGIC[each]));
  if (!form) throw refuse("it has another format");
  const [name, version = ""] = identityOf(path, form) ?? [];
  const tool = { deb: "dpkg-deb", rpm: "rpm", tree: "tar" }[form];
  if (name === undefined) throw refuse(`${tool} cannot read it, or is missing on this machine`);
  if (name !== NAME) throw refuse(`it holds ${name}`);
  const file = madeOnce(() => path);
  const unpacked = (folder: string): string => {
    try {
      if (form === "deb") run("dpkg-deb", "-x", path, folder);
      else run("sh", "-c", 'rpm2archive - <"$0" | tar -xz -C "$1"', path, folder);
    } catch {
      throw refuse("it cannot be unpacked");
    }
    return packTree(join(folder, TREE), folder);
  };
  return { version, form, file, tree: form === "tree" ? file : madeOnce(unpacked) };
}

function startOf(path: string): string {
  const [open, start] = [openSync(path, "r"), Buffer.alloc(MAGIC.deb.length)];
  readSync(open, start);
  closeSync(open);
  return start.toString("latin1");
}

/** The name and the version. */
function identityOf(path: string, form: Form): string[] | undefined {
  if (form === "deb")
    return query("dpkg-deb", "--showformat=${Package} ${Version}", "--show", path)?.split(" ");
  if (form === "rpm") return query("rpm", "-qp", "--qf", "%{NAME} %{VERSION}", path)?.split(" ");
  const names = query("tar", "-tzf", path);
  if (names === undefined) return undefined;
  return /^(session-mesh)-([^/\n]+)\/runtime\/node$/m.exec(names)?.slice(1) ?? ["other files"];
}

function packTree(tree: string, folder: string): string {
  const file = join(folder, "tree.tar.gz");
  run("tar", "-I", "gzip -1", "-cf", file, "-C", dirname(tree), "--", basename(tree));
  return file;
}

/** `make` gets an empty folder, and returns the path of a file. */
function madeOnce(make: (folder: string) => string): () => Buffer {
  let bytes: Buffer | undefined;
  return () => {
    if (bytes) return bytes;
    const folder = mkdtempSync(join(tmpdir(), "session-mesh-"));
    try {
      return (bytes = readFileSync(make(folder)));
    } finally {
      rmSync(folder, { recursive: true });
    }
  };
}
