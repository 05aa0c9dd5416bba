/** A folder that Tomcat deletes with each change of its WAR. Only Tomcat's user ever touches it. */
import { existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { SetupError, setupError } from "../../host/setup-error.js";
import { OwnFiles, pathIn, walk } from "./own-files.js";
import { asUser, canChange, type User } from "./rights.js";
import { type Contents, isUnpackedFrom, trackedMsOf, unpackAll } from "./war.js";

interface Setting {
  readonly user: User;
  /** The path of the WAR. */
  readonly war: string;
  readonly oldContents: readonly Contents[];
  newContents(): Contents;
  /** Makes an empty folder outside every appBase. */
  newCopy(): string;
}

/** It holds the old release, then the new one, and after a rollback the old one again. */
export class UnpackedFolder {
  readonly #path: string;
  readonly #setting: Setting;
  readonly #existed: boolean;
  readonly #oldTrackedMs: number | undefined;
  readonly #ofOld: OwnFiles;
  #ofNew: OwnFiles | undefined;
  #isOldVacated = false;
  readonly #setAside: string[] = [];

  constructor(path: string, setting: Setting) {
    this.#path = path;
    this.#setting = setting;
    this.#existed = existsSync(path);
    this.#oldTrackedMs = trackedMsOf(path);
    this.#ofOld = new OwnFiles(path, setting.oldContents, setting.newCopy);
  }

  /** Whether a rollback needs more than the old WAR. */
  hasOwnFiles(): boolean {
    return this.#ofOld.copy !== undefined;
  }

  /** Copies the own files while the old release serves. Throws if a deploy could lose any. */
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

  /** Call it when the application has stopped. Afterwards, deleting the folder loses nothing. */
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
        own.detachLinks();
      } catch (error) {
        this.#moveAside((error as Error).message);
      }
    });
  }

  /** It is too late to refuse. A rename needs no room, and Tomcat deploys no folder of this name. */
  #moveAside(reason: string): void {
    const aside = join(dirname(this.#path), "META-INF", `${basename(this.#path)}-${Date.now()}`);
    mkdirSync(dirname(aside), { recursive: true });
    renameSync(this.#path, aside);
    this.#setAside.push(
      `The newest files of ${this.#path} are only in ${aside}, because they could not be copied: ${reason}`,
    );
  }

  /** A Tomcat that starts keeps a folder which it has not unpacked itself. */
  remove(): void {
    asUser(this.#setting.user, () => rmSync(this.#path, { recursive: true, force: true }));
  }

  /** Call it when the old WAR is back, and its application has not started yet. */
  putBack(): void {
    const { user, war, oldContents } = this.#setting;
    if (!this.#existed) return;
    asUser(user, () => {
      if (oldContents.length > 0 && !isUnpackedFrom(war, this.#path)) {
        this.remove();
        unpackAll(war, this.#path);
      }
      this.#ofOld.putBack();
      this.#ofNew?.addMissing();
    });
  }

  /** Lines that name each copy. */
  notes(): string[] {
    const [old, added] = [this.#ofOld.copy, this.#ofNew?.copy];
    return [
      ...(old
        ? [`${this.#path} has files that are not the WAR's. A copy of them is in ${old}`]
        : []),
      ...(added ? [`A copy of the files that the new release has written is in ${added}`] : []),
      ...this.#setAside,
    ];
  }
}
