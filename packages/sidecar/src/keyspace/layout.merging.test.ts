/** How two sidecars merge concurrent writes, for each merge rule. */
import { describe, expect, test, vi } from "vitest";
import { type Client, createRig, type Rig } from "./model/rig.suite.js";
import { freezeDate } from "../../../../test/kit/frozen-date.js";
import { stopDate, whenOver } from "../../../../test/kit/index.js";

interface Pair {
  readonly rig: Rig;
  readonly a: Client;
  readonly b: Client;
}

async function pair(options: Parameters<typeof createRig>[1] = {}): Promise<Pair> {
  const rig = await createRig(2, options);
  return { rig, a: rig.client(0), b: rig.client(1) };
}

/** Asserts that both sidecars give the expected reply. */
async function both({ a, b }: Pair, ...args: readonly (string | number)[]) {
  return {
    are: (expected: unknown) =>
      vi.waitFor(async () => {
        expect([await a(...args), await b(...args)]).toEqual([expected, expected]);
      }),
  };
}

/** Cuts the sidecars apart, runs the writes one shortly after another, and heals the cut. */
async function apart({ rig }: Pair, ...writes: readonly (() => unknown)[]): Promise<void> {
  await rig.cut();
  for (const write of writes) {
    await write();
    const writtenAtMs = Date.now();
    await vi.waitFor(() => expect(Date.now()).toBeGreaterThan(writtenAtMs + 1), { interval: 1 });
  }
  await rig.heal();
}

describe("hashes", () => {
  test("M3: a field set to an empty value exists, and its old value does not return", async () => {
    const it = await pair();
    await it.a("HMSET", "s", "creationTime", "1", "sessionAttr:cart", "goods");
    await apart(
      it,
      () => it.a("HMSET", "s", "sessionAttr:name", "Ada"),
      () => it.b("HMSET", "s", "sessionAttr:cart", ""),
    );
    const fields = ["creationTime", "1", "sessionAttr:cart", "", "sessionAttr:name", "Ada"];
    await (await both(it, "HGETALL", "s")).are(fields);
  });
});

describe("numbers", () => {
  test("M8: increments of a string and of a field add up", async () => {
    const it = await pair();
    await it.a("SET", "n", 10);
    await it.a("HSET", "h", "n", 5);
    await apart(
      it,
      () => it.a("INCRBY", "n", 5),
      () => it.b("DECR", "n"),
      () => it.a("HINCRBY", "h", "n", 2),
      () => it.b("HINCRBY", "h", "n", 3),
      () => it.a("INCR", "fresh"),
      () => it.b("INCRBY", "fresh", 41),
    );
    await (await both(it, "MGET", "n", "fresh")).are(["14", "42"]);
    await (await both(it, "HGET", "h", "n")).are("10");
  });

  test("M8: setting a number replaces the sum that was visible", async () => {
    const it = await pair();
    await it.a("INCRBY", "n", 7);
    await it.b("SET", "n", 100);
    expect(await it.a("INCR", "n")).toBe(101);
    await apart(
      it,
      () => it.a("SET", "n", 3),
      () => it.b("INCR", "n"),
    );
    await (await both(it, "GET", "n")).are("3");
  });

  test("a number too large to count exactly is stored as a plain value", async () => {
    const it = await pair();
    await it.a("SET", "n", "9223372036854775800");
    expect(await it.b("INCRBY", "n", 7)).toBe(9223372036854775807n);
    await (await both(it, "GET", "n")).are("9223372036854775807");
  });
});

describe("destroying", () => {
  test("P3: a key written after its deletion is a new instance on every node", async () => {
    const it = await pair();
    for (let i = 0; i < 20; i++) {
      expect(await it.a("SET", "k", `v${i}`)).toBe("OK");
      expect(await it.b("DEL", "k")).toBe(1);
      expect(await it.a("GET", "k")).toBeNull();
    }
    await apart(
      it,
      () => it.a("SET", "k", "a"),
      () => it.b("SET", "k", "b"),
    );
    await (await both(it, "GET", "k")).are("b");
  });

  test("P9: a node fetches a missing key and its deletions from the peers", async () => {
    const it = await pair();
    await it.rig.cut();
    await it.a("SET", "k", "old");
    await it.a("DEL", "k");
    await it.a("SET", "k", "v");
    expect(await it.b("GET", "k")).toBeNull();
    await it.rig.heal();
    expect(await it.b("GET", "k")).toBe("v");
  });
});

describe("expiry", () => {
  test("M10, P4: the expiry that was set last wins on both sides", async () => {
    const it = await pair();
    const date = freezeDate();
    await it.a("SET", "k", "v", "EX", 100);
    await it.rig.cut();
    await it.a("EXPIRE", "k", 50);
    date.advance(5);
    await it.b("EXPIRE", "k", 1000);
    await it.rig.heal();
    await (await both(it, "TTL", "k")).are(1000);
  });

  test("P4: an expired key starts empty when it is written again on either side", async () => {
    const it = await pair();
    await it.a("HSET", "h", "old", 1);
    await it.a("PEXPIRE", "h", 30);
    await vi.waitFor(async () => expect(await it.b("EXISTS", "h")).toBe(0));
    expect(await it.b("HSET", "h", "new", 2)).toBe(1);
    await (await both(it, "HGETALL", "h")).are(["new", "2"]);
    await (await both(it, "TTL", "h")).are(-1);
  });

  test("P4: repeating the same time to live does not cause a write each time", async () => {
    whenOver(stopDate());
    const it = await pair();
    let commits = 0;
    await it.a("SETEX", "k", 1000, "v");
    it.rig.meshes[0]?.on(
      "event",
      ({ type }) => void (commits += type === "session-committed" ? 1 : 0),
    );
    for (let i = 0; i < 50; i++) {
      expect(await it.a("EXPIRE", "k", 1000)).toBe(1);
      expect(await it.a("SETEX", "k", 1000, "v")).toBe("OK");
    }
    expect(commits).toBeLessThanOrEqual(1);
    expect(await it.b("TTL", "k")).toBe(1000);
  });
});

describe("a key that expired on this side of a partition and is in use on the other", () => {
  const TTL_MS = 400;

  /** Cuts, and goes on using a key on one side until it has ended on the other; then `run` runs. */
  async function whileUsedElsewhere(it: Pair, key: string, run: () => Promise<void>) {
    const date = freezeDate();
    await it.a("PEXPIRE", key, TTL_MS);
    await it.rig.cut();
    for (let step = 0; step < 3; step++) {
      date.advance(TTL_MS / 2);
      await it.a("PEXPIRE", key, TTL_MS);
    }
    expect(await it.b("EXISTS", key)).toBe(0);
    await run();
    await it.rig.heal();
    await it.a("EXPIRE", key, 1_000);
  }

  test("P9: shows only what is written to it here, and all of it after the heal", async () => {
    const it = await pair();
    await it.a("HSET", "h", "user", "ada", "cart", "old");
    await whileUsedElsewhere(it, "h", async () => {
      expect(await it.b("HSET", "h", "cart", "new")).toBe(1);
      expect(await it.b("HGETALL", "h")).toEqual(["cart", "new"]);
      expect(await it.b("HSET", "h", "theme", "dark")).toBe(1);
    });
    await (await both(it, "HGETALL", "h")).are(["cart", "new", "theme", "dark", "user", "ada"]);
  });

  test("M1: keeps the attributes of a merged blob", async () => {
    const it = await pair({ merge: [{ keys: "sess:*", format: "json" }] });
    await it.a("SET", "sess:1", '{"user":"ada"}');
    await whileUsedElsewhere(it, "sess:1", async () => {
      expect(await it.b("GET", "sess:1")).toBeNull();
      await it.b("SET", "sess:1", '{"cart":1}', "EX", 100);
      expect(await it.b("GET", "sess:1")).toBe('{"cart":1}');
    });
    await (await both(it, "GET", "sess:1")).are('{"cart":1,"user":"ada"}');
  });

  test("M8: counts from zero on this side", async () => {
    const it = await pair();
    await it.b("INCRBY", "n", 40);
    await whileUsedElsewhere(it, "n", async () => {
      expect([await it.b("INCR", "n"), await it.b("INCR", "n")]).toEqual([1, 2]);
      expect(await it.b("GET", "n")).toBe("2");
    });
  });

  test("P3: is deleted on both sides by DEL, and a later write survives", async () => {
    const it = await pair();
    await it.a("HSET", "h", "user", "ada");
    await whileUsedElsewhere(it, "h", async () => {
      expect(await it.b("DEL", "h")).toBe(0);
      await it.b("HSET", "h", "user", "eve");
    });
    await (await both(it, "HGETALL", "h")).are(["user", "eve"]);
  });
});

describe("local keys", () => {
  test("a new cluster has none by default", async () => {
    const it = await pair();
    await it.a("SET", "user:john.lock.smith@app.test", "1");
    expect(await it.b("GET", "user:john.lock.smith@app.test")).toBe("1");
  });

  test("locks are held on one node, and never leave it", async () => {
    const it = await pair({ localKeys: ["*_LOCK"] });
    const lock = ["SET", "PHPREDIS_SESSION:x_LOCK", "host|1", "NX", "PX", 10_000];
    expect(await it.a(...lock)).toBe("OK");
    expect(await it.rig.client(0)(...lock)).toBeNull();
    expect(await it.b(...lock)).toBe("OK");
    expect(it.rig.meshes.map((mesh) => mesh.status().sessions.hot)).toEqual([0, 0]);
  });
});

describe("blobs that merge by attribute", () => {
  const merge = [
    { keys: "sess:*", format: "json" },
    { keys: "php:*", format: "php" },
  ] as const;

  test("M1: overlapping writes of different attributes both stay", async () => {
    const it = await pair({ merge });
    await it.a("SET", "sess:1", '{"cookie":{"path":"/"},"views":1}', "EX", 100);
    expect(await it.b("GET", "sess:1")).toBe('{"cookie":{"path":"/"},"views":1}');
    await it.a("GET", "sess:1");
    await it.a("SET", "sess:1", '{"cookie":{"path":"/"},"views":1,"user":"ada"}', "EX", 100);
    await it.b("SET", "sess:1", '{"cookie":{"path":"/"},"views":2}', "EX", 100);
    const merged = '{"cookie":{"path":"/"},"views":2,"user":"ada"}';
    await (await both(it, "GET", "sess:1")).are(merged);
    await apart(
      it,
      () => it.a("SET", "sess:1", merged.replace("2", "3")),
      () => it.b("SET", "sess:1", merged.replace("ada", "eve")),
    );
    await (await both(it, "GET", "sess:1")).are(merged.replace("2", "3").replace("ada", "eve"));
  });

  test("M1: overlapping requests on one connection keep both changes", async () => {
    const it = await pair({ merge });
    await it.a("SET", "php:1", "n|i:1;");
    await it.a("GET", "php:1");
    await it.a("GET", "php:1");
    await it.a("SETEX", "php:1", 100, "n|i:1;a|i:1;");
    await it.a("SETEX", "php:1", 100, "n|i:1;b|i:2;");
    await (await both(it, "GET", "php:1")).are("n|i:1;b|i:2;a|i:1;");
  });

  test("a write is compared with the latest read, so earlier reads restore nothing", async () => {
    const it = await pair({ merge });
    const [plain, admin] = ['{"u":1}', '{"u":1,"admin":1}'];
    await it.a("SET", "sess:4", plain);
    await it.a("GET", "sess:4");
    await it.a("GET", "sess:4");
    await it.a("SET", "sess:4", admin);
    await it.a("GET", "sess:4");
    await it.a("SET", "sess:4", plain);
    await (await both(it, "GET", "sess:4")).are(plain);
    await it.b("SET", "sess:4", admin);
    await it.a("GET", "sess:4");
    await it.a("SET", "sess:4", '{"u":1,"user":2}');
    await (await both(it, "GET", "sess:4")).are('{"u":1,"user":2}');
  });

  test("a remembered read is dropped with its key, and does not undo a repeated write", async () => {
    const it = await pair({ merge });
    const [plain, admin] = ['{"u":1}', '{"u":1,"admin":1}'];
    for (const end of [
      ["DEL", "sess:5"],
      ["SET", "sess:5", "no JSON"],
      ["PEXPIRE", "sess:5", 1],
    ]) {
      await it.a("SET", "sess:5", plain);
      await it.a("GET", "sess:5");
      await it.a("GET", "sess:5");
      await it.a(...end);
      await new Promise((resolve) => setTimeout(resolve, 5));
      await it.a("SET", "sess:5", admin);
      await it.a("SET", "sess:5", plain);
      await (await both(it, "GET", "sess:5")).are(plain);
    }
    await it.a("GET", "sess:5");
    await it.a("SET", "sess:5", admin);
    await it.a("SET", "sess:5", plain);
    await (await both(it, "GET", "sess:5")).are(plain);
  });

  test("a second write without a new read replaces the whole blob", async () => {
    const it = await pair({ merge });
    await it.a("SET", "sess:3", '{"x":1}');
    await it.a("GET", "sess:3");
    await it.a("SET", "sess:3", '{"x":1,"flash":"saved"}');
    await it.a("SET", "sess:3", '{"x":1}');
    await (await both(it, "GET", "sess:3")).are('{"x":1}');
  });

  test("a single client gets its bytes back, and fields that it omits are deleted", async () => {
    const it = await pair({ merge });
    const blobs = [
      '{"b":1,"a":2}',
      '{"a":2}',
      "{}",
      '{ "spaced": 1 }',
      '{"c":[1,{"d":"\\u00e9é"}]}',
    ];
    for (const blob of blobs) {
      expect(await it.a("SET", "sess:2", blob)).toBe("OK");
      await (await both(it, "GET", "sess:2")).are(Buffer.from(blob).toString("latin1"));
      expect(await it.b("STRLEN", "sess:2")).toBe(Buffer.byteLength(blob));
    }
  });
});
