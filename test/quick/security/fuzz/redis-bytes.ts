/**
 * What Redis clients send: commands as arrays of bulk strings and as typed lines, and the bytes of both.
 */
import type { Prng } from "@session-mesh/core";
import { noise } from "../../../kit/fuzz/hostile-frames.js";

const WORDS = ["GET", "SET", "key", "", "\r\n", "0", "-1", "$3\r\n", "*2\r\n", '"', "\\x4", "'"];

/** The arguments of a command; the first is not empty. */
export function someCommand(random: Prng): Buffer[] {
  const count = random.range(0, 12);
  const argument = (): Buffer =>
    random.chance(0.8) ? Buffer.from(random.pick(WORDS)) : noise(random, 300);
  return [Buffer.from("DEL"), ...Array.from({ length: count }, argument)];
}

/** A command as a client sends it. */
export function encodeCommand(random: Prng, args: readonly Buffer[]): Buffer {
  if (random.chance(0.3)) return Buffer.from(`${args.map(quoted).join(" ")}\r\n`, "latin1");
  const bulks = args.flatMap((argument) => [
    Buffer.from(`$${argument.length}\r\n`),
    argument,
    Buffer.from("\r\n"),
  ]);
  return Buffer.concat([Buffer.from(`*${args.length}\r\n`), ...bulks]);
}

/** Bytes in pieces, as a network delivers them. */
export function inPieces(random: Prng, bytes: Buffer): Buffer[] {
  const pieces: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + random.range(1, random.pick([2, 20, 2_000]));
    pieces.push(bytes.subarray(at, end));
    at = end;
  }
  return pieces;
}

function quoted(argument: Buffer): string {
  const escaped = [...argument].map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`);
  return `"${escaped.join("")}"`;
}
