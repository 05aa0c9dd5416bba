import { readFileSync } from "node:fs";
import type { NetworkInterfaceInfo } from "node:os";
import { expect, test } from "vitest";
import { tempFile } from "../../../../test/kit/cleanup.js";
import { optionsFrom } from "./environment.js";
import { checkOptions, checkPlacement, type MeshOptions } from "./options.js";

const SECRET = "sixteen characters or more";

/** Nothing is opened: the options are only read and checked. */
function read(
  given: Record<string, string>,
  {
    addresses = ["10.0.0.5"],
    isWorker = false,
    app = undefined as string | undefined,
    defaults = {} as MeshOptions,
  } = {},
) {
  const named = Object.entries(given).map(([name, value]) => [`SESSION_MESH_${name}`, value]);
  const eth0 = addresses.map((address) => ({ address, internal: false }) as NetworkInterfaceInfo);
  const machine = {
    variables: Object.fromEntries(named),
    storageIn: (place: string) => ({ place, open() {} }) as never,
    devices: () => ({ eth0 }),
    isWorker,
    app,
  };
  const { options, unread } = optionsFrom(machine, defaults);
  const checked = checkOptions(options);
  checkPlacement(checked);
  return { ...checked, unread };
}

test.each([
  ["a laptop", {}, {}, "127.0.0.1", 0],
  ["workers", {}, { isWorker: true }, "127.0.0.1", 7946],
  ["seeds on loopback", { SEEDS: "127.0.0.1:8000" }, {}, "127.0.0.1", 8000],
  ["a Service's name", { SEEDS: "dns:app-mesh:7946", SECRET }, {}, "10.0.0.5", 7946],
  [
    "two addresses, of which the seeds name one",
    { SEEDS: "10.0.0.4:7000, 10.0.0.5:7001", SECRET },
    { addresses: ["192.168.1.2", "10.0.0.5"] },
    "10.0.0.5",
    7001,
  ],
  [
    "a forwarded port",
    { ADVERTISE: "host:17946", SEEDS: "app:7946", SECRET },
    {},
    "10.0.0.5",
    7946,
  ],
  ["an advertised address alone", { ADVERTISE: "host:17946", SECRET }, {}, "10.0.0.5", 17_946],
  ["a given place", { LISTEN_HOST: '"10.0.0.9"', LISTEN_PORT: "81", SECRET }, {}, "10.0.0.9", 81],
])("chooses where to listen for %s", (_, variables, machine, host, port) => {
  expect(read(variables, machine).listen).toMatchObject({ host, port });
});

test.each([
  [{}, {}, "app-shop"],
  [{ CLUSTER: "mine" }, {}, "mine"],
  [{ STORAGE_DATA_DIR: "/data" }, {}, "app-shop"],
  [{ SECRET }, {}, "default"],
  [{ SEEDS: "127.0.0.1:8000" }, {}, "default"],
  [{}, { storage: { open() {} } }, "default"],
])("with %j and %j, the cluster of an app under PM2 is %s", (variables, defaults, cluster) => {
  const machine = { isWorker: true, app: "shop", defaults: defaults as MeshOptions };
  expect(read(variables, machine).cluster).toBe(cluster);
});

test("sessions are stored in the data directory", () => {
  const variables = { STORAGE_DATA_DIR: "/data", STORAGE_DURABILITY: "memory" };
  const expected = { storage: { place: "/data" }, durability: "memory", unread: [] };
  expect(read(variables)).toMatchObject(expected);
});

test.each(["off", "OFF", '"off"', "false"])("%s also switches the code's storage off", (text) => {
  const defaults = { storage: { open() {} }, durability: "disk" } as unknown as MeshOptions;
  const expected = { storage: undefined, durability: "none" };
  expect(read({ STORAGE_DATA_DIR: text }, { defaults })).toMatchObject(expected);
});

test.each([{ SECRET: "$(openssl rand -hex 32)" }, { SECRET: `${SECRET},change-me-in-production` }])(
  "%j is refused beyond loopback, and only there",
  (secret) => {
    for (const place of [{ SEEDS: "10.0.0.4:7946" }, { LISTEN_HOST: "10.0.0.5" }]) {
      expect(() => read({ ...secret, ...place })).toThrow(/openssl rand.*SM_SECRET_GUESSABLE/);
    }
    expect(read({ ...secret, SEEDS: "127.0.0.1:7946" }).seeds).toHaveLength(1);
  },
);

test("refuses to guess among several addresses", () => {
  const addresses = ["10.0.0.5", "192.168.1.2"];
  expect(() => read({ SEEDS: "app:7946", SECRET }, { addresses })).toThrow(/LISTEN_HOST/);
});

test("variables override the code's options, and empty ones do not", () => {
  const defaults = { cluster: "code", zone: "code", limits: { sessionsMax: 5 } };
  const variables = { CLUSTER: "shop", ZONE: "", REQUIRE_PEERS: "Yes", LIMITS_ABSOLUTE_MS: "90d" };
  expect(read({ ...variables, SEEDS: '["127.0.0.1:1"]' }, { defaults })).toMatchObject({
    cluster: "shop",
    zone: "code",
    requirePeers: true,
    seeds: ["ws://127.0.0.1:1"],
    limits: { sessionsMax: 5, absoluteMs: 90 * 86_400_000 },
  });
});

const fileWith = (content: string, encoding: BufferEncoding): string =>
  tempFile(Buffer.from(content, encoding));

test.each(["utf8", "utf16le"] as const)("reads secrets in %s, without comments", (encoding) => {
  const file = fileWith(`\uFEFF# The secret of the shop\r\n${SECRET}\r\n${SECRET}!\n`, encoding);
  expect(read({ SECRET_FILE: file }).secrets).toEqual([SECRET, `${SECRET}!`]);
  const ID_KEY_FILE = fileWith(`\uFEFF${SECRET}\r\n`, encoding);
  expect(read({ SECRET, ID_KEY_FILE }).idKey).toBe(SECRET);
});

test("a file in UTF-16 that also works as UTF-8 keeps the keys with which nodes may run", () => {
  const file = fileWith(`\uFEFF${SECRET}`, "utf16le");
  const inUse = readFileSync(file, "utf8");
  const { secrets, idKey } = read({ SECRET_FILE: file, ID_KEY_FILE: file });
  expect([secrets, idKey]).toEqual([[inUse, SECRET], inUse]);
});

test.each([
  [{ SEEDS: "10.0.0.4:7946" }, "SM_SECRET_REQUIRED"],
  [{ SECRET_FILE: "/no/such/file" }, "SESSION_MESH_SECRET_FILE"],
  [{ LISTEN_TLS_KEY_FILE: "/no/such/file" }, "SESSION_MESH_LISTEN_TLS_KEY_FILE"],
  [{ STORAGE_DATA_DIR: "on" }, "must be the path of a directory"],
  [{ REQUIRE_PEERS: "maybe" }, "must be true or false"],
  [{ WORKER_PORTS: "0" }, "from 1 to 1024"],
])("refuses %j", (variables, text) => {
  expect(() => read(variables)).toThrow(text);
});

test("names the variables that it does not read, except those of other programs", () => {
  const others = { REDIS_LISTEN: "a", SERVICE_HOST: "a", PORT: "tcp://10.96.0.7:7946" };
  expect(read({ SEED: "a", ...others }).unread).toEqual(["SESSION_MESH_SEED"]);
});
