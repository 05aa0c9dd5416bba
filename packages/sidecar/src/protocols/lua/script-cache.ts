/** The scripts that clients have sent, by their SHA-1. */
import { createHash } from "node:crypto";
import { cacheSize } from "../../runtime/cache-sizes.js";
import { error, type Reply } from "../reply.js";

/** Beyond this the least recently used script goes. Clients send it again after `-NOSCRIPT`. */
const BYTES_MAX = cacheSize(32 * 1024 * 1024);

/** The memory of a script beside its text. */
const SCRIPT_BYTES = 256;

const FLAGS = ["no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"];

const NO_SCRIPT = error("NOSCRIPT No matching script. Please use EVAL.");

export interface Script {
  readonly sha: string;
  /** One character for each byte. */
  readonly text: string;
  /** The text with its shebang line left empty. */
  readonly body: string;
  /** Its shebang has the flag `no-writes`. */
  readonly isReadOnly: boolean;
}

/** Reads the text of a script, or returns the error for its shebang. */
export function parseScript(bytes: Buffer): Script | Reply {
  const sha = createHash("sha1").update(bytes).digest("hex");
  const text = bytes.toString("latin1");
  if (!text.startsWith("#!")) return { sha, text, body: text, isReadOnly: false };
  const end = text.indexOf("\n");
  if (end < 0) return error("ERR Invalid script shebang");
  const [engine, ...options] = text.slice(0, end).trim().split(/\s+/);
  if (engine !== "#!lua") return error(`ERR Unexpected engine in script shebang: ${engine}`);
  const unknown = options.find((option) => !option.startsWith("flags="));
  if (unknown) return error(`ERR Unknown lua shebang option: ${unknown}`);
  const flags = options.flatMap((option) => option.slice("flags=".length).split(","));
  const unexpected = flags.find((flag) => flag !== "" && !FLAGS.includes(flag));
  if (unexpected) return error(`ERR Unexpected flag in script shebang: ${unexpected}`);
  return { sha, text, body: text.slice(end), isReadOnly: flags.includes("no-writes") };
}

/** Whether a script did not compile, so that it must not be kept. */
export function isSyntaxError(reply: Reply): boolean {
  return reply.kind === "error" && reply.text.startsWith("ERR Error compiling script");
}

export class ScriptCache {
  /** The least recently used comes first. */
  readonly #scripts = new Map<string, Script>();
  #bytes = 0;

  get size(): number {
    return this.#scripts.size;
  }

  /** The script with this SHA-1, or the error that makes a client send it. */
  find(sha: Buffer | string): Script | Reply {
    return this.#scripts.get(sha.toString("latin1").toLowerCase()) ?? NO_SCRIPT;
  }

  /** Adds a script, or marks it as used. */
  keep(script: Script): void {
    if (!this.#scripts.delete(script.sha)) this.#bytes += script.text.length + SCRIPT_BYTES;
    for (const [sha, { text }] of this.#scripts) {
      if (this.#bytes <= BYTES_MAX) break;
      this.#scripts.delete(sha);
      this.#bytes -= text.length + SCRIPT_BYTES;
    }
    this.#scripts.set(script.sha, script);
  }

  clear(): void {
    this.#scripts.clear();
    this.#bytes = 0;
  }
}
