/**
 * Frames on a data channel, which carries messages of a few kilobytes in order: a length, then that
 * many octets, cut into messages wherever they are full.
 *
 *   stream   = *(frame / farewell)
 *   frame    = length:uint32 *octet             ; length below 2^31
 *   farewell = 2^31 + length:uint32 *octet      ; why the sender closes; nothing follows
 */
import { concatBytes, toBytes } from "../transports/bytes.js";

/**
 * The size of a message that every browser accepts, and that does not delay other traffic for long.
 */
const MESSAGE_BYTES_MAX = 16_384;

/** At most this much is allocated when a frame is announced. The buffer grows as the rest arrives. */
const SET_ASIDE_BYTES_MAX = 65_536;

const HEADER_BYTES = 4;
const FAREWELL = 2 ** 31;

/** What a farewell may say, as in a WebSocket's. */
const REASON_BYTES_MAX = 123;

/**
 * The result of reading: a frame, the other end's reason for closing, or a frame that is too large.
 */
export type Read =
  | { readonly kind: "frame" | "farewell"; readonly bytes: Uint8Array }
  | { readonly kind: "too-large" };

/** The messages that carry a frame. */
export function* messagesOf(frame: Uint8Array): Generator<Uint8Array> {
  const end = MESSAGE_BYTES_MAX - HEADER_BYTES;
  yield concatBytes(header(frame.length), frame.subarray(0, end));
  for (let from = end; from < frame.length; from += MESSAGE_BYTES_MAX) {
    yield frame.subarray(from, from + MESSAGE_BYTES_MAX);
  }
}

/** The last message of an end that closes. */
export function farewellOf(reason: string): Uint8Array {
  const bytes = toBytes(reason).subarray(0, REASON_BYTES_MAX);
  return concatBytes(header(FAREWELL + bytes.length), bytes);
}

function header(value: number): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES);
  new DataView(bytes.buffer).setUint32(0, value);
  return bytes;
}

/** Reassembles frames. It holds at most twice the bytes that have arrived of one frame. */
export class FrameReader {
  /** Whether the next bytes are a header, or the content that the last header announced. */
  #reading: "header" | "frame" | "farewell" = "header";
  #wantedBytes = HEADER_BYTES;
  #heldBytes = 0;
  #held = new Uint8Array(HEADER_BYTES);

  /** Takes the next message. `frameBytesMax` is asked for at every frame, since it may rise. */
  *read(message: Uint8Array, frameBytesMax: () => number): Generator<Read> {
    let rest = message;
    while (rest.length > 0 || this.#wantedBytes === 0) {
      const missing = this.#wantedBytes - this.#heldBytes;
      const bytes = this.#take(rest.subarray(0, missing));
      rest = rest.subarray(missing);
      if (!bytes) return;
      const kind = this.#reading;
      if (kind !== "header") {
        this.#expect("header", HEADER_BYTES);
        yield { kind, bytes };
        continue;
      }
      const value = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
      const isFarewell = value >= FAREWELL;
      const length = isFarewell ? value - FAREWELL : value;
      if (length > (isFarewell ? REASON_BYTES_MAX : frameBytesMax())) {
        yield { kind: "too-large" };
        return;
      }
      this.#expect(isFarewell ? "farewell" : "frame", length);
    }
  }

  #expect(reading: "header" | "frame" | "farewell", length: number): void {
    this.#reading = reading;
    this.#wantedBytes = length;
    this.#heldBytes = 0;
  }

  /** Returns the wanted bytes once all have arrived. If they came in one piece, it is not copied. */
  #take(piece: Uint8Array): Uint8Array | undefined {
    if (piece.length === this.#wantedBytes) return piece;
    const heldBytes = this.#heldBytes + piece.length;
    if (this.#heldBytes === 0) {
      this.#held = new Uint8Array(Math.min(this.#wantedBytes, SET_ASIDE_BYTES_MAX));
    }
    if (heldBytes > this.#held.length) {
      const grown = new Uint8Array(Math.min(this.#wantedBytes, 2 * heldBytes));
      grown.set(this.#held.subarray(0, this.#heldBytes));
      this.#held = grown;
    }
    this.#held.set(piece, this.#heldBytes);
    this.#heldBytes = heldBytes;
    return heldBytes === this.#wantedBytes ? this.#held : undefined;
  }
}
