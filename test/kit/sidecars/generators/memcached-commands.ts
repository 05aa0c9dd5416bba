/** Random memcached commands on a few keys, as text with one character for each byte. */
import fc from "fast-check";

/** Takes the CAS value that its key has on the server that it is sent to. */
export interface Command {
  readonly key: string;
  encode(cas: bigint): string;
}

const of = fc.constantFrom;
const parts = fc.record({
  key: of("a", "a", "b", "lock:c", "\xe4".repeat(250)),
  value: of("", "x", "\r\nEND\r\n", "\x00\xff\x80", "0", "7", "99", "9007199254740993"),
  flags: of(0, 1, 0xffff_ffff),
  exptime: of(0, 0, 1_000, 2_592_000, 2_592_001),
  by: of(1n, 5n, 1_000n, 2n ** 53n),
  casKind: of("none", "none", "current", "wrong"),
  isQuiet: of(false, false, true),
});
type Parts = typeof parts extends fc.Arbitrary<infer Drawn> ? Drawn : never;
type Form = (drawn: Parts, cas: bigint) => string;

function commands(forms: Form[]): fc.Arbitrary<Command> {
  return fc.tuple(fc.noBias(of(...forms)), parts).map(([form, drawn]) => {
    const encode = (cas: bigint): string =>
      form(drawn, { none: 0n, current: cas, wrong: cas + 1_000n }[drawn.casKind]);
    return { key: drawn.key, encode, [fc.toStringMethod]: () => JSON.stringify(encode(1n)) };
  });
}

const end = ({ isQuiet }: Parts): string => (isQuiet ? " noreply\r\n" : "\r\n");
const head = (p: Parts): string => `${p.key} ${p.flags} ${p.exptime} ${p.value.length}`;
const metaEnd = (p: Parts, cas: bigint): string =>
  `${cas ? ` C${cas}` : ""}${p.isQuiet ? " q" : ""}\r\n`;

export const TEXT: fc.Arbitrary<Command> = commands([
  ...["set", "set", "add", "replace", "append", "prepend"].map(
    (name): Form =>
      (p) =>
        `${name} ${head(p)}${end(p)}${p.value}\r\n`,
  ),
  (p, cas) => `cas ${head(p)} ${cas}${end(p)}${p.value}\r\n`,
  (p) => `get ${p.key} b missing \r\n`,
  (p) => `gat ${p.exptime} ${p.key}\r\n`,
  (p) => `touch ${p.key} ${p.exptime}${end(p)}`,
  (p) => `incr ${p.key} ${p.by}${end(p)}`,
  (p) => `decr ${p.key} ${p.by}${end(p)}`,
  (p) => `delete ${p.key}${end(p)}`,
  (p) => `incr ${p.key} -1\r\ntouch ${p.key} x\r\nget\r\nset a\r\nunknown\r\n`,
]);

export const META: fc.Arbitrary<Command> = commands([
  ...["S", "S", "E", "R", "A", "P"].map(
    (mode): Form =>
      (p, cas) =>
        `ms ${p.key} ${p.value.length} M${mode} F${p.flags} T${p.exptime} k O1${metaEnd(p, cas)}${p.value}\r\n`,
  ),
  (p) => `mg ${p.key} s v f${metaEnd(p, 0n)}`,
  (p) => `mg ${p.key} k O2 T${p.exptime} q\r\n`,
  (p, cas) => `md ${p.key} k${metaEnd(p, cas)}`,
  (p, cas) => `ma ${p.key} D${p.by}${metaEnd(p, cas)}`,
  (p) => `ma ${p.key} MD N0 J10 D${p.by} v\r\n`,
]);

function bigEndian(value: number | bigint, bytes: number): string {
  return Buffer.from(value.toString(16).padStart(2 * bytes, "0"), "hex").toString("latin1");
}

export function packet(
  opcode: number,
  { key = "", extras = "", value = "", cas = 0n } = {},
): string {
  const body = extras + key + value;
  const lengths = `${bigEndian(key.length, 2)}${bigEndian(extras.length, 1)}\0\0\0${bigEndian(body.length, 4)}`;
  return `\x80${bigEndian(opcode, 1)}${lengths}opaq${bigEndian(cas, 8)}${body}`;
}

function packets(
  opcodes: number[],
  body: (p: Parts) => { extras?: string; value?: string },
): Form[] {
  return opcodes.map((opcode) => (p, cas) => packet(opcode, { key: p.key, cas, ...body(p) }));
}

export const BINARY: fc.Arbitrary<Command> = commands([
  ...packets([0x00, 0x09, 0x0c, 0x0d, 0x04, 0x14], () => ({})),
  () => packet(0x7f),
  ...packets([0x01, 0x11, 0x01, 0x11, 0x02, 0x12, 0x03, 0x13], (p) => ({
    extras: bigEndian(p.flags, 4) + bigEndian(p.exptime, 4),
    value: p.value,
  })),
  ...packets([0x0e, 0x0f, 0x19, 0x1a], ({ value }) => ({ value })),
  ...packets([0x05, 0x06, 0x15, 0x16], (p) => ({
    extras: bigEndian(p.by, 8) + bigEndian(10, 8) + bigEndian(p.isQuiet ? 0xffff_ffff : 0, 4),
  })),
  ...packets([0x1c, 0x1d, 0x1e, 0x23, 0x24], (p) => ({ extras: bigEndian(p.exptime, 4) })),
]);
