/** What a capture of packets shows of a link, also with the WebSocket masks taken off. */
import { TcpLink } from "../../kit/index.js";

export class WireTap {
  readonly address: string;
  readonly #streams: readonly (readonly Buffer[])[];

  constructor(link: TcpLink) {
    this.address = link.address;
    this.#streams = link.record();
  }

  /** Every byte that passed, one direction of one connection after the other. */
  raw(): Buffer {
    return Buffer.concat(this.#streams.flat());
  }

  /** The payloads of all WebSocket frames that passed, masks taken off. */
  payloads(): Buffer {
    return Buffer.concat(this.#streams.flatMap((chunks) => framesOf(Buffer.concat(chunks))));
  }
}

/** The unmasked payloads of the WebSocket frames that follow the HTTP head of a stream (RFC 6455). */
function framesOf(stream: Buffer): Buffer[] {
  const payloads: Buffer[] = [];
  let at = stream.indexOf("\r\n\r\n") + 4;
  while (at + 2 <= stream.length) {
    const isMasked = ((stream[at + 1] ?? 0) & 0x80) !== 0;
    const short = (stream[at + 1] ?? 0) & 0x7f;
    const extra = short === 126 ? 2 : short === 127 ? 8 : 0;
    const from = at + 2 + extra + (isMasked ? 4 : 0);
    if (from > stream.length) break;
    const length =
      extra === 0 ? short : stream.readUIntBE(at + 2 + Math.max(0, extra - 6), Math.min(extra, 6));
    const mask = isMasked ? stream.subarray(from - 4, from) : Buffer.alloc(4);
    const masked = stream.subarray(from, from + length);
    payloads.push(masked.map((byte, i) => byte ^ (mask[i & 3] ?? 0)) as Buffer);
    at = from + length;
  }
  return payloads;
}
