/** Writes the file of a journal, in the thread of lmdb-programs.ts. Core knows what the bytes mean. */
import type * as Fs from "node:fs";

/** The name of the journal in a data directory. */
export const JOURNAL_NAME = "sessions.journal";

/** A journal that is opened by its first write. */
export interface JournalFile {
  /** Durably replaces what the journal has from `at` on. `isNew` discards an earlier file. */
  write(bytes: Uint8Array, at: number, isNew: boolean): void;
  /** False if its file was deleted or replaced. */
  isInPlace(): boolean;
  remove(): void;
  close(): void;
}

interface JournalDescriptor {
  readonly fd: number;
  readonly ino: number;
  readonly name: string | undefined;
  size: number;
}

/** A change here needs `npm run disk-programs`. */
export function journalFile(fs: typeof Fs, path: string, directory: string): JournalFile {
  // Writing over zeros flushes no metadata, and shows where a torn write ends.
  const GROWTH_BYTES = 256 * 1_024;
  let file: JournalDescriptor | undefined;
  /** The offset from which the file has only zeros. It is unknown after a failed write. */
  let end: number | undefined;

  const put = (fd: number, bytes: Uint8Array, at: number): void => {
    for (let done = 0; done < bytes.length;) {
      done += fs.writeSync(fd, bytes, done, bytes.length - done, at + done);
    }
    fs.fdatasyncSync(fd);
  };
  /** The path of an open file, which changes when it is deleted or replaced. Only Linux tells it. */
  const nameOf = (fd: number): string | undefined => {
    try {
      return process.platform === "linux" ? fs.readlinkSync(`/proc/self/fd/${fd}`) : undefined;
    } catch {
      return undefined;
    }
  };
  const close = (): void => {
    const fd = file?.fd;
    file = end = undefined;
    if (fd !== undefined) fs.closeSync(fd);
  };
  const open = (isNew: boolean): JournalDescriptor => {
    const { O_RDWR, O_CREAT, O_TRUNC } = fs.constants;
    const fd = fs.openSync(path, O_RDWR | O_CREAT | (isNew ? O_TRUNC : 0), 0o600);
    try {
      // Windows cannot open a directory, and flushes a new name with its file.
      const folder = process.platform === "win32" ? undefined : fs.openSync(directory, "r");
      try {
        if (folder !== undefined) fs.fsyncSync(folder);
      } finally {
        if (folder !== undefined) fs.closeSync(folder);
      }
      const { ino, size } = fs.fstatSync(fd);
      return { fd, ino, name: nameOf(fd), size };
    } catch (error) {
      fs.closeSync(fd);
      throw error;
    }
  };

  return {
    write(bytes, at, isNew) {
      if (isNew) close();
      file ??= open(isNew);
      const zerosAt = end === at ? file.size : Math.min(at, file.size);
      const steps = Math.floor((at + bytes.length) / GROWTH_BYTES) + 1;
      const size = Math.max(file.size, steps * GROWTH_BYTES);
      end = undefined;
      if (zerosAt < size) put(file.fd, new Uint8Array(size - zerosAt), zerosAt);
      file.size = size;
      put(file.fd, bytes, at);
      end = at + bytes.length;
    },
    isInPlace() {
      // A stat after every append would cost a quarter of the append (bench: save).
      if (!file || (file.name !== undefined && nameOf(file.fd) === file.name)) return true;
      return fs.statSync(path, { throwIfNoEntry: false })?.ino === file.ino;
    },
    remove() {
      close();
      fs.rmSync(path, { force: true });
    },
    close,
  };
}
