import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { tempFolder } from "../../../../test/kit/cleanup.js";
import type { Config } from "./config.js";
import { ConfigError } from "./config-error.js";
import { CONFIG_KEYS } from "./keys.js";
import { type ConfigSources, loadConfig } from "./load.js";

let directory: string;

beforeEach(() => {
  directory = tempFolder();
});

function file(content: object | string, name = "sidecar.json"): string {
  const path = join(directory, name);
  const isWritten = typeof content === "string" || Buffer.isBuffer(content);
  writeFileSync(path, isWritten ? content : JSON.stringify(content));
  return path;
}

function load(content: object | string, sources: Partial<ConfigSources> = {}): Config {
  return loadConfig({ file: file(content), environment: {}, flags: {}, ...sources }).config;
}

function problemsOf(content: object | string): readonly string[] {
  try {
    load(content);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

const KEY = "a-key-of-a-cluster";

describe("configuration defaults", () => {
  test("an empty file starts a node on loopback with the Redis protocol", () => {
    const config = load({});
    expect(config.redis.listen).toEqual([{ host: "127.0.0.1", port: 6379 }]);
    expect(config.redis.clientsMax).toBe(10_000);
    expect(config.redis.handshakeDeadlineMs).toBe(5_000);
    expect(config.listen).toEqual({ host: "127.0.0.1", port: 0 });
    expect(config.keys.localKeys).toEqual([]);
    expect(config.admin).toBeUndefined();
  });

  test("no file is needed", () => {
    expect(loadConfig({ environment: {}, flags: {} }).config.cluster).toBe("default");
  });
});

describe("flags and variables", () => {
  test("a flag overrides a variable, and a variable overrides the file, key by key", () => {
    const config = load(
      { node: "file", cluster: "file", redis: { user: "file" } },
      {
        environment: { SESSION_MESH_NODE: "variable", SESSION_MESH_CLUSTER: "variable" },
        flags: { node: "flag" },
      },
    );
    expect([config.node, config.cluster, config.redis.user]).toEqual(["flag", "variable", "file"]);
  });

  test("text is converted to the type of its key", () => {
    const { redis, seeds, requirePeers, keys } = load(
      {},
      {
        flags: {
          "redis.clientsMax": "12",
          "redis.user": "12",
          "redis.listen": "[::1]:0,/run/a.sock",
          "keys.acks": "2",
          seeds: "127.0.0.1:1,127.0.0.1:2",
          requirePeers: "true",
        },
      },
    );
    expect([redis.clientsMax, redis.user, requirePeers, keys.acks]).toEqual([12, "12", true, 2]);
    expect(redis.listen).toEqual([
      { host: "::1", port: 0 },
      { path: "/run/a.sock", mode: 0o600 },
    ]);
    expect(seeds).toEqual(["127.0.0.1:1", "127.0.0.1:2"]);
  });

  test("an invalid value is reported with the name of its variable", () => {
    const environment = { SESSION_MESH_REDIS_CLIENTS_MAX: "many" };
    expect(() => load({}, { environment })).toThrow(
      "`redis.clientsMax` (SESSION_MESH_REDIS_CLIENTS_MAX) must be a whole number of at least 1",
    );
  });

  test("an unknown variable causes a warning", () => {
    const { warnings } = loadConfig({ environment: { SESSION_MESH_NOD: "a" }, flags: {} });
    expect(warnings).toEqual([expect.stringContaining("SESSION_MESH_NOD is ignored")]);
  });

  test("no two keys have one variable", () => {
    const variables = CONFIG_KEYS.map(({ variable }) => variable);
    expect(new Set(variables).size).toBe(variables.length);
  });
});

describe("lists", () => {
  const environment = {
    SESSION_MESH_KEYS_LOCAL_KEYS: "lock:*, *_LOCK,",
    SESSION_MESH_SEEDS: "127.0.0.1:7946, 127.0.0.1:7947",
    SESSION_MESH_REDIS_LISTEN: "\uFEFF127.0.0.1:6379, 127.0.0.1:6380, ",
  };
  const expected = {
    localKeys: ["lock:*", "*_LOCK"],
    seeds: ["127.0.0.1:7946", "127.0.0.1:7947"],
    listen: [6379, 6380].map((port) => ({ host: "127.0.0.1", port })),
  };
  const listsOf = ({ keys, seeds, redis }: Config): object => ({
    localKeys: keys.localKeys,
    seeds,
    listen: redis.listen,
  });

  test("blanks around the items of a variable, and empty items, do not count", () => {
    expect(listsOf(load({}, { environment }))).toEqual(expected);
  });

  test("blanks around the items of a flag, and empty items, do not count", () => {
    const flags = {
      "keys.localKeys": environment.SESSION_MESH_KEYS_LOCAL_KEYS,
      seeds: environment.SESSION_MESH_SEEDS,
      "redis.listen": environment.SESSION_MESH_REDIS_LISTEN,
    };
    expect(listsOf(load({}, { flags }))).toEqual(expected);
  });

  test("blanks around the items of a file, and empty items, do not count", () => {
    const content = {
      keys: { localKeys: [" lock:*", "*_LOCK ", ""] },
      seeds: ["127.0.0.1:7946", " 127.0.0.1:7947"],
      redis: { listen: ["127.0.0.1:6379", " 127.0.0.1:6380", " "] },
    };
    expect(listsOf(load(content))).toEqual(expected);
  });

  test("an item may be a number as text, and a secret all digits", () => {
    const secret = "1234567890123456789012";
    const { keys, secret: read } = load(
      {},
      { environment: { SESSION_MESH_KEYS_LOCAL_KEYS: "12", SESSION_MESH_SECRET: secret } },
    );
    expect([keys.localKeys, read]).toEqual([["12"], secret]);
  });

  test("a secret with a blank before it counts with and without the blank", () => {
    const environment = { SESSION_MESH_SECRET: `${KEY}-new, ${KEY}-old` };
    expect(load({}, { environment }).secret).toEqual([`${KEY}-new`, ` ${KEY}-old`, `${KEY}-old`]);
  });
});

describe("booleans and choices", () => {
  test("the letter case of true, false and names of choices does not count", () => {
    const environment = {
      SESSION_MESH_REQUIRE_PEERS: "True",
      SESSION_MESH_KEYS_ACKS: "ALL",
      SESSION_MESH_KEYS_ON_DEGRADED: "Fail",
    };
    const { requirePeers, keys } = load({}, { environment });
    expect([requirePeers, keys.acks, keys.onDegraded]).toEqual([true, "all", "fail"]);
  });
});

describe("the configuration file", () => {
  const content =
    '{\n  // this node\n  "node": "web-1", /* of */\n  "seeds": ["127.0.0.1:1",],\n}\n';

  test.each([
    ["comments and trailing commas", content],
    ["a byte order mark", `\uFEFF${content}`],
    ["UTF-16, as some shells of Windows write", Buffer.from(`\uFEFF${content}`, "utf16le")],
  ])("is read with %s", (_name, written) => {
    const { node, seeds } = loadConfig({
      file: file(written),
      environment: {},
      flags: {},
    }).config;
    expect([node, seeds]).toEqual(["web-1", ["127.0.0.1:1"]]);
  });

  test.each([
    ["a text without quotes", `{\n  "idKey": ${KEY}\n}`, /:2:12: this is not JSON\. Put/],
    ["a text that is not closed", `{ "idKey": "${KEY}\n}`, /:1:12: a text is not closed\. Add a/],
    ["a missing comma", `{ "idKey": "${KEY}"\n"node": "a" }`, /:2:1: a comma .*\. Add `,`/],
    ["a secret and nothing else", KEY, /must contain one object/],
    ["what is nested too deeply", "[".repeat(100_000), /must contain one object/],
  ])(
    "reports the position and the remedy for %s, without quoting the content",
    (_name, written, said) => {
      const problems = problemsOf(written);
      expect(problems).toEqual([expect.stringMatching(said)]);
      expect(problems.join()).not.toContain(KEY.slice(0, 5));
    },
  );

  test("a secret given instead of a file path is not printed", () => {
    const problems = problemsOf({ secretFile: KEY });
    expect(problems).toEqual([
      expect.stringMatching(/`secretFile` cannot be read .*\. Set the path/),
    ]);
    expect(problems.join()).not.toContain(KEY);
  });
});

describe("an invalid setting is reported with its key and its remedy", () => {
  test.each<[string, object | string, (string | RegExp)[]]>([
    ["no JSON", "{", [/sidecar.json:1:2: an object is not closed\. Add `}`/]],
    ["no object", "[]", [/must contain one object/]],
    ["a section that is none", { redis: 5 }, [/`redis` .* must be an object/]],
    ["a misspelt key", { redis: { clientMax: 1 } }, [/Unknown key `redis.clientMax` .*clientsMax/]],
    ["what only prototypes have", '{"__proto__": {}}', [/Unknown key/]],
    ["a wrong port", { listen: { port: 70_000 } }, [/`listen.port` .* needs a `port` from 0/]],
    ["a limit below zero", { limits: { sessionsMax: -1 } }, [/`limits.sessionsMax` .* above 0/]],
    ["a wildcard to advertise", { advertise: "0.0.0.0:7946" }, [/`advertise` .* is a wildcard/]],
    ["a DNS server by name", { discovery: { servers: ["dns"] } }, [/`discovery.servers` .* IP/]],
    [
      "a wrong mode",
      { redis: { listen: { path: "/x", mode: "rw" } } },
      [/`redis.listen` .* must be/],
    ],
    ["a relative path", { redis: { listen: { path: "x" } } }, [/`redis.listen` .* must be/]],
    ["no place at all", { redis: { listen: [] } }, [/`redis.listen` .* must be/]],
    ["storage without a place", { storage: {} }, [/`storage.dataDir` .* must be a non-empty text/]],
    [
      "a long name",
      { cluster: "x".repeat(65) },
      [/`cluster` .* must be a string of 1 to 64 characters/],
    ],
    ["a short key", { idKey: "short" }, [/`idKey` .* at least 16 characters; make one with/]],
    [
      "a memcached port beyond loopback",
      { memcached: { listen: "0.0.0.0:11211" } },
      [/SM_CONFIG_MEMCACHED_OPEN/],
    ],
    ["a secret twice", { idKey: KEY, idKeyFile: "/x" }, [/are both set. Remove one/]],
    [
      "a file that is not there",
      { idKeyFile: "/nowhere" },
      [/`idKeyFile` cannot be read .*\. Set the path/],
    ],
    ["a deadline that leaves no time", { drain: { deadlineMs: 6_000 } }, [/is too short/]],
  ])("%s", (_name, content, problems) => {
    expect(problemsOf(content)).toEqual(problems.map((problem) => expect.stringMatching(problem)));
  });

  test("several problems are reported together", () => {
    expect(problemsOf({ node: "", cluster: 1, redis: { user: [] } })).toHaveLength(3);
  });
});

describe("P12: closed by default", () => {
  test.each(["0.0.0.0:6379", "10.0.0.5:6379", "[::]:6379", "sidecar.example.com:6379"])(
    "on %s Redis clients need a password",
    (listen) => {
      const [problem] = problemsOf({ redis: { listen } });
      expect(problem).toMatch(/needs `redis.password`.*Set one, listen on 127.0.0.1, or set/);
      expect(problemsOf({ redis: { listen, password: "x" } })).toEqual([]);
      expect(problemsOf({ redis: { listen, allowUnauthenticated: true } })).toEqual([]);
    },
  );

  test("loopback and unix sockets need no password", () => {
    expect(problemsOf({ redis: { listen: ["127.0.0.1:1", "[::1]:1", "/run/x.sock"] } })).toEqual(
      [],
    );
  });

  test.each([
    { listen: { host: "10.0.0.5" } },
    { listen: { host: "0.0.0.0" }, advertise: "10.0.0.5:1" },
    { seeds: ["127.0.0.1:1", "mesh:7946"] },
    { advertise: "10.0.0.5:1" },
  ])("a node that others reach needs an `idKey`, since clients choose names: %j", (place) => {
    expect(problemsOf(place)).toEqual([expect.stringMatching(/^`idKey` is required, because/)]);
    expect(problemsOf({ ...place, idKey: KEY })).toEqual([]);
  });

  test("secrets can be read from files, one per line", () => {
    const secretFile = file(`${KEY}-new\n${KEY}-old\n`, "secret");
    const tokenFile = file(`${KEY}\r\n`, "token");
    const config = load({ secretFile, admin: { tokenFile }, redis: { passwordFile: tokenFile } });
    expect(config.secret).toEqual([`${KEY}-new`, `${KEY}-old`]);
    expect([config.admin?.token, config.redis.password]).toEqual([KEY, KEY]);
    expect(problemsOf({ idKeyFile: secretFile })).toEqual([expect.stringMatching("one line")]);
    expect(problemsOf({ idKeyFile: file("", "none") })).toEqual([
      expect.stringMatching("is empty"),
    ]);
  });
});

test.each([
  [{}, true],
  [{ SESSION_MESH_LISTEN_PORT: "7946" }, false],
  [{ SESSION_MESH_SEEDS: "127.0.0.1:7946" }, false],
  [{ KUBERNETES_SERVICE_HOST: "" }, false],
])("a pod with %j is warned that no other can find it: %s", (changed, isWarned) => {
  const environment = {
    KUBERNETES_SERVICE_HOST: "10.96.0.1",
    SESSION_MESH_SEEDS: "app-mesh:7946",
    SESSION_MESH_ID_KEY: "5d1e7b3f9a0c2e4d6b8f1a3c5e7d9b0f",
    ...changed,
  };
  const { warnings } = loadConfig({ environment, flags: {} });
  expect(warnings.join().includes("SM_POD_WITHOUT_PORT")).toBe(isWarned);
});
