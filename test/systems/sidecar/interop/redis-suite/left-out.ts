/**
 * What a sidecar is not asked of Redis' own tests, and why.
 */

/** Tests by their names, or by a pattern, which begins with a slash as the suite wants it. */
export interface LeftOut {
  readonly why: string;
  readonly tests: readonly string[];
}

/** Tests that are not run. */
export const LEFT_OUT: readonly LeftOut[] = [
  {
    why: "speed is measured by the benchmarks; each of these makes ten thousand keys and more",
    tests: [
      "/PIPELINING stresser.*",
      "SET 10000 numeric keys and access all them in reverse order",
      "SETNX against expired volatile key",
      "SDIFF fuzzing",
      "/SCAN regression test for issue .4906",
    ],
  },
  {
    why: "Redis gives up on a pattern with more than a thousand stars; here it matches what it says",
    tests: ["Regression for pattern matching very long nested loops"],
  },
  {
    why: "they count keys that tests of streams before them would have removed; alone they pass",
    tests: ["/MOVE .*"],
  },
  {
    why: "one clock to the millisecond: here ends are said in the cluster's time, of all machines",
    tests: ["/.* PXAT option"],
  },
  {
    why: "how Redis keeps a value in its memory: shared numbers, and dumps of hashes",
    tests: [
      "INCR uses shared objects in the 0-9999 range",
      "Hash ziplist of various encodings - sanitize dump",
    ],
  },
  {
    why: "transactions around -BUSY, SAVE, SHUTDOWN and maxmemory, which a sidecar does not have",
    tests: [
      "/.* and script timeout",
      "MULTI with SAVE",
      "MULTI with SHUTDOWN",
      "MULTI with config error",
    ],
  },
  {
    why: "there is no SWAPDB, and these would leave their keys watched for the next test",
    tests: ["/SWAPDB .*touch.*"],
  },
  {
    why: "scripts that call SORT, or commands of lists, streams and clusters, which are unknown here",
    tests: [
      "/EVAL - Scripts can't run b.* command",
      "/Call Redis command with many args from Lua.*",
      "CLUSTER RESET can not be invoke from within a script",
      "/SORT .* scripting.*",
      "/EVAL - redis.call variant raises a Lua error on Redis cmd error.*",
      "Script check unpack with massive arguments",
    ],
  },
  {
    why: "a long script keeps no other client waiting, so none is told -BUSY",
    tests: ["/Timedout .*"],
  },
  {
    why: "scripts under ACLs, maxmemory and replication, and the statistics of errors",
    tests: [
      "Script ACL check",
      "not enough good replicas",
      "reject script do not cause a Lua stack leak",
      "Consistent eval error reporting",
      "/LUA redis.error_reply API.*",
    ],
  },
  {
    why: "the same errors in other words; a reply that contains itself is refused as a whole",
    tests: [
      "Functions in the Redis namespace are able to report errors",
      "LUA test pcall with error",
      "Script return recursive object",
    ],
  },
  {
    why: "CLIENT TRACKING: no keys are kept at clients",
    tests: ["RESET clears client state"],
  },
];
