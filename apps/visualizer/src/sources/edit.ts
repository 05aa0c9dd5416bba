/** Turns a visitor's change into operations, or into the reason why no session can hold it. */
import { diff, type Operation, UnsupportedValueError } from "@session-mesh/core";

export function operationsOf(
  { base, value }: { readonly base: Parameters<typeof diff>[0]; readonly value: unknown },
  bytesMax: number,
): Operation[] | { readonly refusal: string } {
  try {
    return diff(base, value, { bytesMax });
  } catch (error) {
    if (!(error instanceof UnsupportedValueError)) throw error;
    return {
      refusal:
        error.sizeBytes === undefined
          ? `The change was refused: ${error.message}`
          : tooLargeText(bytesMax),
    };
  }
}

export function tooLargeText(bytesMax: number): string {
  return `The change was refused: a session holds at most ${bytesMax.toLocaleString("en")} bytes here. Shorten the value, or delete another field.`;
}
