/**
 * P12: whatever a browser sends as cookies, and a peer as a document's update, is read right or left
 * alone. Nothing is thrown, and nothing hangs.
 *
 * A run is a function of its seed, as in parsers.test.ts.
 */
import { createPrng, type Prng } from "@session-mesh/core";
import { describe, expect, test } from "vitest";
import { inspectUpdate } from "../../../../packages/core/src/session/document/codec.js";
import { SessionDocument } from "../../../../packages/core/src/session/document/document.js";
import { requestCookies } from "../../../../packages/session-mesh/src/request/cookie-headers.js";
import {
  decodeRevisions,
  encodeRevisions,
} from "../../../../packages/session-mesh/src/request/version-cookies.js";
import { changeBytes, noise } from "../../../kit/fuzz/hostile-frames.js";
import { fuzzSeeds } from "../../../kit/fuzz/seeds.js";

const RUNS = Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? 500);
const SECRETS = ["a secret of this test"];

function times(seed: number, run: (random: Prng) => void): void {
  const random = createPrng(seed);
  for (let count = 0; count < RUNS; count++) run(random);
}

/** A cookie's value as an app may set it, and other cookies around it. */
function someCookies(random: Prng): { header: string; value: string } {
  const value = noise(random, 40).toString("latin1");
  const others = Array.from({ length: random.range(0, 4) }, (_, i) => `other${i}=${i}`);
  others.splice(random.range(0, others.length + 1), 0, `sid=${encodeURIComponent(value)}`);
  return { header: others.join(random.chance(0.5) ? "; " : ";"), value };
}

describe.each(fuzzSeeds())("P12: seed %i:", { timeout: 3_600_000 }, (seed) => {
  test("a session's cookie is found among others", () => {
    times(seed, (random) => {
      const { header, value } = someCookies(random);
      expect(requestCookies(header, "sid").sessions, header).toEqual([value]);
    });
  });

  test("malformed cookies parse to a bounded number of strings", () => {
    times(seed, (random) => {
      const { header } = someCookies(random);
      const broken = Buffer.from(changeBytes(random, Buffer.from(header))).toString("latin1");
      const { sessions, versionCookies } = requestCookies(broken, "sid");
      for (const text of [...sessions, ...versionCookies.values()])
        expect(text).toBeTypeOf("string");
      expect(sessions.length).toBeLessThanOrEqual(4);
    });
  });

  test("a modified token fails the signature check", () => {
    times(seed, (random) => {
      const token =
        encodeRevisions([random.range(1, 1e9), random.range(1, 99)], "id", SECRETS) ?? "";
      const changed = Buffer.from(changeBytes(random, Buffer.from(token))).toString("latin1");
      const isSame = Buffer.from(changed, "base64url").equals(Buffer.from(token, "base64url"));
      expect(decodeRevisions(changed)?.isSignedFor("id", SECRETS) ?? false, changed).toBe(isSame);
    });
  });

  test("a broken update is rejected, or leaves a document that can be stored", () => {
    times(seed, (random) => {
      const whole = SessionDocument.create().encode();
      const bytes = random.chance(0.5) ? changeBytes(random, whole) : noise(random, 200);
      for (const format of [1, 2] as const) {
        const document = SessionDocument.create();
        const { verdict } = document.apply(bytes, format);
        expect(verdict === "rejected").toBe(inspectUpdate(bytes, format) === undefined);
        const again = SessionDocument.hydrate(document.encode());
        expect(again.read().value).toEqual(document.read().value);
      }
    });
  });
});
