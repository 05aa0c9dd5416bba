/** Reads the files for TLS between nodes. */
import { readFileSync } from "node:fs";
import type { DialTls, ListenTls } from "session-mesh";
import type { TlsFiles } from "../config/config.js";
import { configError } from "../config/config-error.js";
import { decodeText } from "../config/written-text.js";

/** Reads the files. Throws a ConfigError that names the key of one that cannot be read. */
export function readTls(files: TlsFiles): { listen: ListenTls; dial: DialTls } {
  const context = {
    key: read("keyFile", files.keyFile),
    cert: read("certFile", files.certFile),
    ...(files.caFile === undefined ? {} : { ca: read("caFile", files.caFile) }),
  };
  const { servername, requestCert } = files;
  return {
    listen: { ...context, requestCert },
    dial: { ...context, ...(servername === undefined ? {} : { servername }) },
  };
}

function read(key: keyof TlsFiles, file: string): string {
  try {
    return decodeText(readFileSync(file));
  } catch (error) {
    throw configError("SM_CONFIG_TLS_FILE", { key, reason: (error as Error).message });
  }
}
