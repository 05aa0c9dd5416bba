/** A WAR file. It is read once, so the bytes that are deployed are those that were checked. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type UnzipFileInfo, unzipSync } from "fflate";
import { setupError } from "../../host/setup-error.js";

/** The record that ends a zip file. Its last field is the length of a comment that follows. */
const END_SIGNATURE = "PK\x05\x06";
const END_BYTES = 22;

const CODE = /^(WEB-INF\/(classes|lib)\/.*[^/]|META-INF\/context\.xml)$/;

/** A WAR that is complete. */
export interface War {
  readonly file: string;
  readonly bytes: Buffer;
  readonly unpackedBytes: number;
}

export function readWar(file: string): War {
  return reading(file, () => {
    const bytes = readFileSync(file);
    // In a truncated WAR, the search would find the end of a jar within it.
    const end = bytes.lastIndexOf(END_SIGNATURE, -END_BYTES, "latin1") + END_BYTES;
    if (end < END_BYTES || end + bytes.readUInt16LE(end - 2) !== bytes.length) {
      throw new Error("truncated");
    }
    let unpackedBytes = 0;
    const filter = ({ originalSize }: UnzipFileInfo): boolean => {
      unpackedBytes += originalSize;
      return false;
    };
    unzipSync(bytes, { filter });
    if (unpackedBytes === 0) throw new Error("empty");
    return { file, bytes, unpackedBytes };
  });
}

/** Writes its classes, libraries and context file into a new directory, and returns that. */
export function unpackCode({ file, bytes }: War, directory: string): string {
  const filter = ({ name }: UnzipFileInfo): boolean => CODE.test(name) && !name.includes("/../");
  const entries = reading(file, () => unzipSync(bytes, { filter }));
  // Tomcat's user reads them, whatever the umask of the administrator is.
  const umask = process.umask(0o022);
  try {
    mkdirSync(directory);
    for (const [name, content] of Object.entries(entries)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
  } finally {
    process.umask(umask);
  }
  return directory;
}

function reading<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw setupError("SM_RELEASE_WAR", { file, reason: typeof code === "string" ? code : message });
  }
}
