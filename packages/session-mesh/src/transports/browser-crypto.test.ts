/** A browser's cryptography and Node's make the same bytes: a page proves itself to a server. */
import { describe, expect, test } from "vitest";
import { browserCrypto } from "./browser-crypto.js";
import { createCredentials, Handshake, type HandshakeStep } from "./handshake.js";
import type { LinkCrypto } from "./link-crypto.js";
import { nodeCrypto } from "./node-crypto.js";
import { FRAMES_PER_KEY, Seal } from "./seal.js";

const SECRET = "a secret that is long enough";

const credentials = (crypto: LinkCrypto) => createCredentials("shop", [SECRET], crypto);

const replyOf = (step: HandshakeStep): Uint8Array => {
  if (step.status === "malformed" || !step.reply) throw new Error(`no reply: ${step.status}`);
  return step.reply;
};

/** The sealed ends of a link between the two. */
function link(dialling: LinkCrypto, accepting: LinkCrypto) {
  const dialer = new Handshake("dialer", credentials(dialling));
  const acceptor = new Handshake("acceptor", credentials(accepting));
  const challenge = acceptor.receive(dialer.start() as Uint8Array);
  const proof = dialer.receive(replyOf(challenge));
  const accepted = acceptor.receive(replyOf(proof));
  const proved = dialer.receive(replyOf(accepted));
  if (accepted.status !== "proved" || proved.status !== "proved") throw new Error("not proved");
  return {
    dialer: new Seal("dialer", proved.keyMaterial, dialling),
    acceptor: new Seal("acceptor", accepted.keyMaterial, accepting),
  };
}

describe.each([
  ["a browser dials a node", browserCrypto, nodeCrypto],
  ["a node dials a browser", nodeCrypto, browserCrypto],
  ["a browser dials a browser", browserCrypto, browserCrypto],
])("P12: %s", (_name, dialling, accepting) => {
  test("both ends prove the secret and decrypt each other's frames", () => {
    const { dialer, acceptor } = link(dialling, accepting);
    for (const length of [0, 1, 16, 1_000, 70_000]) {
      const frame = Uint8Array.from({ length }, (_, i) => (i * 31) & 0xff);
      expect(Buffer.from(acceptor.open(dialer.seal(frame)) ?? []).equals(frame)).toBe(true);
      expect(Buffer.from(dialer.open(acceptor.seal(frame)) ?? []).equals(frame)).toBe(true);
    }
  });

  test("an altered frame fails decryption", () => {
    const { dialer, acceptor } = link(dialling, accepting);
    const sealed = Uint8Array.from(dialer.seal(Uint8Array.of(1, 2, 3)));
    sealed[0] = (sealed[0] ?? 0) ^ 1;
    expect(acceptor.open(sealed)).toBeUndefined();
  });

  test("a key share that is truncated or of small order is rejected", () => {
    expect(dialling.createShare().combine(new Uint8Array(32))).toBeUndefined();
    expect(dialling.createShare().combine(new Uint8Array(31))).toBeUndefined();
  });
});

test("browser and Node cryptography derive the same next key", () => {
  const { dialer, acceptor } = link(browserCrypto, nodeCrypto);
  const frame = Uint8Array.of(7);
  for (let count = 0; count <= FRAMES_PER_KEY; count++) {
    if (!acceptor.open(dialer.seal(frame))) expect.fail(`frame ${count} did not open`);
  }
});
