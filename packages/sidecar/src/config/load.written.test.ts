/** Settings as people write them: read as meant, or reported by the key's name. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { sharedFolder } from "../../../../test/kit/runner/shared-setup.js";
import { isAdmitted } from "../protocols/resp/authentication.js";
import type { RedisSettings } from "../protocols/resp/redis-settings.js";
import { type LoadedConfig, loadConfig } from "./load.js";
import { guessablePasswordProblems } from "./secrets.js";

const directory = sharedFolder();

const KEY = "0123456789abcdef0123456789abcdef";
const OTHER = "fedcba9876543210fedcba9876543210";

function saved(content: string | Buffer): string {
  const path = join(directory, "file");
  writeFileSync(path, content);
  return path;
}

const fromFile = (text: string): LoadedConfig =>
  loadConfig({ file: saved(text), environment: {}, flags: {} });

/** The names lack their prefix. */
function fromVariables(variables: Record<string, string>): LoadedConfig {
  const named = Object.entries(variables).map(([name, text]) => [`SESSION_MESH_${name}`, text]);
  return loadConfig({ environment: Object.fromEntries(named), flags: {} });
}

const secretsOf = ({ config }: LoadedConfig): string[] => [config.secret ?? []].flat();

describe("secrets", () => {
  test.each([
    `# session-mesh secret\n${KEY}\n`,
    `\uFEFF#session-mesh-secret\r\n${KEY}\r\n \r\n`,
    `${KEY}\n  # replaced ${OTHER}\n####################\n#new\n// made with openssl\n`,
    `-----BEGIN SECRET-----\n${KEY}\n-----END SECRET-----\n`,
    `/* managed by puppet */\n$ANSIBLE_VAULT;1.1;AES256\n====================\n${KEY}\n`,
    Buffer.from(`\uFEFF# made on Windows\r\n${KEY}\r\n`, "utf16le"),
  ])("comments beside a secret are skipped: %j", (content) => {
    const file = saved(content);
    const loaded = fromVariables({ SECRET_FILE: file, ID_KEY_FILE: file });
    expect([secretsOf(loaded), loaded.config.idKey, loaded.warnings]).toEqual([[KEY], KEY, []]);
  });

  test("a line that may be a password or a comment stays a secret, with a warning", () => {
    const loaded = fromVariables({ SECRET_FILE: saved(`#${OTHER}\n${KEY}\n`) });
    expect(secretsOf(loaded)).toEqual([`#${OTHER}`, KEY]);
    expect(loaded.warnings).toEqual([expect.stringContaining("SM_SECRET_OR_COMMENT")]);
  });

  test("a line that may be a passphrase or a heading stays a secret, with a warning", () => {
    const loaded = fromVariables({ SECRET_FILE: saved(`the secret for production\n${KEY}\n`) });
    expect(secretsOf(loaded)).toEqual(["the secret for production", KEY]);
    expect(loaded.warnings).toEqual([expect.stringContaining("SM_SECRET_OR_HEADING")]);
  });

  test("a comment that is the only line stays the secret", () => {
    const comment = "# session-mesh secret";
    expect(secretsOf(fromVariables({ SECRET_FILE: saved(comment) }))).toEqual([comment]);
  });

  test.each([
    [`"${KEY}"`, [`"${KEY}"`, KEY]],
    [`'${KEY}'\r`, [`'${KEY}'\r`, KEY]],
    [`"${KEY},${OTHER}"`, [`"${KEY}`, `${OTHER}"`, `${KEY},${OTHER}`, KEY, OTHER]],
  ])("the variable %j counts as each version read it", (SECRET, expected) => {
    expect(secretsOf(fromVariables({ SECRET }))).toEqual(expected);
  });

  test.each([`"${KEY}"`, `${KEY}\r`, `\uFEFF${KEY}`])(
    "idKey %j is kept, with a warning",
    (text) => {
      const { config, warnings } = fromVariables({ ID_KEY_FILE: saved(text) });
      expect(config.idKey).toBe(text);
      expect(warnings).toEqual([expect.stringMatching(/`idKey` .*SM_SETTING_AS_WRITTEN/)]);
    },
  );

  test.each(["\uFEFFhunter2", "hunter2\r", '"hunter2"'])("password %j admits both", (text) => {
    const settings = fromVariables({ REDIS_PASSWORD: text }).config.redis as RedisSettings;
    const admits = (password: string): boolean =>
      isAdmitted(settings, Buffer.from("default"), Buffer.from(password));
    expect([text, "hunter2", "hunter", ""].map(admits)).toEqual([true, true, false, false]);
  });

  test("a placeholder as a password is reported without its text", () => {
    const { config } = fromVariables({ REDIS_PASSWORD: "${HIDDEN}" });
    expect(guessablePasswordProblems("a", config).map(({ values }) => values)).toEqual([
      { key: "redis.password", kind: "a placeholder that nothing has replaced" },
    ]);
  });
});

describe("the data directory", () => {
  const dataDirOf = (STORAGE_DATA_DIR: string): unknown[] => {
    const { config, warnings } = fromVariables({ STORAGE_DATA_DIR });
    return [config.storage?.dataDir, ...warnings];
  };
  const warning = expect.stringContaining("`storage.dataDir`");

  test.each(['"/srv/none"', "/srv/none\r", " '/srv/none' "])("%j is read as meant", (text) => {
    expect(dataDirOf(text)).toEqual(["/srv/none"]);
  });

  test("`off` means no storage, as in a Node app", () => {
    expect(dataDirOf("off")).toEqual([undefined]);
  });

  test("a directory with a line end in its name stays in use if it holds data", () => {
    const path = join(directory, "data\r");
    mkdirSync(path);
    writeFileSync(join(path, "sessions"), "");
    expect(dataDirOf(path)).toEqual([path, warning]);
  });

  test.each(["~/data", "${STATE}/data", "/srv/none # SSD"])("%j gets a warning", (text) => {
    expect(dataDirOf(text)).toEqual([text, warning]);
  });
});

test("quotes and line ends around other values do not count", () => {
  const { config, warnings } = fromVariables({
    LISTEN_HOST: '"127.0.0.1"\r',
    LISTEN_PORT: "'7946'",
    SEEDS: '"127.0.0.1:1,127.0.0.1:2"\r',
    KEYS_LOCAL_KEYS: '"a:*","b:*"',
    REQUIRE_PEERS: "yes\r",
  });
  expect(config).toMatchObject({
    listen: { host: "127.0.0.1", port: 7946 },
    seeds: ["127.0.0.1:1", "127.0.0.1:2"],
    keys: { localKeys: ["a:*", "b:*"] },
    requirePeers: true,
  });
  expect(warnings).toEqual([]);
});

test("a quoted cluster name is kept, with a warning", () => {
  const { config, warnings } = fromVariables({ CLUSTER: '"shop"' });
  expect([config.cluster, ...warnings]).toEqual(['"shop"', expect.stringContaining("`cluster`")]);
});

test("a repeated block is reported with the keys that it drops", () => {
  const { warnings } = fromFile('{ "redis": { "password": "x" },\n"redis": {} }');
  expect(warnings).toEqual([
    expect.stringMatching(/`redis` stands twice .*:2:1.*`redis.password`/),
  ]);
});

test("an ambiguous number such as 100.000 is reported in a variable and in the file", () => {
  const warning = expect.stringMatching(/`limits.sessionsMax` .* is read as 100:/);
  expect(fromVariables({ LIMITS_SESSIONS_MAX: "100.000" }).warnings).toEqual([warning]);
  expect(fromFile('{ "limits": { "sessionsMax": 100.000 } }').warnings).toEqual([warning]);
});

test("durations and sizes take units", () => {
  const text = '{ "keys": { "lifetimeMs": "1h 30m" }, "limits": { "hotBytesMax": "512MB" } }';
  expect(fromFile(text).config).toMatchObject({
    keys: { lifetimeMs: 5_400_000 },
    limits: { hotBytesMax: 536_870_912 },
  });
  expect(fromVariables({ JOIN_GRACE_MS: "1.5 s" }).config.joinGraceMs).toBe(1_500);
  expect(() => fromVariables({ JOIN_GRACE_MS: "5MB" })).toThrow('a duration such as "30s"');
  expect(() => fromVariables({ REDIS_CLIENTS_MAX: "5m" })).toThrow("must be a whole number");
});

test("a seed without a port is reported as such", () => {
  expect(() => fromVariables({ SEEDS: "127.0.0.1" })).toThrow(/SESSION_MESH_SEEDS.*names no port/);
});

test.each(["redis:\n  clientsMax: 5\n", '[redis]\nuser = "a"\n', "# mesh\n{}", 'seeds: ["a:1"]'])(
  "the message for %j names the format",
  (text) => expect(() => fromFile(text)).toThrow(/JSON[;.] /),
);

test("the variables that Kubernetes sets for Services are ignored", () => {
  const { config, warnings } = fromVariables({
    ADMIN_PORT: "tcp://10.96.0.7:9464",
    ADMIN_PORT_9464_TCP_ADDR: "10.96.0.7",
    LISTEN_PORT: "tcp://[fd00::7]:7946",
    SERVICE_HOST: "10.96.0.8",
    SERVICE_PORT_MESH: "7946",
  });
  expect([config.admin, config.listen.port, warnings]).toEqual([undefined, 0, []]);
});
