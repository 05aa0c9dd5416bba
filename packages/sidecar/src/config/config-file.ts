/**
 * Reads the configuration file: JSON with comments, trailing commas and a byte order mark. The file
 * may hold secrets, so an error names a position and never quotes the text. jsonc-parser is used
 * because editors read such files with it, and it reports the position of every error.
 */
import { readFileSync } from "node:fs";
import {
  getNodeValue,
  type Node,
  type ParseError,
  parseTree,
  printParseErrorCode,
} from "jsonc-parser";
import { logLine } from "session-mesh/internal";
import { configError } from "./config-error.js";
import { decodeText, hasAmbiguousPoint } from "./written-text.js";

/** An object of the file. */
export type Tree = { [name: string]: unknown };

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
export function readConfigFile(file: string, warn: (line: string) => void): Tree {
  const text = readText(file);
  const errors: ParseError[] = [];
  try {
    const root = parseTree(text, errors, { allowTrailingComma: true });
    if (root?.type !== "object") throw configError("SM_CONFIG_NOT_OBJECT", { file });
    const [first] = errors;
    if (first) {
      const place = `${file}:${positionOf(text, first.offset)}`;
      throw configError("SM_CONFIG_NOT_JSON", { place, ...describe(text, first) });
    }
    warnOfSuspiciousValues(root, [], { file, text, warn });
    return getNodeValue(root) as Tree;
  } catch (error) {
    // Nested too deeply for the stack.
    throw error instanceof RangeError ? configError("SM_CONFIG_NOT_OBJECT", { file }) : error;
  }
}

function readText(file: string): string {
  try {
    return decodeText(readFileSync(file));
  } catch (error) {
    throw configError("SM_CONFIG_UNREADABLE", { reason: (error as Error).message });
  }
}

interface ConfigSource {
  readonly file: string;
  readonly text: string;
  warn(line: string): void;
}

/**
 * Warns of valid JSON that may not mean what was intended: a repeated key, or a number like
 * `100.000`.
 */
function warnOfSuspiciousValues(node: Node, path: readonly string[], reading: ConfigSource): void {
  const { file, text, warn } = reading;
  const placeOf = ({ offset }: Node): string => `${file}:${positionOf(text, offset)}`;
  if (
    node.type === "number" &&
    hasAmbiguousPoint(text.slice(node.offset, node.offset + node.length))
  ) {
    const values = { key: path.join("."), where: placeOf(node), value: node.value as number };
    warn(logLine("SM_SETTING_DECIMAL_POINT", values));
  }
  const earlier = new Map<string, Node>();
  for (const child of node.children ?? []) {
    const [name, value] = child.type === "property" ? (child.children ?? []) : [];
    if (!name || !value) {
      warnOfSuspiciousValues(child, path, reading);
      continue;
    }
    const key = [...path, name.value as string];
    const lost = earlier.get(name.value);
    if (lost) {
      const within = lost.type === "object" ? Object.keys(getNodeValue(lost)) : [];
      const names = within.map((each) => `\`${[...key, each].join(".")}\``).join(", ");
      const values = { key: key.join("."), where: placeOf(name), lost: names || "value" };
      warn(logLine("SM_SETTING_TWICE", values));
    }
    earlier.set(name.value, value);
    warnOfSuspiciousValues(value, key, reading);
  }
}

function positionOf(text: string, offset: number): string {
  const before = text.slice(0, offset).split(/\r\n|\r|\n/);
  return `${before.length}:${(before.at(-1)?.length ?? 0) + 1}`;
}

function describe(
  text: string,
  { error, offset }: ParseError,
): { problem: string; remedy: string } {
  if (text[offset] === "#")
    return { problem: "this is not JSON", remedy: "Begin comments with `//`" };
  const [problem, remedy] = PROBLEMS[printParseErrorCode(error)] ?? [
    "this is not JSON",
    "Correct the syntax",
  ];
  return { problem, remedy };
}
