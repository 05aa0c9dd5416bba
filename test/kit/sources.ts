/**
 * The repository's files as the tidy rules see them: those that git tracks or would track.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";

/** The repository's root. */
export const ROOT = join(dirname(fileURLToPath(import.meta.url)), "../..");

/** A text file of the repository; `path` is relative to the root, with forward slashes. */
export interface Source {
  readonly path: string;
  readonly text: string;
}

/** Every tracked or trackable file with one of these endings. */
export function sources(...endings: readonly string[]): Source[] {
  return (pathsByGit() ?? pathsByWalk())
    .filter((path) => endings.some((ending) => path.endsWith(ending)))
    .map((path) => ({ path, text: readFileSync(join(ROOT, path), "utf8") }));
}

/** Undefined in a source archive, even in one that lies within another repository. */
export function pathsByGit(): string[] | undefined {
  if (!existsSync(join(ROOT, ".git"))) return undefined;
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const { status, stdout } = spawnSync("git", list, { cwd: ROOT, encoding: "utf8" });
  if (status !== 0) return undefined;
  return stdout.split("\0").filter((path) => path !== "" && existsSync(join(ROOT, path)));
}

/** Reads .gitignore itself. Of its syntax, it knows `*`, `!` and slashes. */
export function pathsByWalk(): string[] {
  const lines = readFileSync(join(ROOT, ".gitignore"), "utf8").match(/^[^#\n].*/gm) ?? [];
  const rules = [".git", ".DS_Store", ...lines].map((rule) => {
    const line = rule.replace(/^!/, "");
    const start = /\/./.test(line) ? "^" : "(^|/)";
    const pattern = line.replace(/^\//, "").replaceAll(".", "\\.").replaceAll("*", "[^/]*");
    return { pattern: new RegExp(`${start}${pattern}/?$`), ignores: line === rule };
  });
  const isIgnored = (path: string): boolean =>
    rules.filter(({ pattern }) => pattern.test(path)).at(-1)?.ignores === true;
  const walk = (folder: string): string[] =>
    readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = folder + entry.name + (entry.isDirectory() ? "/" : "");
      if (entry.isSymbolicLink() || isIgnored(path)) return [];
      return entry.isDirectory() ? walk(path) : [path];
    });
  return walk("").sort();
}

/** Whether a file is a test, or stands where only tests stand. */
export function isTest(path: string): boolean {
  return /\.(test|suite|bench)\.ts$/.test(path) || /(^|\/src\/)test\//.test(path);
}

/** What a file imports or re-exports: package names as they are, relative ones as paths that end with `.ts`. */
export function importsOf({ path, text }: Source): string[] {
  const code = withoutComments(text);
  const pattern =
    /(?:^|[\s;])(?:import|export)\s(?:[^"';]*?\sfrom\s)?["']([^"']+)["']|import\(\s*["']([^"']+)["']/g;
  const specifiers = [...code.matchAll(pattern)].map((match) => match[1] ?? match[2] ?? "");
  return specifiers.map((specifier) =>
    specifier.startsWith(".")
      ? normalize(join(dirname(path), specifier)).replace(/\.js$/, ".ts")
      : specifier,
  );
}

/** The code with its comments blanked, lines kept. */
export function withoutComments(text: string): string {
  const blank = (match: string): string => match.replace(/[^\n]/g, " ");
  return text.replace(/\/\*[\s\S]*?\*\//g, blank).replace(/(^|[^:"'`\\])\/\/[^\n]*/gm, blank);
}
