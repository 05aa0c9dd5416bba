/** Makes a deploy's changes on disk, and rolls them back. */
import { existsSync, lstatSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import { accessOf } from "../../host/changes.js";
import { SetupError } from "../../host/setup-error.js";
import type { Application } from "../local/application.js";
import { changesPages, emptyFolder, hasUndeletableFile } from "./compiled-pages.js";
import type { RestorableFile } from "./restorable-file.js";
import { firstExtraFile } from "./extra-files.js";
import { asUser, type User } from "../local/rights.js";
import { UnpackedFolder } from "./unpacked-folder.js";
import { type Contents, contentsOf, readWar, type War } from "./war.js";

/** Where the files of an application are. */
export interface Layout {
  readonly user: User;
  /** Such as `shop` or `ROOT`. */
  readonly fileName: string;
  readonly war: RestorableFile;
  /** The context file. Undefined if Tomcat cannot delete it, so that it needs no backup. */
  readonly context: RestorableFile | undefined;
  readonly folders: readonly string[];
  /** The folders of its compiled JSPs. */
  readonly compiledPages: readonly string[];
  newBackupFolder(): string;
}

/** The WAR, the context file and the unpacked folders of one application. */
export class ReleaseFiles {
  readonly war: RestorableFile;
  readonly isResumed: boolean;
  readonly #layout: Layout;
  readonly #release: War;
  readonly #isSameRelease: boolean;
  readonly #folders: UnpackedFolder[];
  readonly #oldContents: Contents[];
  readonly #pageWarnings = new Set<string>();
  #isRestorePending = false;
  #hasReplaced = false;

  /** `isResumed` means that an interrupted deploy has left a backup of the last good release. */
  constructor(layout: Layout, release: War, isResumed: boolean) {
    const { user, war, folders, newBackupFolder } = layout;
    this.war = war;
    this.#layout = layout;
    this.#release = release;
    this.isResumed = isResumed;
    const old = asUser(user, () => [...(isResumed ? [war.old] : []), war.path].flatMap(ifReadable));
    this.#isSameRelease = old[0]?.bytes.equals(release.bytes) === true;
    this.#oldContents = old.map(({ contents }) => contents);
    const options = {
      user,
      war: war.path,
      resumedWar: isResumed ? war.old : undefined,
      oldContents: this.#oldContents,
      newContents: () => contentsOf(release),
      newBackupFolder,
    };
    this.#folders = folders.map((path) => new UnpackedFolder(path, options));
  }

  /** Backs up the files that did not come from the WAR. Throws if a deploy could lose any. */
  backUpExtraFiles(): void {
    for (const each of this.#folders) each.prepare();
  }

  hasExtraFiles(): boolean {
    return this.#folders.some((each) => each.hasExtraFiles());
  }

  /** Writes the new WAR under a hidden name, and backs up the old one. Tomcat notices neither. */
  stage(): void {
    const { war, context, user } = this.#layout;
    war.stage(
      this.#release.bytes,
      existsSync(war.path) ? accessOf(war.path) : { ...user, mode: 0o640 },
    );
    for (const each of this.#folders) each.recordBackups();
    if (this.isResumed) return;
    // An interrupted deploy's release is serving, so finish that deploy's cleanup first.
    if (war.hasBackup() && war.isChanged()) war.archiveBackup();
    war.backUp();
    context?.backUp();
  }

  /**
   * Takes the final backup. Call it after the application stops, before Tomcat deletes its folder.
   */
  prepareForDeletion(): void {
    this.#isRestorePending = true;
    for (const each of this.#folders) each.prepareForDeletion();
  }

  /** Backs up and deletes the unpacked folders. Call it while Tomcat is stopped. */
  removeFolders(): void {
    this.prepareForDeletion();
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
        hasUndeletableFile(user, each) &&
        this.#oldContents.some((old) => changesPages(old, contentsOf(this.#release))),
    );
  }

  /** Moves the staged WAR into place. Returns a message for the operator. */
  replace(): string {
    const { path } = this.war;
    const target =
      lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() && readlinkSync(path);
    this.war.replace();
    this.#hasReplaced = true;
    return target
      ? `Replaced the link ${path} with a file. Its target ${target} is unchanged.`
      : `Replaced ${path}`;
  }

  /** Whether the new WAR has been in place, even if it is no longer. */
  hasReplaced(): boolean {
    return this.#hasReplaced;
  }

  /** Whether a rollback in a running Tomcat could delete the context file with the release. */
  risksContext(): boolean {
    const { war, context } = this.#layout;
    return context?.hasBackup() === true && (!war.hasBackup() || context.isChanged());
  }

  /** Restores the old WAR and context file. Returns a message for the operator. */
  restore(): string {
    const { war, context } = this.#layout;
    const done = war.hasBackup() ? `Put the old ${war.path} back` : `Removed ${war.path}`;
    war.restore();
    context?.restore();
    return done;
  }

  /** Restores the unpacked folders. Call it after `restore`, before the application starts. */
  restoreContents(): void {
    this.removeCompiledPages();
    for (const each of this.#folders) each.restoreContents();
    this.#isRestorePending = false;
  }

  lacksExtraFiles(): boolean {
    return this.#isRestorePending && this.hasExtraFiles();
  }

  /** Ends a deploy that has succeeded. Returns what the administrator should know. */
  commit(): string[] {
    const { war, context, fileName } = this.#layout;
    context?.discardBackup();
    for (const each of this.#folders) each.clearBackupList();
    const lines = this.hasExtraFiles()
      ? ["The new release does not have the files of that copy."]
      : [];
    if (!war.hasBackup()) return lines;
    // A versioned name such as shop-1.2.war implies fixed content, so keep the original.
    if (basename(war.path) !== `${fileName}.war` && !this.#isSameRelease) {
      lines.push(
        `${war.path} now has other content. Its first content is in ${war.keepOriginal()}`,
      );
    }
    if (this.#isSameRelease && existsSync(war.previous)) war.discardBackup();
    else war.archiveBackup();
    return lines;
  }

  /** Messages that list each backup, and any compiled JSPs that could not be deleted. */
  notes(): string[] {
    return [...this.#folders.flatMap((each) => each.notes()), ...this.#pageWarnings];
  }
}

/**
 * Finds a file, such as an upload, that would be lost when Tomcat undeploys the older parallel
 * version. That happens long after this command ends, so a backup could miss later uploads.
 */
export function fileAtRiskInOldVersion(
  { current, war, deletesOldVersions }: Pick<Application, "current" | "war" | "deletesOldVersions">,
  user: User,
): string | undefined {
  if (!deletesOldVersions || current === undefined || current === war) return undefined;
  const folder = current.replace(/\.war$/, "");
  return asUser(user, () =>
    firstExtraFile(
      folder,
      ifReadable(`${folder}.war`).map(({ contents }) => contents),
    ),
  );
}

/** Reads a WAR, or returns nothing if it is unreadable. All unpacked files then count as extra. */
function ifReadable(file: string): { bytes: Buffer; contents: Contents }[] {
  try {
    const war = readWar(file);
    return [{ bytes: war.bytes, contents: contentsOf(war) }];
  } catch (error) {
    if (error instanceof SetupError) return [];
    throw error;
  }
}
