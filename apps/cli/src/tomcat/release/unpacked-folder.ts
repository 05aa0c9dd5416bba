/** Backs up and restores the folder that Tomcat deletes when its WAR changes, as Tomcat's user. */
import { existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { SetupError, setupError } from "../../host/setup-error.js";
import { readBackupList, writeBackupList } from "./backup-list.js";
import { ExtraFiles, pathIn, restoreBackup, walk } from "./extra-files.js";
import { asUser, canChange, type User } from "../local/rights.js";
import { type Contents, isUnpackedFrom, trackedMsOf, unpackAll } from "./war.js";

interface FolderOptions {
  readonly user: User;
  /** The path of the WAR. */
  readonly war: string;
  /** The last good WAR, if an unfinished deploy has kept it. */
  readonly resumedWar: string | undefined;
  readonly oldContents: readonly Contents[];
  newContents(): Contents;
  /** Makes an empty folder outside every appBase. */
  newBackupFolder(): string;
}

/** An unpacked WAR: first the old release, then the new, and after a rollback the old again. */
export class UnpackedFolder {
  readonly #path: string;
  readonly #options: FolderOptions;
  readonly #existed: boolean;
  readonly #oldTrackedMs: number | undefined;
  readonly #oldFiles: ExtraFiles;
  /** The backups left by unfinished deploys, and those of them that a rollback must restore. */
  readonly #earlierBackups: readonly string[];
  readonly #backupsToRestore: readonly string[];
  /** Whether the folder survived those deploys, and so is newer than their backups. */
  readonly #isIntact: boolean;
  #newFiles: ExtraFiles | undefined;
  #hasFinalBackup = false;
  readonly #setAside: string[] = [];

  constructor(path: string, options: FolderOptions) {
    this.#path = path;
    this.#options = options;
    this.#existed = existsSync(path);
    this.#oldTrackedMs = trackedMsOf(path);
    this.#oldFiles = new ExtraFiles(path, options.oldContents, options.newBackupFolder);
    const { user, resumedWar } = options;
    this.#earlierBackups = asUser(user, () => readBackupList(path));
    this.#backupsToRestore = resumedWar === undefined ? [] : this.#earlierBackups;
    this.#isIntact = resumedWar !== undefined && isUnpackedFrom(resumedWar, path);
  }

  /** Whether a rollback needs more than the old WAR. */
  hasExtraFiles(): boolean {
    return this.#oldFiles.backup !== undefined || this.#backupsToRestore.length > 0;
  }

  /**
   * Records the backups' paths, in case this deploy is interrupted. Call it before the WAR changes.
   */
  recordBackups(): void {
    const own = this.#oldFiles.backup ?? [];
    const backups = this.#isIntact ? [own, this.#backupsToRestore] : [this.#backupsToRestore, own];
    asUser(this.#options.user, () => writeBackupList(this.#path, backups.flat()));
  }

  clearBackupList(): void {
    asUser(this.#options.user, () => writeBackupList(this.#path, []));
  }

  /** Backs up the extra files while the old release serves. Throws if a deploy could lose any. */
  prepare(): void {
    if (!this.#existed) return;
    try {
      asUser(this.#options.user, () => {
        this.#requireRemovable();
        this.#oldFiles.save();
      });
    } catch (error) {
      if (error instanceof SetupError) throw error;
      throw this.#refusal((error as Error).message);
    }
  }

  #refusal(reason: string): Error {
    return setupError("SM_RELEASE_FOLDER", { folder: this.#path, reason });
  }

  #requireRemovable(): void {
    const { user } = this.#options;
    const appBase = `${dirname(this.#path)}/`;
    if (!canChange(user, appBase)) throw this.#refusal(`it may not change ${appBase}`);
    const { dev } = lstatSync(appBase);
    for (const [name, stats] of [["", lstatSync(this.#path)] as const, ...walk(this.#path)]) {
      if (!stats.isDirectory()) continue;
      const path = pathIn(this.#path, name);
      if (stats.dev !== dev)
        throw this.#refusal(`Tomcat would empty the disk that is mounted at ${path}`);
      if (!canChange(user, path) && readdirSync(path).length > 0)
        throw this.#refusal(`it may not change ${path}`);
    }
  }

  /** Takes the final backup after the application stops. The folder is then safe to delete. */
  prepareForDeletion(): void {
    const { user, oldContents, newContents, newBackupFolder } = this.#options;
    const holdsOld = !this.#hasFinalBackup && trackedMsOf(this.#path) === this.#oldTrackedMs;
    this.#hasFinalBackup = true;
    if (!existsSync(this.#path)) return;
    asUser(user, () => {
      try {
        const own = holdsOld
          ? this.#oldFiles
          : (this.#newFiles ??= new ExtraFiles(
              this.#path,
              [newContents(), ...oldContents],
              newBackupFolder,
            ));
        own.save();
        this.recordBackups();
        own.detach();
      } catch (error) {
        this.#moveAside((error as Error).message);
      }
    });
  }

  /**
   * Moves the folder away if its final backup fails, since it is too late to cancel. A rename needs
   * no disk space, and Tomcat never deploys a folder named META-INF.
   */
  #moveAside(reason: string): void {
    const aside = join(dirname(this.#path), "META-INF", `${basename(this.#path)}-${Date.now()}`);
    mkdirSync(dirname(aside), { recursive: true });
    renameSync(this.#path, aside);
    this.#setAside.push(
      `The newest files of ${this.#path} are only in ${aside}, because they could not be copied: ${reason}`,
    );
  }

  /** Deletes the folder. At startup, Tomcat would keep one that it has not unpacked itself. */
  remove(): void {
    asUser(this.#options.user, () => rmSync(this.#path, { recursive: true, force: true }));
  }

  /** Restores the folder. Call it after the old WAR is restored, before its application starts. */
  restoreContents(): void {
    const { user, war, oldContents } = this.#options;
    if (!this.#existed && !this.hasExtraFiles()) return;
    asUser(user, () => {
      if (oldContents.length > 0 && !isUnpackedFrom(war, this.#path)) {
        this.remove();
        unpackAll(war, this.#path);
      }
      // The files of the last good release come last, and so win over those of a failed one.
      if (!this.#isIntact) this.#oldFiles.restoreContents();
      for (const backup of this.#backupsToRestore.toReversed()) restoreBackup(backup, this.#path);
      if (this.#isIntact) this.#oldFiles.restoreContents();
      this.#newFiles?.addMissing();
    });
    this.clearBackupList();
  }

  /** Messages that tell the operator where each backup is. */
  notes(): string[] {
    const [old, added] = [this.#oldFiles.backup, this.#newFiles?.backup];
    return [
      ...this.#earlierBackups.map(
        (backup) => `An unfinished deploy has copied files of ${this.#path} to ${backup}`,
      ),
      ...(old
        ? [`${this.#path} has files that are not the WAR's. A copy of them is in ${old}`]
        : []),
      ...(added ? [`A copy of the files that the new release has written is in ${added}`] : []),
      ...this.#setAside,
    ];
  }
}
