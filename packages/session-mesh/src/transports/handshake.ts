/**
 * The mutual proof of the cluster's secret, before any other frame passes.
 *
 *   dialer ──open(cluster tag, nonce, share)─▶ acceptor
 *   dialer ◀──────challenge(nonce, share)───── acceptor
 *   dialer ──proof(one for each secret)──────▶ acceptor   the first that fits is used from here on
 *   dialer ◀─────────────────proof(its own)─── acceptor   open for both
 *
 * A share is an X25519 key that is made for this one connection. A proof is derived (HKDF-SHA256)
 * from a secret's key and the result of the key exchange. It covers the prover's role and all of
 * `open` and `challenge`: both nonces and shares, both protocol headers, and the cluster.
 *
 * - The roles differ, so a proof that is sent back proves nothing.
 * - The headers are covered, so an attacker cannot force two nodes down to an older protocol.
 * - The keys of later frames are derived in the same way. An attacker who records a link can
 *   neither decrypt it with a secret that leaks later, nor test guesses against the recording.
 * - The dialer proves first, so a stranger learns only a nonce and a share.
 *
 * Bytes after the known fields belong to newer versions. The proof covers them, and they are
 * otherwise ignored. The handshake checks only the secret. The replica then checks node ids, clocks
 * and versions.
 */
import { assert, PROTOCOL_MAX, PROTOCOL_MIN, type RefusalCode } from "@session-mesh/core";
import { concatBytes, printableText, toBytes } from "./bytes.js";
import { type KeyShare, type LinkCrypto, SHARE_BYTES } from "./link-crypto.js";

/** The version of this exchange, apart from the protocol spoken after it. */
const HANDSHAKE_VERSION = 1;

/** How many secrets a node may hold at once; rotation takes two. */
export const SECRETS_MAX = 8;

const MAGIC = toBytes("smsh");
const KIND = { open: 1, challenge: 2, dialerProof: 3, acceptorProof: 4, refuse: 5 } as const;
const HEADER_BYTES = 1 + MAGIC.length + 3;
const TAG_BYTES = 16;
const NONCE_BYTES = 32;
const OPEN_BYTES = HEADER_BYTES + TAG_BYTES + NONCE_BYTES + SHARE_BYTES;
const CHALLENGE_BYTES = HEADER_BYTES + NONCE_BYTES + SHARE_BYTES;
const PROOF_BYTES = 32;
const DETAIL_BYTES_MAX = 200;
const KEY_MATERIAL_BYTES = 64;

/** Refusals that may be said in a handshake, by their code on the wire. */
const REFUSALS: readonly RefusalCode[] = ["cluster", "protocol", "proof"];

/** Which end of a connection this is. */
export type Role = "dialer" | "acceptor";

/** What a frame led to. After anything but `waiting` the handshake is over. */
export type HandshakeStep =
  | { readonly status: "waiting"; readonly reply: Uint8Array }
  | {
      readonly status: "proved";
      readonly reply: Uint8Array | undefined;
      /** 64 bytes that only the two ends know: the first half keys what the dialer sends. */
      readonly keyMaterial: Uint8Array;
    }
  | {
      readonly status: "refused";
      readonly code: RefusalCode;
      readonly byPeer: boolean;
      readonly detail: string;
      readonly reply: Uint8Array | undefined;
    }
  | { readonly status: "malformed"; readonly reason: string };

/** The keys with which a node proves that it knows the cluster's secret. */
export interface Credentials {
  readonly clusterTag: Uint8Array;
  /** One for each secret, in the order given. */
  readonly keys: readonly Uint8Array[];
  /**
   * Whether frames are encrypted. They are not without a secret, since anyone could derive the key.
   */
  readonly isSealed: boolean;
  readonly crypto: LinkCrypto;
}

/**
 * Derives the keys for the proofs. Without a secret, which is allowed only on loopback, the key
 * comes from the cluster's name. That keeps clusters apart, but does not keep attackers out.
 */
export function createCredentials(
  cluster: string,
  secrets: readonly string[],
  crypto: LinkCrypto,
): Credentials {
  const clusterTag = crypto.sha256(toBytes(`session-mesh cluster\0${cluster}`));
  const info = secrets.length === 0 ? "session-mesh open v1" : "session-mesh secret v1";
  const derive = (secret: string): Uint8Array =>
    crypto.hkdf(secret, { salt: `session-mesh\0${cluster}`, info, length: 32 });
  return {
    clusterTag: clusterTag.subarray(0, TAG_BYTES),
    keys: secrets.length === 0 ? [derive(cluster)] : secrets.map(derive),
    isSealed: secrets.length > 0,
    crypto,
  };
}

/** One end of one handshake: frames in, steps out. */
export class Handshake {
  readonly #role: Role;
  readonly #credentials: Credentials;
  readonly #crypto: LinkCrypto;
  readonly #share: KeyShare;
  /** The shared secret of the X25519 exchange. */
  #common: Uint8Array | undefined;
  #open: Uint8Array | undefined;
  #challenge: Uint8Array | undefined;

  constructor(role: Role, credentials: Credentials) {
    this.#role = role;
    this.#credentials = credentials;
    this.#crypto = credentials.crypto;
    this.#share = this.#crypto.createShare();
  }

  /** The dialer's first frame; the acceptor has none. */
  start(): Uint8Array | undefined {
    if (this.#role === "acceptor") return undefined;
    const { clusterTag } = this.#credentials;
    const nonce = this.#crypto.randomBytes(NONCE_BYTES);
    this.#open = concatBytes(header(KIND.open), clusterTag, nonce, this.#share.bytes());
    return this.#open;
  }

  /** Takes the next frame of the other end; never throws. */
  receive(frame: Uint8Array): HandshakeStep {
    const kind = frame[0];
    if (kind === KIND.refuse) return readRefusal(frame);
    if (this.#role === "acceptor") {
      if (!this.#open && kind === KIND.open) return this.#onOpen(frame);
      if (this.#challenge && kind === KIND.dialerProof) return this.#onDialerProof(frame);
    } else {
      if (!this.#challenge && kind === KIND.challenge) return this.#onChallenge(frame);
      if (this.#challenge && kind === KIND.acceptorProof) return this.#onAcceptorProof(frame);
    }
    return malformed("a frame that is not part of the handshake");
  }

  #onOpen(frame: Uint8Array): HandshakeStep {
    if (!hasMagic(frame)) return malformed("not a session-mesh peer");
    if (!hasVersion(frame)) return refuse("protocol", versionDetail(frame));
    if (frame.length < OPEN_BYTES) return malformed("an opening frame that is too short");
    const tag = frame.subarray(HEADER_BYTES, HEADER_BYTES + TAG_BYTES);
    if (!this.#crypto.areEqual(tag, this.#credentials.clusterTag)) {
      return refuse("cluster", "it belongs to another cluster");
    }
    this.#common = this.#share.combine(frame.subarray(OPEN_BYTES - SHARE_BYTES, OPEN_BYTES));
    if (!this.#common) return malformed("a key share that is worthless");
    this.#open = Uint8Array.from(frame);
    const nonce = this.#crypto.randomBytes(NONCE_BYTES);
    this.#challenge = concatBytes(header(KIND.challenge), nonce, this.#share.bytes());
    return { status: "waiting", reply: this.#challenge };
  }

  #onChallenge(frame: Uint8Array): HandshakeStep {
    if (!hasMagic(frame)) return malformed("not a session-mesh peer");
    if (!hasVersion(frame)) return refuse("protocol", versionDetail(frame));
    if (frame.length < CHALLENGE_BYTES) return malformed("a challenge that is too short");
    const share = frame.subarray(CHALLENGE_BYTES - SHARE_BYTES, CHALLENGE_BYTES);
    this.#common = this.#share.combine(share);
    if (!this.#common) return malformed("a key share that is worthless");
    this.#challenge = Uint8Array.from(frame);
    const proofs = this.#credentials.keys.map((key) => this.#proof(key, "dialer"));
    const head = Uint8Array.of(KIND.dialerProof, proofs.length);
    return { status: "waiting", reply: concatBytes(head, ...proofs) };
  }

  #onDialerProof(frame: Uint8Array): HandshakeStep {
    const count = frame[1] ?? 0;
    const isWhole = frame.length >= 2 + count * PROOF_BYTES;
    if (count === 0 || count > SECRETS_MAX || !isWhole) return malformed("a proof that is cut off");
    let proved: Uint8Array | undefined;
    for (const key of this.#credentials.keys) {
      const expected = this.#proof(key, "dialer");
      for (let index = 0; index < count; index++) {
        const from = 2 + index * PROOF_BYTES;
        const isEqual = this.#crypto.areEqual(frame.subarray(from, from + PROOF_BYTES), expected);
        if (isEqual) proved ??= key;
      }
    }
    if (!proved) return refuse("proof", "it does not know the secret");
    const reply = concatBytes(Uint8Array.of(KIND.acceptorProof), this.#proof(proved, "acceptor"));
    return { status: "proved", reply, keyMaterial: this.#keyMaterial(proved) };
  }

  #onAcceptorProof(frame: Uint8Array): HandshakeStep {
    if (frame.length < 1 + PROOF_BYTES) return malformed("a proof that is cut off");
    const proof = frame.subarray(1, 1 + PROOF_BYTES);
    const isProved = (key: Uint8Array): boolean =>
      this.#crypto.areEqual(proof, this.#proof(key, "acceptor"));
    const proved = this.#credentials.keys.find(isProved);
    if (!proved) return refuse("proof", "it does not know the secret");
    return { status: "proved", reply: undefined, keyMaterial: this.#keyMaterial(proved) };
  }

  #proof(key: Uint8Array, prover: Role): Uint8Array {
    return this.#derive(key, `session-mesh proof v1 ${prover}`, PROOF_BYTES);
  }

  #keyMaterial(key: Uint8Array): Uint8Array {
    return this.#derive(key, "session-mesh link keys v1", KEY_MATERIAL_BYTES);
  }

  /** Derives a key that only the two ends of this exchange can know, and only with the secret. */
  #derive(key: Uint8Array, info: string, length: number): Uint8Array {
    const common = this.#common;
    assert(common !== undefined, "shares must be combined before anything is derived");
    const input = concatBytes(key, common);
    return this.#crypto.hkdf(input, { salt: this.#transcript(), info, length });
  }

  /** A digest of open and challenge. The length in front marks where open ends. */
  #transcript(): Uint8Array {
    const open = this.#open ?? new Uint8Array();
    const challenge = this.#challenge ?? new Uint8Array();
    const openLength = new Uint8Array(4);
    new DataView(openLength.buffer).setUint32(0, open.length);
    return this.#crypto.sha256(openLength, open, challenge);
  }
}

function header(kind: number): Uint8Array {
  return concatBytes(
    Uint8Array.of(kind),
    MAGIC,
    Uint8Array.of(HANDSHAKE_VERSION, PROTOCOL_MIN, PROTOCOL_MAX),
  );
}

function hasMagic(frame: Uint8Array): boolean {
  return frame.length >= HEADER_BYTES && MAGIC.every((octet, index) => octet === frame[1 + index]);
}

function hasVersion(frame: Uint8Array): boolean {
  return frame[1 + MAGIC.length] === HANDSHAKE_VERSION;
}

function versionDetail(frame: Uint8Array): string {
  return `handshake version ${frame[1 + MAGIC.length]} met version ${HANDSHAKE_VERSION}`;
}

function malformed(reason: string): HandshakeStep {
  return { status: "malformed", reason };
}

function refuse(code: RefusalCode, detail: string): HandshakeStep {
  const reply = concatBytes(Uint8Array.of(KIND.refuse, REFUSALS.indexOf(code)), toBytes(detail));
  return { status: "refused", code, byPeer: false, detail, reply };
}

/** A peer's refusal is shown in logs, so only its printable characters are kept. */
function readRefusal(frame: Uint8Array): HandshakeStep {
  const code = REFUSALS[frame[1] ?? REFUSALS.length];
  if (code === undefined) return malformed("a refusal without a known code");
  const detail = printableText(frame.subarray(2), DETAIL_BYTES_MAX);
  return { status: "refused", code, byPeer: true, detail, reply: undefined };
}
