/** All that a deploy changes on the disk, and the way back. */
import { existsSync, lstatSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import { accessOf } from "../../host/changes.js";
import { SetupError } from "../../host/setup-error.js";
import type { Application } from "../local/application.js";
import { changesPages, emptyFolder, hasStuckFile } from "./compiled-pages.js";
import type { KeptFile } from "./kept-file.js";
import { firstOwnFile } from "./own-files.js";
import { asUser, type User } from "../local/rights.js";
import { UnpackedFolder } from "./unpacked-folder.js";
import { type Contents, contentsOf, readWar, type War } from "./war.js";

/** Where the files of an application are. */
export interface Layout {
  readonly user: User;
  /** Such as `shop` or `ROOT`. */
  readonly fileName: string;
  readonly war: KeptFile;
  /** Undefined if Tomcat could not delete it. */
  readonly context: KeptFile | undefined;
  readonly folders: readonly string[];
  /** The folders of its compiled JSPs. */
  readonly compiledPages: readonly string[];
  newCopy(): string;
}

/** The WAR, the context file and the unpacked folders of one application. */
export class ReleaseFiles {
  readonly war: KeptFile;
  readonly isResumed: boolean;
  readonly #layout: Layout;
  readonly #release: War;
  readonly #isSameRelease: boolean;
  readonly #folders: UnpackedFolder[];
  readonly #oldContents: Contents[];
  readonly #pageWarnings = new Set<string>();
  #isPutBackDue = false;

  /** `isResumed`: a run that was killed has kept the last good release. */
  constructor(layout: Layout, release: War, isResumed: boolean) {
    const { user, war, folders, newCopy } = layout;
    this.war = war;
    this.#layout = layout;
    this.#release = release;
    this.isResumed = isResumed;
    const old = asUser(user, () => [...(isResumed ? [war.old] : []), war.path].flatMap(ifReadable));
    this.#isSameRelease = old[0]?.bytes.equals(release.bytes) === true;
    this.#oldContents = old.map(({ contents }) => contents);
    const setting = {
      user,
      war: war.path,
      resumedWar: isResumed ? war.old : undefined,
      oldContents: this.#oldContents,
      newContents: () => contentsOf(release),
      newCopy,
    };
    this.#folders = folders.map((path) => new UnpackedFolder(path, setting));
  }

  /** Throws if a deploy could lose files. */
  copyOwnFiles(): void {
    for (const each of this.#folders) each.prepare();
  }

  hasOwnFiles(): boolean {
    return this.#folders.some((each) => each.hasOwnFiles());
  }

  /** Writes all that needs room. Tomcat sees none of it. */
  stage(): void {
    const { war, context, user } = this.#layout;
    war.stage(
      this.#release.bytes,
      existsSync(war.path) ? accessOf(war.path) : { ...user, mode: 0o640 },
    );
    for (const each of this.#folders) each.listCopies();
    if (this.isResumed) return;
    // A killed run's release serves, so this is what that run would have done.
    if (war.isKept() && war.isChanged()) war.retire();
    war.keep();
    context?.keep();
  }

  /** Call it when the application has stopped, before Tomcat deletes its folder. */
  vacate(): void {
    this.#isPutBackDue = true;
    for (const each of this.#folders) each.vacate();
  }

  /** Call it while Tomcat is stopped. */
  removeFolders(): void {
    this.vacate();
    for (const each of this.#folders) each.remove();
    this.removeCompiledPages();
  }

  /**
   * Jasper compiles a page again only if its date differs, which it does not in a reproducible
   * build. Tomcat keeps these files over a restart, and over a new WAR that has a context file.
   */
  removeCompiledPages(): void {
    const { user, compiledPages } = this.#layout;
    for (const each of compiledPages) {
      try {
        asUser(user, () => emptyFolder(each));
      } catch (error) {
        this.#pageWarnings.add(
          `Warning: Tomcat's user cannot delete ${each} (${(error as NodeJS.ErrnoException).code}), so pages may run old code. Give that folder to this user, and deploy again.`,
        );
      }
    }
  }

  /** A folder of compiled pages that cannot be deleted, if the release changes any page. */
  stalePages(): string | undefined {
    const { user, compiledPages } = this.#layout;
    return compiledPages.find(
      (each) =>
        hasStuckFile(user, each) &&
        this.#oldContents.some((old) => changesPages(old, contentsOf(this.#release))),
    );
  }

  /** Returns what it has done. */
  replace(): string {
    const { path } = this.war;
    const target =
      lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() && readlinkSync(path);
    this.war.replace();
    return target
      ? `Replaced the link ${path} with a file. Its target ${target} is unchanged.`
      : `Replaced ${path}`;
  }

  /** A running Tomcat may delete the context file together with the release. */
  risksContext(): boolean {
    const { war, context } = this.#layout;
    return context?.isKept() === true && (!war.isKept() || context.isChanged());
  }

  /** Returns what it has done. */
  restore(): string {
    const { war, context } = this.#layout;
    const done = war.isKept() ? `Put the old ${war.path} back` : `Removed ${war.path}`;
    war.restore();
    context?.restore();
    return done;
  }

  /** Call it after `restore`, before the application starts. */
  putBack(): void {
    this.removeCompiledPages();
    for (const each of this.#folders) each.putBack();
    this.#isPutBackDue = false;
  }

  lacksOwnFiles(): boolean {
    return this.#isPutBackDue && this.hasOwnFiles();
  }

  /** Ends a deploy that has succeeded. Returns what the administrator should know. */
  commit(): string[] {
    const { war, context, fileName } = this.#layout;
    context?.forget();
    for (const each of this.#folders) each.unlistCopies();
    const lines = this.hasOwnFiles()
      ? ["The new release does not have the files of that copy."]
      : [];
    if (!war.isKept()) return lines;
    // A name such as shop-1.2.war stands for one content.
    if (basename(war.path) !== `${fileName}.war` && !this.#isSameRelease) {
      lines.push(
        `${war.path} now has other content. Its first content is in ${war.keepOriginal()}`,
      );
    }
    if (this.#isSameRelease && existsSync(war.previous)) war.forget();
    else war.retire();
    return lines;
  }

  /** Lines that name each copy, and the compiled pages that are left. */
  notes(): string[] {
    return [...this.#folders.flatMap((each) => each.notes()), ...this.#pageWarnings];
  }
}

/**
 * A file that only the older parallel version has. Tomcat deletes that version long after the
 * command has ended, so no copy could hold its last upload.
 */
export function fileOfDoomedVersion(
  { current, war, deletesOldVersions }: Pick<Application, "current" | "war" | "deletesOldVersions">,
  user: User,
): string | undefined {
  if (!deletesOldVersions || current === undefined || current === war) return undefined;
  const folder = current.replace(/\.war$/, "");
  return asUser(user, () =>
    firstOwnFile(
      folder,
      ifReadable(`${folder}.war`).map(({ contents }) => contents),
    ),
  );
}

/** Without the old WAR, every file of its folder counts as the application's own. */
function ifReadable(file: string): { bytes: Buffer; contents: Contents }[] {
  try {
    const war = readWar(file);
    return [{ bytes: war.bytes, contents: contentsOf(war) }];
  } catch (error) {
    if (error instanceof SetupError) return [];
    throw error;
  }
}
