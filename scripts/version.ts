/** Writes a new version into the manifests, and into the file names that the manual shows. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT, run } from "./tools.js";

/** What stands before this project's version. Prose about a version, and dependencies, have none of it. */
const BEFORE = [
  /^ {2}"version": "/,
  /session-mesh[a-z-]*[-_:]/,
  /<artifactId>session-mesh[a-z-]*<\/artifactId>\s*<version>/,
  /newTag: "/,
];

/** These speak of earlier versions. */
const HISTORY = ["CHANGELOG.md", "test"];

export function withVersion(text: string, from: string, to: string): string {
  const before = BEFORE.map(({ source }) => source).join("|");
  return text.replace(new RegExp(`(?<=${before})${from.replaceAll(".", "\\.")}(?!\\d)`, "gm"), to);
}

export function setVersion(to: string): void {
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const found = run("git", "grep", "-lIF", version, "--", ...HISTORY.map((path) => `:!${path}`));
  for (const name of found.trim().split("\n")) {
    const file = join(ROOT, name);
    writeFileSync(file, withVersion(readFileSync(file, "utf8"), version, to));
  }
}
