/**
 * Redis' Lua 5.1 in WebAssembly, with 64 MiB of memory that cannot grow. Each script starts from the
 * same image of that memory, so nothing that one script does or damages reaches the next.
 */
import assert from "node:assert";
import { createHash, randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { LuaWasmEngine } from "lua-redis-wasm";
import type { Bytes } from "session-mesh";
import type { Protocol } from "../reply.js";
import { readValue } from "./conversions.js";
import { entryOf, PRELUDE, PRELUDE_CHANGES } from "./prelude.js";

/**
 * The build's own stack has 64 KiB, which JSON of 500 levels overflows unnoticed. This one holds the
 * deepest recursion that Lua's limits allow, and a guard at its end shows if it did not.
 */
const STACK_BYTES: Bytes = 2 * 1024 * 1024;
const GUARD = Buffer.alloc(4_096, 0xa5);

/** Larger than any gap in the heap, so that such a block begins at the heap's end. */
const PROBE_BYTES: Bytes = 512 * 1024;

/** The place of the flag `readonly` in the `Table` of Redis' lobject.h, with 32-bit pointers. */
const READ_ONLY_OFFSET = 8;

/**
 * The largest instruction limit. A script could catch that limit's error, so the node bounds time
 * instead.
 */
const FUEL_MAX = 2 ** 32 - 1;

type Address = number;

/** A function returns bytes by writing their address and length to `out`. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  alloc(length: Bytes): Address;
  free_mem(at: Address): void;
  init(): number;
  set_compat(flags: number): void;
  set_limits(fuel: number, replyBytes: Bytes, argumentBytes: Bytes): void;
  eval(out: Address, program: Address, length: Bytes): void;
  eval_with_args(out: Address, ...programThenArgumentsThenKeyCount: number[]): void;
  _emscripten_stack_restore(top: Address): void;
}

type Imports = Record<string, object>;

declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: Imports) => { readonly exports: Exports };
};

/** Runs a command. Both its arguments and its reply are encoded. */
type EncodedCall = (args: Buffer, protocol: Protocol) => Buffer;

export class Machine {
  readonly #call: EncodedCall;
  #wasm!: Exports;
  #memory!: Buffer;
  #guard!: Buffer;
  #image: (readonly [at: Address, bytes: Buffer])[] = [];
  #protocol: Protocol = 2;

  private constructor(call: EncodedCall) {
    this.#call = call;
  }

  static async start(call: EncodedCall): Promise<Machine> {
    const machine = new Machine(call);
    await machine.#instantiate();
    machine.#prepare();
    return machine;
  }

  /** Runs what `writeInput` wrote. The result is valid until the next run. */
  run(input: Buffer): Buffer {
    for (const [at, bytes] of this.#image) this.#memory.set(bytes, at);
    this.#protocol = 2;
    const out = this.#wasm.alloc(8);
    const entry = this.#put(Buffer.from(entryOf(randomInt(2 ** 31))));
    this.#wasm.eval_with_args(out, ...entry, ...this.#put(input.subarray(4)), input.readUInt32LE());
    this.#checkStack();
    return this.#returned(out);
  }

  /** The package's `load` hides the stack and the memory, so this calls Emscripten's loader. */
  async #instantiate(): Promise<void> {
    const module = new WebAssembly.Module(readFileSync(new URL(LuaWasmEngine.defaultWasmPath())));
    const loader = (await import(LuaWasmEngine.defaultModulePath())) as {
      default(options: object): Promise<unknown>;
    };
    await loader.default({
      instantiateWasm: (imports: Imports, done: (instance: object) => void) => {
        const env = { ...imports["env"], ...this.#hostFunctions() };
        const instance = new WebAssembly.Instance(module, { ...imports, env });
        this.#wasm = instance.exports;
        this.#memory = Buffer.from(instance.exports.memory.buffer);
        done(instance);
      },
    });
  }

  #hostFunctions(): object {
    const returning =
      (answer: (given: Buffer) => Buffer) =>
      (out: Address, at: Address, length: Bytes): void => {
        const [address, size] = this.#put(answer(this.#memory.subarray(at, at + length)));
        this.#memory.writeUInt32LE(address, out);
        this.#memory.writeUInt32LE(size, out + 4);
      };
    const call = returning((args) => {
      this.#checkStack();
      return this.#call(args, this.#protocol);
    });
    return {
      host_redis_call: call,
      host_redis_pcall: call,
      host_sha1hex: returning((text) => Buffer.from(createHash("sha1").update(text).digest("hex"))),
      host_redis_setresp: (protocol: Protocol) => void (this.#protocol = protocol),
      host_redis_props: (out: Address) => void this.#memory.fill(0, out, out + 8),
      host_redis_log: () => {},
    };
  }

  /** Moves the stack, starts Lua with the prelude, and takes the image of all but the stack. */
  #prepare(): void {
    const wasm = this.#wasm;
    const bottom = wasm.alloc(STACK_BYTES);
    const top = (bottom + STACK_BYTES) & ~15;
    this.#guard = this.#memory.subarray(bottom, bottom + GUARD.length).fill(GUARD);
    wasm._emscripten_stack_restore(top);
    wasm.set_limits(FUEL_MAX, 0, 0);
    // As in Redis 7.0, there is no `print`, `os` or `server`.
    wasm.set_compat(0);
    assert(wasm.init() === 0, "Lua did not start");
    const flags = PRELUDE_CHANGES.map((table) => {
      const address = this.#evaluate(`return tostring(${table}):match("0x%x+")`);
      return Number(address) + READ_ONLY_OFFSET;
    });
    for (const at of flags) this.#memory[at] = 0;
    this.#evaluate(`assert(loadstring([==[${PRELUDE}]==], "@prelude"))() collectgarbage()`);
    for (const at of flags) this.#memory[at] = 1;
    const end = wasm.alloc(PROBE_BYTES);
    wasm.free_mem(end);
    const part = (from: Address, to: Address) =>
      [from, Buffer.from(this.#memory.subarray(from, to))] as const;
    this.#image = [part(0, bottom), part(top, end)];
  }

  #evaluate(program: string): string {
    const out = this.#wasm.alloc(8);
    this.#wasm.eval(out, ...this.#put(Buffer.from(program)));
    const value = readValue(this.#returned(out));
    if (value.kind === "error") throw new Error(value.text);
    return value.kind === "bulk" ? String(value.value) : "";
  }

  /** Throws if the memory is exhausted. */
  #put(bytes: Buffer): [Address, Bytes] {
    const at = this.#wasm.alloc(bytes.length);
    this.#memory.set(bytes, at);
    return [at, bytes.length];
  }

  #returned(out: Address): Buffer {
    const at = this.#memory.readUInt32LE(out);
    assert(at !== 0, "no memory for the result");
    return this.#memory.subarray(at, at + this.#memory.readUInt32LE(out + 4));
  }

  #checkStack(): void {
    assert(this.#guard.equals(GUARD), "stack overflow");
  }
}
