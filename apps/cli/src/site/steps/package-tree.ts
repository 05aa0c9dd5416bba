/** An installation without a package manager, laid out as the manual's lines for the tarball do it. */
import { createHash } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { realpathSync, renameSync, rmSync, statSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { run } from "../../host/system.js";
import { readUnit, UNIT } from "../../host/unit.js";

/** Leads to the current tree. */
const LINK = "/opt/session-mesh";
const PROGRAM = `${LINK}/bin/session-mesh`;

/** On Red Hat, sudo does not search /usr/local/bin. */
const COMMAND = "/usr/bin/session-mesh";
const LOCAL_COMMAND = "/usr/local/bin/session-mesh";

/** The trees that a step has copied. Those that the administrator has unpacked are never deleted. */
const COPY = /^session-mesh-.+\+[\da-f]{8}(\.new)?$/;

/** What all three forms have, and what runs. */
const CODE = ["bin/session-mesh", "runtime", "dist", "node_modules"];

const treeOfProgram = (program: string): string => dirname(dirname(realpathSync(program)));

const isLink = (path: string): boolean =>
  lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;

/** The command of any installed form. An installation by npm has no runtime, and does not count. */
export function findProgram(): string | undefined {
  return [COMMAND, LOCAL_COMMAND, PROGRAM].find(
    (path) => existsSync(path) && existsSync(join(treeOfProgram(path), "runtime/node")),
  );
}

export function installedTree(): string | undefined {
  const program = findProgram();
  return program && treeOfProgram(program);
}

export const versionOfTree = (tree: string): string =>
  (JSON.parse(readFileSync(join(tree, "package.json"), "utf8")) as { version: string }).version;

/** Two builds can have one version. */
export function digestOfTree(tree: string): string {
  const hash = createHash("sha256");
  const add = (name: string): void => {
    const path = join(tree, name);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile()) hash.update(`${name} ${stats.size}\n`).update(readFileSync(path));
    else if (stats) for (const entry of readdirSync(path).sort()) add(join(name, entry));
  };
  for (const name of CODE) add(name);
  return hash.digest("hex");
}

/** Why the sidecar's unit would go on running the old tree, if it would. */
export function whyUnitStays(): string | undefined {
  const program = readUnit()?.program;
  if (!program || [COMMAND, LOCAL_COMMAND, PROGRAM].includes(program)) return undefined;
  return `${UNIT} runs ${program}, and must run ${PROGRAM}`;
}

/** The links change only after the copy is on the disk. */
export function copyTree(source: string): void {
  const tree = `${LINK}-${versionOfTree(source)}+${digestOfTree(source).slice(0, 8)}`;
  if (!existsSync(tree) || digestOfTree(tree) !== digestOfTree(source)) {
    mkdirSync(dirname(LINK), { recursive: true });
    for (const path of [tree, `${tree}.new`]) rmSync(path, { recursive: true, force: true });
    // Unlike `cp -a`, this gives the files the SELinux label of their new place.
    run("cp", "-R", "--preserve=mode", source, `${tree}.new`);
    run("sync", "--file-system", `${tree}.new`);
    renameSync(`${tree}.new`, tree);
  }
  if (existsSync(LINK) && !isLink(LINK)) renameSync(LINK, `${LINK}-before-${Date.now()}`);
  relink(LINK, tree);
  if (isLink(LOCAL_COMMAND)) relink(LOCAL_COMMAND, PROGRAM);
  relink(COMMAND, PROGRAM);
  removeCopies(tree);
}

/** A tree is complete with the link that `copyTree` makes last. */
export const hasCommand = (): boolean => existsSync(COMMAND);

export function removeTree(): void {
  // `init` or `join` has written this unit.
  rmSync(`/etc/systemd/system/${UNIT}`, { force: true });
  run("systemctl", "daemon-reload");
  for (const link of [COMMAND, LOCAL_COMMAND, LINK].filter(isLink)) rmSync(link);
  removeCopies(undefined);
}

function removeCopies(kept: string | undefined): void {
  const parent = dirname(LINK);
  const copies = (existsSync(parent) ? readdirSync(parent) : []).filter((name) => COPY.test(name));
  for (const path of copies.map((name) => join(parent, name)))
    if (path !== kept) rmSync(path, { recursive: true });
}

function relink(path: string, target: string): void {
  rmSync(`${path}.new`, { force: true });
  symlinkSync(target, `${path}.new`);
  renameSync(`${path}.new`, path);
}
