/** Assertions, and the form of every message for people: problem, remedy and id. */

/**
 * What a broken invariant throws.
 *
 * A bug of ours, never bad input: the shell stops the replica and reports it, and the simulator
 * counts it as a failing seed. Nothing in core catches it.
 */
export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

/** Stays on in production. `detail` is separate, so that no text is built while the condition holds. */
export function assert(
  condition: boolean,
  message: string,
  detail?: string | number,
): asserts condition {
  if (condition) return;
  throw new InvariantError(detail === undefined ? message : `${message}: ${detail}`);
}

/** A problem and its remedy, one sentence each. `{name}` stands for a value. */
export interface MessageText {
  readonly problem: string;
  /** Empty where the problem says it already. */
  readonly remedy: string;
}

/** The names in braces; braces with a space in them are text. */
type NamesIn<Text extends string> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `${string} ${string}` ? never : Name) | NamesIn<Rest>
  : never;

/** The values that a text needs. */
export type MessageValues<Text extends MessageText> = Readonly<
  Record<NamesIn<Text["problem"]> | NamesIn<Text["remedy"]>, string | number>
>;

/** `Problem. Remedy. (ID)`, with the values put in. */
export function messageOf(
  id: string,
  { problem, remedy }: MessageText,
  values: Readonly<Record<string, string | number>>,
): string {
  const text = remedy === "" ? problem : `${problem} ${remedy}`;
  return `${text.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name]))} (${id})`;
}
