/**
 * Frames on a data channel, which carries messages of a few kilobytes in order: a length, then that
 * many octets, cut into messages wherever they are full.
 *
 *   stream   = *(frame / farewell)
 *   frame    = length:uint32 *octet             ; length below 2^31
 *   farewell = 2^31 + length:uint32 *octet      ; why the sender closes; nothing follows
 */
import { concatBytes, toBytes } from "../transports/bytes.js";

/** What every browser takes in one message, and no other traffic on the path waits for long. */
const MESSAGE_BYTES_MAX = 16_384;

/** Of what is announced so much is set aside at once; the rest when it comes. */
const SET_ASIDE_BYTES_MAX = 65_536;

const HEADER_BYTES = 4;
const FAREWELL = 2 ** 31;

/** What a farewell may say, as in a WebSocket's. */
const REASON_BYTES_MAX = 123;

/** What was read: a frame, why the other end closes, or that it announced more than it may send. */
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

/** Puts frames together again; holds no more than has arrived of one, or twice that. */
export class FrameReader {
  /** What is being read: a header, or what the last one announced. */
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

  /** All that is wanted, once it is there: a view where it came in one piece. */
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
