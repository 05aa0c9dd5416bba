/**
 * Mutants: all the small mistakes that a source file could hold, one at a time, such as a statement
 * that is missing, a negated condition, or a boundary that is off by one.
 *
 * Libraries that make mutants (Stryker) drop whole blocks, never one statement, one field or one
 * operand, which are the mistakes that people make.
 */
import { parseSync } from "vite";

/** What kinds of mistakes there are. */
export type MutationKind =
  | "dropped statement"
  | "turned condition"
  | "dropped operand"
  | "shifted boundary"
  | "off by one"
  | "other sign"
  | "min for max"
  | "forgotten field"
  | "other truth";

/** A mistake: what stands there instead of the text from `start` up to `end`. */
export interface Mutation {
  readonly kind: MutationKind;
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

interface Syntax {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [part: string]: unknown;
}

/** Types that stand around an expression. */
const CASTS = ["TSAsExpression", "TSNonNullExpression", "TSSatisfiesExpression"];

const BOUNDARIES: Readonly<Record<string, string>> = { "<": "<=", "<=": "<", ">": ">=", ">=": ">" };

const OTHERS: Readonly<Record<string, string>> = {
  "===": "!==",
  "!==": "===",
  "+": "-",
  "-": "+",
  "+=": "-=",
  "-=": "+=",
  min: "max",
  max: "min",
  true: "false",
  false: "true",
};

/** All mutations of a TypeScript source, in the order of the text. */
export function mutationsOf(source: string): Mutation[] {
  const found: Mutation[] = [];
  const visit = (part: unknown): void => {
    if (Array.isArray(part)) part.forEach(visit);
    else if (isSyntax(part) && isRun(part, source)) {
      found.push(...mutationsAt(part, source));
      Object.values(part).forEach(visit);
    }
  };
  const { program, errors } = parseSync("source.ts", source);
  if (errors.length > 0) throw new Error(`no TypeScript: ${errors[0]?.message}`);
  visit(program.body);
  return found.sort((a, b) => a.start - b.start);
}

/** The source with one mistake. */
export function mutated(source: string, { start, end, text }: Mutation): string {
  return source.slice(0, start) + text + source.slice(end);
}

/** Types and assertions do not affect behaviour. */
function isRun({ type, start }: Syntax, source: string): boolean {
  if (type === "ExpressionStatement") return !/^(assert|super)\(/.test(source.slice(start));
  return !type.startsWith("TS") || CASTS.includes(type);
}

function mutationsAt(node: Syntax, source: string): Mutation[] {
  const textOf = ({ start, end }: Syntax): string => source.slice(start, end);
  const of = (kind: MutationKind, part: Syntax, text: string): Mutation => {
    return { kind, start: part.start, end: part.end, text };
  };
  switch (node.type) {
    case "ExpressionStatement":
      return [of("dropped statement", node, ";")];
    case "IfStatement":
    case "ConditionalExpression":
    case "WhileStatement": {
      const test = node["test"] as Syntax;
      const isGuard = node.type === "IfStatement" && !node["alternate"];
      return [
        // An equality is turned round where it stands.
        ...(isEquality(test) ? [] : [of("turned condition", test, `!(${textOf(test)})`)]),
        ...(isGuard ? [of("dropped statement", node, ";")] : []),
      ];
    }
    case "LogicalExpression": {
      const sides = [node["left"], node["right"]] as Syntax[];
      return node["operator"] === "??"
        ? []
        : sides.map((side) => of("dropped operand", node, textOf(side)));
    }
    case "BinaryExpression":
    case "AssignmentExpression":
      return operatorMutations(node, source);
    case "MemberExpression": {
      const property = node["property"] as Syntax;
      return /^Math\.(min|max)$/.test(textOf(node))
        ? [of("min for max", property, OTHERS[textOf(property)] as string)]
        : [];
    }
    case "ObjectExpression":
      return (node["properties"] as Syntax[]).map((field) => {
        const comma = /^\s*,/.exec(source.slice(field.end))?.[0].length ?? 0;
        return { kind: "forgotten field", start: field.start, end: field.end + comma, text: "" };
      });
    case "Literal":
      return typeof node["value"] === "boolean"
        ? [of("other truth", node, OTHERS[textOf(node)] as string)]
        : [];
    default:
      return [];
  }
}

function operatorMutations(node: Syntax, source: string): Mutation[] {
  const operator = node["operator"] as string;
  const [left, right] = [node["left"], node["right"]] as [Syntax, Syntax];
  const start = source.indexOf(operator, left.end);
  const at = { start, end: start + operator.length };
  const boundary = BOUNDARIES[operator];
  if (boundary !== undefined) return [{ kind: "shifted boundary", ...at, text: boundary }];
  const text = OTHERS[operator];
  if (text === undefined) return [];
  if (isEquality(node)) return [{ kind: "turned condition", ...at, text }];
  const isText = [left, right].some((side) => /^[`"]/.test(source.slice(side.start, side.end)));
  if (isText) return [];
  const isByOne = right["value"] === 1 && node.type === "BinaryExpression";
  return isByOne
    ? [{ kind: "off by one", start: left.end, end: node.end, text: "" }]
    : [{ kind: "other sign", ...at, text }];
}

function isEquality({ type, operator }: Syntax): boolean {
  return type === "BinaryExpression" && (operator === "===" || operator === "!==");
}

function isSyntax(part: unknown): part is Syntax {
  return typeof part === "object" && part !== null && "type" in part && "start" in part;
}
