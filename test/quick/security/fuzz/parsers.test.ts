/**
 * P12: what the sidecar reads, it reads right or refuses: Redis' protocol, blobs of PHP and msgpack,
 * and its configuration. Nothing else is thrown, and nothing hangs.
 *
 * A run is a function of its seed. Seeds that failed belong into seeds.txt. SESSION_MESH_FUZZ_RUNS says
 * how many inputs each parser gets.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPrng, type Prng } from "@session-mesh/core";
import { describe, expect, test } from "vitest";
import { ConfigError } from "../../../../packages/sidecar/src/config/config-error.js";
import { loadConfig } from "../../../../packages/sidecar/src/config/load.js";
import { joinBlob, splitBlob } from "../../../../packages/sidecar/src/keyspace/blobs/blob.js";
import {
  CommandDecoder,
  type FrameLimits,
  ProtocolError,
} from "../../../../packages/sidecar/src/protocols/resp/command-decoder.js";
import { createCommandTable } from "../../../../packages/sidecar/src/protocols/resp/commands/table.js";
import { sharedFolder } from "../../../kit/runner/shared-setup.js";
import { writeConfig } from "./config-texts.js";
import { someBlob } from "../../../kit/fuzz/honest-blobs.js";
import { changeBytes } from "../../../kit/fuzz/hostile-frames.js";
import { encodeCommand, inPieces, someCommand } from "./redis-bytes.js";
import { fuzzSeeds } from "../../../kit/fuzz/seeds.js";

const { cacheable } = createCommandTable();
const RUNS = Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? 500);
const LIMITS: FrameLimits = { bulkBytesMax: 1_000, argumentsMax: 100 };
const SECRET = "QZXJKVWYQZXJKVWY";
const CONFIG = {
  node: "web-1",
  secret: [SECRET],
  idKey: SECRET,
  seeds: ["127.0.0.1:7946", "127.0.0.1:7947"],
  redis: { password: SECRET, listen: [{ host: "127.0.0.1", port: 6_379 }], clientsMax: 5 },
  keys: { merge: [{ keys: "sess:*", format: "json" }] },
};

const directory = sharedFolder();
const file = join(directory, "sidecar.json");

/** Everything that a decoder gives, as text; with a look ahead at each, as connections do. */
function decode(pieces: readonly Buffer[], isPeeking: boolean): string[] {
  const decoder = new CommandDecoder(LIMITS);
  const found: string[] = [];
  for (const piece of pieces) {
    decoder.push(piece);
    for (;;) {
      if (isPeeking) decoder.peek(cacheable);
      decoder.upcoming(isPeeking ? 9 : 0);
      const next = decoder.next();
      if (next === undefined) break;
      if (next instanceof ProtocolError) return [...found, next.text];
      expect(next.length).toBe(decoder.argumentCount);
      found.push(textOf(next));
    }
  }
  return found;
}

function textOf(args: readonly Buffer[]): string {
  return JSON.stringify(args.map((argument) => argument.toString("latin1")));
}

/** What is wrong with a configuration; undefined where it can be used. */
function problemsOf(bytes: string | Uint8Array): string | undefined {
  writeFileSync(file, bytes);
  try {
    loadConfig({ file, environment: {}, flags: {} });
    return undefined;
  } catch (error) {
    // The random name of the directory can look like a part of the secret.
    if (error instanceof ConfigError) return error.message.replaceAll(directory, "");
    throw error;
  }
}

function times(seed: number, run: (random: Prng) => void): void {
  const random = createPrng(seed);
  for (let count = 0; count < RUNS; count++) run(random);
}

describe.each(fuzzSeeds())(
  "P12: parsers of the sidecar, seed %i:",
  { timeout: 3_600_000 },
  (seed) => {
    test("commands in pieces are the commands that were sent", () => {
      times(seed, (random) => {
        const commands = Array.from({ length: random.range(1, 6) }, () => someCommand(random));
        const bytes = Buffer.concat(commands.map((args) => encodeCommand(random, args)));
        expect(decode(inPieces(random, bytes), random.chance(0.5))).toEqual(commands.map(textOf));
      });
    });

    test("broken commands give the same commands and error, however they are cut into pieces", () => {
      times(seed, (random) => {
        const commands = Array.from({ length: random.range(1, 6) }, () => someCommand(random));
        const sent = Buffer.concat(commands.map((args) => encodeCommand(random, args)));
        const bytes = Buffer.from(changeBytes(random, sent));
        const whole = decode([bytes], false);
        expect(decode(inPieces(random, bytes), true), bytes.toString("latin1")).toEqual(whole);
      });
    });

    test("sessions of PHP and msgpack are taken apart into their fields", () => {
      times(seed, (random) => {
        const { format, text, fields } = someBlob(random);
        const found = splitBlob(Buffer.from(text, "latin1"), format) ?? [];
        const texts = [...found].map(([name, value]) => [
          name,
          Buffer.from(value).toString("latin1"),
        ]);
        expect(texts, `${format} ${text}`).toEqual([...fields]);
      });
    });

    test("broken sessions are kept whole, or come back as they were", () => {
      times(seed, (random) => {
        const { format, text } = someBlob(random);
        const bytes = Buffer.from(changeBytes(random, Buffer.from(text, "latin1")));
        const fields = splitBlob(bytes, format);
        if (fields) expect(joinBlob(fields, format)).toEqual(bytes);
      });
    });

    test("a configuration is read whatever comments and commas stand in it", () => {
      times(seed, (random) => {
        const text = writeConfig(random, CONFIG);
        expect(problemsOf(text), text).toBeUndefined();
      });
    });

    test("a broken configuration is refused, or read, and no secret is shown", () => {
      times(seed, (random) => {
        const text = Buffer.from(writeConfig(random, CONFIG));
        const problems = problemsOf(changeBytes(random, text)) ?? "";
        expect(problems, text.toString()).not.toMatch(/[QZXJKVWY]{4}/);
      });
    });
  },
);
