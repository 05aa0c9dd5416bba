/** The random requests and values of the differential test. */
import { createPrng, type Prng } from "@session-mesh/core";

/** How a server reaches its sessions. The steps are those of a migration. */
export type Integration = "redis" | "step 1" | "step 2" | "mesh" | "meshSession";

const KINDS = [
  "login",
  "logout",
  "save",
  "set",
  "set",
  "set",
  "push",
  "push",
  "delete",
  "read",
  "read",
] as const;

export interface Action {
  readonly kind: (typeof KINDS)[number] | "hasty logout";
  readonly name: string;
  /** Of the value. */
  readonly seed: number;
  /** How long the server's process stands still after its response. */
  readonly pauseMs: number;
}

export function randomAction(random: Prng): Action {
  return {
    kind: random.pick(KINDS),
    name: random.pick(["user", "a", "b"]),
    seed: random.uint32(),
    pauseMs: random.chance(0.1) ? random.range(20, 450) : 0,
  };
}

class Account {
  id = 7;
  roles = new Set(["admin"]);
}

export function randomValue(seed: number): unknown {
  const random = createPrng(seed);
  const part = (): unknown => randomValue(random.uint32());
  if (random.chance(0.4)) {
    return random.pick<() => unknown>([
      () => [part(), part()],
      () => ({ z: part(), [random.pick(["a", "", "a.b", "constructor"])]: part() }),
      () => Object.assign(new Map([[1, 2]]), { own: part() }),
      () => ({ toJSON: () => ({ inner: randomValue(seed + 1) }) }),
    ])();
  }
  return random.pick<unknown>(
    random.pick([
      [null, undefined, true, -0, Number.NaN, seed / 7, BigInt(seed), Object(seed)],
      ["", "é😀\0", "\ud800", "x".repeat(20_000), [], {}, new Date(seed), new Date(Number.NaN)],
      [new Set([1]), /x/, new Error("x"), new Account(), new URL("http://shop.test")],
      [Symbol("x"), () => 1, Promise.resolve(), new Float32Array(2), new URLSearchParams("a=1")],
      [Buffer.from(String(seed)), new Uint8Array(Buffer.from(String(seed)))],
    ]),
  );
}
