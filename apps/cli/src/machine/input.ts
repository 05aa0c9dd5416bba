/** What `init` and `join` read from the administrator. Only a terminal is asked questions. */
import { readSync } from "node:fs";
import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { decodeText } from "session-mesh/internal";
import { setupError } from "../host/setup-error.js";
import { decodeToken, hasToken, PREFIX, type Token, TOKEN_BYTES_MAX } from "./token.js";

export const canAsk = (): boolean => process.stdin.isTTY && process.stderr.isTTY;

/** Returns the answer, or nothing if the input ends first. */
export async function ask(question: string): Promise<string> {
  const lines = createInterface({ input: process.stdin, output: process.stderr, prompt: question });
  lines.prompt();
  const { value = "" } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return (value as string).trim();
}

/** False without a terminal. */
export const confirms = async (question: string): Promise<boolean> =>
  canAsk() && /^y(es)?$/i.test(await ask(`${question} [yes/no] `));

export async function readToken(): Promise<Token> {
  return decodeToken(process.stdin.isTTY ? await readPasted() : await readPiped());
}

/** Whether standard input is a token's file. A pipe may never end, or belong to a script. */
export function isTokenRedirected(): boolean {
  const start = Buffer.alloc(PREFIX.length);
  try {
    readSync(0, start, { position: 0 });
  } catch {
    // Only a file can be read at a position.
  }
  return String(start) === PREFIX;
}

async function readPiped(): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of process.stdin) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > TOKEN_BYTES_MAX) break;
  }
  try {
    return decodeText(bytes);
  } catch (error) {
    throw setupError("SM_SETUP_TOKEN", { problem: `other text (${(error as Error).message})` });
  }
}

/** Reads to the end of the token, or to an empty line. Nothing is echoed. */
async function readPasted(): Promise<string> {
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output, terminal: true });
  process.stderr.write("Paste the token and press Enter (it is not shown): ");
  let text = "";
  for await (const line of lines) {
    text += line;
    if (line === "" || hasToken(text) || text.length > TOKEN_BYTES_MAX) break;
  }
  lines.close();
  process.stderr.write("\n");
  return text;
}
