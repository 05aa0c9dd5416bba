/** Random commands on sets, for streams.ts. SPOP is missing: the two servers would choose differently. */
import { type Draw, fieldOf, keyOf, someOf } from "./arguments.js";

const COMBINING = ["SUNION", "SINTER", "SDIFF"];

/** All of them. */
export const setCommands: readonly Draw[] = [
  (random) => ["SADD", keyOf(random), ...someOf(random, fieldOf)],
  (random) => ["SADD", keyOf(random), ...someOf(random, fieldOf)],
  (random) => ["SREM", keyOf(random), ...someOf(random, fieldOf)],
  (random) => [random.pick(["SCARD", "SMEMBERS"]), keyOf(random)],
  (random) => ["SISMEMBER", keyOf(random), fieldOf(random)],
  (random) => ["SMISMEMBER", keyOf(random), ...someOf(random, fieldOf)],
  (random) => ["SMOVE", keyOf(random), keyOf(random), fieldOf(random)],
  (random) => ["SRANDMEMBER", keyOf(random), ...random.pick([[], ["2"], ["-3"], ["0"], ["x"]])],
  (random) => ["SSCAN", keyOf(random), "0", "COUNT", "1000", "MATCH", random.pick(["*", "?1"])],
  (random) => [random.pick(COMBINING), ...someOf(random, keyOf)],
  (random) => [`${random.pick(COMBINING)}STORE`, keyOf(random), ...someOf(random, keyOf)],
];
