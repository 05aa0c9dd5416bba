/** What editors and env files add to a value: byte order marks, line ends, blanks and quotes. */
import { bare, decodeText } from "session-mesh/internal";

export { bare, decodeText };

/** Whether a number reads as thousands in much of the world, and as a fraction in JSON: `100.000`. */
export function hasAmbiguousPoint(text: string): boolean {
  return /^[1-9]\d{0,2}\.\d{3}$/.test(bare(text));
}
