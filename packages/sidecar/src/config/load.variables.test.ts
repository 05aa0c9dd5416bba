import { expect, test } from "vitest";
import { errorMessage } from "../errors.js";
import { CONFIG_KEYS } from "./keys.js";
import { loadConfig, settingsIn } from "./load.js";
import { Variables } from "session-mesh/internal";

const SECRET = "5d1e7b3f9a0c2e4d6b8f1a3c5e7d9b0f";
const WITHOUT_SECRET = /^(?!.*5d1e).*SM_/s;

const load = (environment: Record<string, string>) => loadConfig({ environment, flags: {} });

const REFUSED = `cluster runAs peersFile storage.dataDir storage.durability
  secret secretFile idKey idKeyFile admin.token admin.tokenFile redis.password redis.passwordFile
  listen.tls.keyFile listen.tls.certFile listen.tls.caFile listen.tls.requestCert listen.tls.servername`.split(
  /\s+/,
);
const LISTS =
  "seeds admin.hosts admin.origins keys.localKeys keys.exclusive keys.cache keys.merge".split(" ");

test("an empty variable is unset, unless it empties a list or its default would do harm", () => {
  const environment = Object.fromEntries(CONFIG_KEYS.map(({ variable }) => [variable, ""]));
  expect(new Set(settingsIn(new Variables(environment)).keys())).toEqual(
    new Set([...REFUSED, ...LISTS]),
  );
  for (const { name, variable } of CONFIG_KEYS) {
    if (REFUSED.includes(name)) expect(() => load({ [variable]: "" })).toThrow(variable);
  }
});

test.each(["", " ", '""', "\r"])(
  "a variable that is %j changes nothing, and opens no port",
  (text) => {
    const names = ["ZONE", "ADMIN_PORT", "MEMCACHED_LISTEN", "UNKNOWN"];
    expect(load(Object.fromEntries(names.map((name) => [`SESSION_MESH_${name}`, text])))).toEqual(
      load({}),
    );
  },
);

test("a name that consists of quotes stays as it is written", () => {
  const { config } = load({ SESSION_MESH_CLUSTER: '""', SESSION_MESH_NODE: "''" });
  expect(config).toMatchObject({ cluster: '""', node: "''" });
});

function complaintsAbout(environment: Record<string, string>): string {
  try {
    return load(environment).warnings.join("\n");
  } catch (error) {
    return String(error);
  }
}

test.each([
  "SESSION_MESH_SECRET=",
  "SESSION_MESH_SECRET=old,",
  "\rSESSION_MESH_ID_KEY=",
  " SESSION_MESH_SECRET: ",
  " DB_PASSWORD = ",
  " SECRET_KEY_BASE=",
  " REDISCLI_AUTH=",
  " db_password=",
  " DATABASE_URL=postgres://me:",
])("a variable that runs on into %j is reported without its value", (next) => {
  for (const { variable } of CONFIG_KEYS.filter(({ isSecret }) => !isSecret)) {
    const complaints = complaintsAbout({ [variable]: `a:1${next}${SECRET}` });
    expect(complaints, variable).toMatch(WITHOUT_SECRET);
  }
});

test.each(["aDB_PASSWORD=", "a API_KEY: "])("a node that ran with %j keeps its values", (start) => {
  const text = start + SECRET;
  const names = ["NODE", "ZONE", "CLUSTER", "STORAGE_DATA_DIR", "KEYS_CACHE"];
  const environment = Object.fromEntries(names.map((name) => [`SESSION_MESH_${name}`, text]));
  expect(load({ ...environment, SESSION_MESH_ID_KEY: SECRET }).config).toMatchObject({
    node: text,
    zone: text,
    cluster: text,
    storage: { dataDir: text },
    keys: { cache: [text] },
  });
  expect(errorMessage("SM_STORAGE_UNKNOWN", { place: text })).toMatch(WITHOUT_SECRET);
});

test.each([
  `a:1${SECRET}`,
  `a:1,${SECRET}`,
  "a:1\n5d1e",
  "a:1OTHER=5d1e",
  "ws://me:5d1e@a:1",
  "ws://me:5d1e#x@a:1",
])("the error for the seeds %j leaves the secret out", (seeds) => {
  expect(() => load({ SESSION_MESH_SEEDS: seeds })).toThrow(WITHOUT_SECRET);
});

test("a secret within a variable's name is not printed", () => {
  const { warnings } = load({ [`SESSION_MESH_SECRET: ${SECRET}\nSESSION_MESH_ZONE`]: "a" });
  expect(warnings).toEqual([expect.stringMatching(WITHOUT_SECRET)]);
});

test("a pattern of keys and a password may look like an assignment", () => {
  const { config } = load({
    SESSION_MESH_KEYS_CACHE: "CSRF_TOKEN=*",
    SESSION_MESH_REDIS_PASSWORD: "SECRET=a",
  });
  expect([config.keys.cache, config.redis.password]).toEqual([["CSRF_TOKEN=*"], "SECRET=a"]);
});
