/**
 * Yjs' format 2 for whole documents of ours, byte for byte what `Y.UpdateEncoderV2` makes of the same
 * calls (test: the same bytes). That one takes a dozen buffers outside the heap for every document,
 * which cost more than everything else when a session turned cold.
 *
 * The format keeps like with like: clients, clocks, lengths and kinds are streams of their own, most of
 * them run-length coded, and what is left follows as it comes. Streams that our layout never uses are
 * empty.
 *
 * Not here: what is written (entry-store.ts), and the values themselves, which Yjs encodes.
 */
import * as Y from "yjs";
import type { WriterId } from "../ids.js";
import { RecordWriter } from "./records.js";

/** Numbers from 0, of which several equal ones in a row are one and their count. */
class Repeated {
  readonly #out = new RecordWriter();
  #value = 0;
  #count = 0;

  begin(): void {
    this.#out.begin();
    this.#value = 0;
    this.#count = 0;
  }

  write(value: number): void {
    if (value !== this.#value) {
      this.#flush();
      this.#value = value;
      this.#count = 0;
    }
    this.#count += 1;
  }

  end(): Uint8Array {
    this.#flush();
    return this.#out.end();
  }

  #flush(): void {
    if (this.#count === 0) return;
    this.#out.signed(this.#value, { isNegative: this.#count > 1 });
    if (this.#count > 1) this.#out.number(this.#count - 2);
  }
}

/** Numbers as differences, of which several equal ones in a row are one and their count. */
class Stepwise {
  readonly #out = new RecordWriter();
  #value = 0;
  #step = 0;
  #count = 0;

  begin(): void {
    this.#out.begin();
    this.#value = 0;
    this.#step = 0;
    this.#count = 0;
  }

  write(value: number): void {
    const step = value - this.#value;
    if (step !== this.#step) {
      this.#flush();
      this.#step = step;
      this.#count = 0;
    }
    this.#value = value;
    this.#count += 1;
  }

  end(): Uint8Array {
    this.#flush();
    return this.#out.end();
  }

  #flush(): void {
    if (this.#count === 0) return;
    const coded = this.#step * 2 + (this.#count > 1 ? 1 : 0);
    this.#out.signed(Math.abs(coded), { isNegative: coded < 0 });
    if (this.#count > 1) this.#out.number(this.#count - 2);
  }
}

/** Small numbers, each with how often it is repeated, but for the last. */
class Kinds {
  readonly #out = new RecordWriter();
  #value = -1;
  #count = 0;

  begin(): void {
    this.#out.begin();
    this.#value = -1;
    this.#count = 0;
  }

  write(value: number): void {
    if (value !== this.#value) {
      if (this.#count > 0) this.#out.number(this.#count - 1);
      this.#out.byte(value);
      this.#value = value;
      this.#count = 0;
    }
    this.#count += 1;
  }

  end(): Uint8Array {
    return this.#out.end();
  }
}

/** See the file's comment. One for all documents: `begin`, then what it holds, then `end`. */
export class WholeUpdate {
  readonly #clients = new Repeated();
  readonly #leftClocks = new Stepwise();
  readonly #infos = new Kinds();
  readonly #text = new RecordWriter();
  readonly #textLengths = new Repeated();
  readonly #parentInfos = new Kinds();
  readonly #lengths = new Repeated();
  readonly #rest = new Y.UpdateEncoderV1();
  readonly #strings = new RecordWriter();
  readonly #out = new RecordWriter();

  begin(): void {
    this.#clients.begin();
    this.#leftClocks.begin();
    this.#infos.begin();
    this.#text.begin();
    this.#textLengths.begin();
    this.#parentInfos.begin();
    this.#lengths.begin();
    this.#rest.restEncoder.cpos = 0;
    this.#rest.restEncoder.bufs = [];
  }

  /** A plain number among the values. */
  count(count: number): void {
    this.#rest.writeLen(count);
  }

  client(writer: WriterId): void {
    this.#clients.write(writer);
  }

  /** An item that is the first of a root array; `name` is of ASCII characters. */
  first(content: number, name: string): void {
    this.#infos.write(content);
    this.#parentInfos.write(1);
    for (let i = 0; i < name.length; i++) this.#text.byte(name.charCodeAt(i));
    this.#textLengths.write(name.length);
  }

  /** An item that follows another. */
  next(content: number, after: { readonly writer: WriterId; readonly clock: number }): void {
    this.#infos.write(content);
    this.#clients.write(after.writer);
    this.#leftClocks.write(after.clock);
  }

  length(length: number): void {
    this.#lengths.write(length);
  }

  value(value: unknown): void {
    this.#rest.writeAny(value as Parameters<Y.UpdateEncoderV1["writeAny"]>[0]);
  }

  end(): Uint8Array {
    const text = this.#text.end();
    const strings = this.#strings
      .begin()
      .number(text.length)
      .raw(text)
      .raw(this.#textLengths.end())
      .end();
    // The leading 0 is for features to come.
    const out = this.#out.begin().number(0);
    const [keyClocks, rightClocks, typeRefs] = [0, 0, 0];
    out.number(keyClocks);
    writeStream(out, this.#clients.end());
    writeStream(out, this.#leftClocks.end());
    out.number(rightClocks);
    writeStream(out, this.#infos.end());
    writeStream(out, strings);
    writeStream(out, this.#parentInfos.end());
    out.number(typeRefs);
    writeStream(out, this.#lengths.end());
    const { cbuf, cpos, bufs } = this.#rest.restEncoder;
    for (const full of bufs) out.raw(full);
    return out.raw(cbuf.subarray(0, cpos)).end().slice();
  }
}

function writeStream(out: RecordWriter, bytes: Uint8Array): void {
  out.number(bytes.length).raw(bytes);
}
