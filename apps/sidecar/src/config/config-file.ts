/**
 * The configuration file as people write it: JSON with comments, trailing commas and a byte order mark.
 *
 * It may hold secrets, so a problem is said by its place and never by what stands there.
 * jsonc-parser, because it is what editors read such files with, and it names the place of every error.
 */
import { readFileSync } from "node:fs";
import { getNodeValue, type ParseError, parseTree, printParseErrorCode } from "jsonc-parser";
import { configError } from "./config-error.js";

/** An object of the file. */
export type Tree = { [name: string]: unknown };

const UTF_16_MARK = Buffer.of(0xff, 0xfe);

/** What is wrong and what to do, by the parser's names for it. */
const PROBLEMS: Readonly<Record<string, readonly [problem: string, remedy: string]>> = {
  InvalidSymbol: ["this is not JSON", "Put text in double quotes"],
  InvalidNumberFormat: ["this is not a JSON number", "Put text in double quotes"],
  PropertyNameExpected: ["a key is missing", "Put its name in double quotes"],
  ValueExpected: ["a value is missing", "Add one, or remove its key"],
  ColonExpected: ["a colon is missing between a key and its value", "Add `:`"],
  CommaExpected: ["a comma is missing between two entries", "Add `,`"],
  CloseBraceExpected: ["an object is not closed", "Add `}`"],
  CloseBracketExpected: ["a list is not closed", "Add `]`"],
  EndOfFileExpected: ["there is more text after the end of the object", "Remove it"],
  UnexpectedEndOfComment: ["a comment is not closed", "Add `*/`"],
  UnexpectedEndOfString: ["a text is not closed", "Add a double quote"],
  UnexpectedEndOfNumber: ["a number is incomplete", "Add the missing digits"],
  InvalidUnicode: ["unknown escape sequence", "Write `\\u` and four hexadecimal digits"],
  InvalidEscapeCharacter: ["unknown escape sequence", "Write a backslash as `\\\\`"],
  InvalidCharacter: ["there is a control character", "Escape or remove it"],
};

/** Reads a file. Throws a ConfigError that says where it is wrong. */
export function readConfigFile(file: string): Tree {
  const text = readText(file);
  const errors: ParseError[] = [];
  let tree: unknown;
  try {
    const root = parseTree(text, errors, { allowTrailingComma: true });
    tree = root && getNodeValue(root);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw configError("SM_CONFIG_NOT_OBJECT", { file });
  }
  const [first] = errors;
  if (first && tree !== undefined) {
    const { position, ...message } = describe(text, first);
    throw configError("SM_CONFIG_NOT_JSON", { place: `${file}:${position}`, ...message });
  }
  if (typeof tree === "object" && tree !== null && !Array.isArray(tree)) return tree as Tree;
  throw configError("SM_CONFIG_NOT_OBJECT", { file });
}

function readText(file: string): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    throw configError("SM_CONFIG_UNREADABLE", { reason: (error as Error).message });
  }
  // Some editors and shells of Windows write UTF-16.
  const encoding = bytes.subarray(0, 2).equals(UTF_16_MARK) ? "utf-16le" : "utf-8";
  return new TextDecoder(encoding).decode(bytes);
}

function describe(
  text: string,
  { error, offset }: ParseError,
): { readonly position: string; readonly problem: string; readonly remedy: string } {
  const before = text.slice(0, offset).split(/\r\n|\r|\n/);
  const column = (before.at(-1)?.length ?? 0) + 1;
  const [problem, remedy] = PROBLEMS[printParseErrorCode(error)] ?? [
    "this is not JSON",
    "Correct the syntax",
  ];
  return { position: `${before.length}:${column}`, problem, remedy };
}
