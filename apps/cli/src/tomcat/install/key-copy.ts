/**
 * The copies of Tomcat's key file that `install` and `grant` hand out. A key may have been replaced
 * in the machine's file or in a copy, and a retired key that comes back logs everybody out.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Access, type Changes, hasContent, writeWhole } from "../../host/changes.js";
import { KEY_COPIES_FOLDER, TOKEN_FILE, TOMCAT_KEY_FILE, USERS_FOLDER } from "../../host/layout.js";
import { SetupError, setupError } from "../../host/setup-error.js";
import { decodeToken } from "../../machine/token.js";
import { keysIn, linesOf } from "../../machine/tomcat-keys.js";
import { findBases } from "../local/find.js";
import { entriesOf } from "../local/overrides.js";
import { SECRET_PATHS } from "./secret-paths.js";

export const keyFileOfTomcat = (base: string): string => join(base, SECRET_PATHS.keyFile);

export const digestOfLines = (lines: readonly string[]): string =>
  createHash("sha256").update(lines.join("\n")).digest("hex");

/** What tells in which of two files a key was replaced. The first key of a file signs. */
interface Evidence {
  readonly source: readonly string[];
  readonly copy: readonly string[];
  /** The digest of the keys that both last had in common. A copy may have no stored digest. */
  readonly agreed: string | undefined;
  /** The key that signed in the source before its last change. It decides without `agreed`. */
  readonly former: string | undefined;
}

/** Whether the source is known to undo no change that was made in the copy. */
export function mayOverwrite({ source, copy, agreed, former }: Evidence): boolean {
  if (copy.length === 0 || digestOfLines(copy) === digestOfLines(source)) return true;
  if (agreed !== undefined) return digestOfLines(copy) === agreed;
  if (former === undefined) return false;
  // A replacement adds a key, lets it sign, and removes the former one.
  const stepsIn = (keys: readonly string[]): number =>
    [keys.some((key) => key !== former), keys[0] !== former, !keys.includes(former)].filter(Boolean)
      .length;
  const hasNoOwnKey = copy.every((key) => key === former || source.includes(key));
  return hasNoOwnKey && stepsIn(source) > stepsIn(copy);
}

const digestFileOf = (copy: string): string => join(KEY_COPIES_FOLDER, digestOfLines([copy]));

/** Whether this copy may hold a replacement that the machine's file lacks. */
export function hasOwnKeys(copy: string): boolean {
  const digestFile = digestFileOf(copy);
  return !mayOverwrite({
    source: linesOf(TOMCAT_KEY_FILE),
    copy: linesOf(copy),
    agreed: existsSync(digestFile) ? readFileSync(digestFile, "utf8") : undefined,
    former: formerKey(),
  });
}

/** The join token has the key that signed when `init` or `join` wrote it. */
function formerKey(): string | undefined {
  if (![TOKEN_FILE, TOMCAT_KEY_FILE].every(existsSync)) return undefined;
  if (statSync(TOMCAT_KEY_FILE).mtimeMs <= statSync(TOKEN_FILE).mtimeMs) return undefined;
  try {
    return decodeToken(readFileSync(TOKEN_FILE, "utf8")).tomcatKeys[0];
  } catch (error) {
    if (error instanceof SetupError) return undefined;
    throw error;
  }
}

/** Keys, and the file from which they come. */
export interface KeyFile {
  readonly file: string;
  readonly keys: readonly string[];
}

/** One copy, and what a command is to do with it. */
export class KeyCopy {
  /** What the copy will hold. */
  readonly used: KeyFile;
  readonly #file: string;
  readonly #content: Buffer;
  readonly #isKept: boolean;
  readonly #isNew: boolean;

  /** Throws if Tomcat could not start with the file that it would get. */
  constructor(file: string) {
    if (!existsSync(TOMCAT_KEY_FILE))
      throw setupError("SM_SETUP_MISSING", { file: TOMCAT_KEY_FILE });
    this.#file = file;
    this.#content = readFileSync(TOMCAT_KEY_FILE);
    this.#isKept = hasOwnKeys(file);
    this.#isNew = !existsSync(file);
    const used = this.#isKept ? file : TOMCAT_KEY_FILE;
    const keys = keysIn(used);
    if (keys.length === 0) throw setupError("SM_SETUP_TOMCAT_KEY", { file: used });
    this.used = { file: used, keys };
  }

  isUpToDate(): boolean {
    return this.#isKept || hasContent(this.#file, this.#content);
  }

  write(changes: Changes, access: Access): void {
    if (this.#isKept) return;
    changes.write(this.#file, this.#content, access);
    const digestFile = digestFileOf(this.#file);
    const digest = digestOfLines(this.used.keys);
    if (hasContent(digestFile, digest)) return;
    mkdirSync(dirname(digestFile), { recursive: true, mode: 0o700 });
    writeWhole(digestFile, digest, { uid: 0, gid: 0, mode: 0o600 });
  }

  /** Tomcat's user can write a copy, so only the administrator may pass its keys on to others. */
  warnings(): string[] {
    const adopt = (copy: string): string =>
      `run \`cp ${copy} ${TOMCAT_KEY_FILE}\`, and \`session-mesh init\` for a current join token`;
    if (this.#isKept) {
      return [
        `Warning: ${this.#file} stays as it is, because its keys may have replaced those of ${TOMCAT_KEY_FILE}. ` +
          `If they have, ${adopt(this.#file)}. Otherwise delete the copy, and run this command again.`,
      ];
    }
    return (this.#isNew ? allCopies() : [])
      .filter(hasOwnKeys)
      .map(
        (copy) =>
          `Warning: ${this.#file} has got the keys of ${TOMCAT_KEY_FILE}, but ${copy} has others. ` +
          `If those are the current ones, ${adopt(copy)}. Then run this command again.`,
      );
  }
}

const allCopies = (): string[] => [
  ...findBases().map(keyFileOfTomcat),
  ...entriesOf(USERS_FOLDER)
    .flatMap(entriesOf)
    .filter((file) => file.endsWith("/key")),
];
