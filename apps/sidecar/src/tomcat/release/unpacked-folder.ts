/** Backs up and restores the folder that Tomcat deletes when its WAR changes, as Tomcat's user. */
import { existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { SetupError, setupError } from "../../host/setup-error.js";
import { readCopyList, writeCopyList } from "./copy-list.js";
import { OwnFiles, pathIn, putCopyBack, walk } from "./own-files.js";
import { asUser, canChange, type User } from "../local/rights.js";
import { type Contents, isUnpackedFrom, trackedMsOf, unpackAll } from "./war.js";

interface Setting {
  readonly user: User;
  /** The path of the WAR. */
  readonly war: string;
  /** The last good WAR, if an unfinished deploy has kept it. */
  readonly resumedWar: string | undefined;
  readonly oldContents: readonly Contents[];
  newContents(): Contents;
  /** Makes an empty folder outside every appBase. */
  newCopy(): string;
}

/** An unpacked WAR: first the old release, then the new, and after a rollback the old again. */
export class UnpackedFolder {
  readonly #path: string;
  readonly #setting: Setting;
  readonly #existed: boolean;
  readonly #oldTrackedMs: number | undefined;
  readonly #ofOld: OwnFiles;
  /** The backups left by unfinished deploys, and those of them that a rollback must restore. */
  readonly #earlier: readonly string[];
  readonly #owed: readonly string[];
  /** Whether the folder survived those deploys, and so is newer than their backups. */
  readonly #isIntact: boolean;
  #ofNew: OwnFiles | undefined;
  #isOldVacated = false;
  readonly #setAside: string[] = [];

  constructor(path: string, setting: Setting) {
    this.#path = path;
    this.#setting = setting;
    this.#existed = existsSync(path);
    this.#oldTrackedMs = trackedMsOf(path);
    this.#ofOld = new OwnFiles(path, setting.oldContents, setting.newCopy);
    const { user, resumedWar } = setting;
    this.#earlier = asUser(user, () => readCopyList(path));
    this.#owed = resumedWar === undefined ? [] : this.#earlier;
    this.#isIntact = resumedWar !== undefined && isUnpackedFrom(resumedWar, path);
  }

  /** Whether a rollback needs more than the old WAR. */
  hasOwnFiles(): boolean {
    return this.#ofOld.copy !== undefined || this.#owed.length > 0;
  }

  /**
   * Records the backups' paths, in case this deploy is interrupted. Call it before the WAR changes.
   */
  listCopies(): void {
    const own = this.#ofOld.copy ?? [];
    const copies = this.#isIntact ? [own, this.#owed] : [this.#owed, own];
    asUser(this.#setting.user, () => writeCopyList(this.#path, copies.flat()));
  }

  unlistCopies(): void {
    asUser(this.#setting.user, () => writeCopyList(this.#path, []));
  }

  /** Backs up the extra files while the old release serves. Throws if a deploy could lose any. */
  prepare(): void {
    if (!this.#existed) return;
    try {
      asUser(this.#setting.user, () => {
        this.#requireRemovable();
        this.#ofOld.save();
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
    const { user } = this.#setting;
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
  vacate(): void {
    const { user, oldContents, newContents, newCopy } = this.#setting;
    const holdsOld = !this.#isOldVacated && trackedMsOf(this.#path) === this.#oldTrackedMs;
    this.#isOldVacated = true;
    if (!existsSync(this.#path)) return;
    asUser(user, () => {
      try {
        const own = holdsOld
          ? this.#ofOld
          : (this.#ofNew ??= new OwnFiles(this.#path, [newContents(), ...oldContents], newCopy));
        own.save();
        this.listCopies();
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
    asUser(this.#setting.user, () => rmSync(this.#path, { recursive: true, force: true }));
  }

  /** Restores the folder. Call it after the old WAR is restored, before its application starts. */
  putBack(): void {
    const { user, war, oldContents } = this.#setting;
    if (!this.#existed && !this.hasOwnFiles()) return;
    asUser(user, () => {
      if (oldContents.length > 0 && !isUnpackedFrom(war, this.#path)) {
        this.remove();
        unpackAll(war, this.#path);
      }
      // The files of the last good release come last, and so win over those of a failed one.
      if (!this.#isIntact) this.#ofOld.putBack();
      for (const copy of this.#owed.toReversed()) putCopyBack(copy, this.#path);
      if (this.#isIntact) this.#ofOld.putBack();
      this.#ofNew?.addMissing();
    });
    this.unlistCopies();
  }

  /** Messages that tell the operator where each backup is. */
  notes(): string[] {
    const [old, added] = [this.#ofOld.copy, this.#ofNew?.copy];
    return [
      ...this.#earlier.map(
        (copy) => `An unfinished deploy has copied files of ${this.#path} to ${copy}`,
      ),
      ...(old
        ? [`${this.#path} has files that are not the WAR's. A copy of them is in ${old}`]
        : []),
      ...(added ? [`A copy of the files that the new release has written is in ${added}`] : []),
      ...this.#setAside,
    ];
  }
}
