/** The options of `createMesh` from the sidecar's environment variables. */
import { readFileSync } from "node:fs";
import type { networkInterfaces } from "node:os";
import { join } from "node:path";
import { DEFAULT_LIMITS } from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";
import { hostOf, isLoopbackAddress, parseAddress, portOf } from "../values/addresses.js";
import { isComment } from "./false-secrets.js";
import type { MeshOptions } from "./options.js";
import { candidatesOf } from "../values/own-address.js";

const PREFIX = "SESSION_MESH_";
const PORT = 7_946;

/** The variables of the command and of a sidecar's doors, and those that Kubernetes sets for a Service. */
const OF_OTHERS =
  /^(CONFIG|CONTROL_DIR|(ADMIN|REDIS|MEMCACHED|KEYS)_.*|(.*_)?SERVICE_(HOST|PORT).*|(.*_)?PORT_\d+_.*)$/;

/** What is known of the place where a process runs. */
export interface Machine {
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly devices: () => ReturnType<typeof networkInterfaces>;
  /** Workers find each other only from a known port. */
  readonly isWorker: boolean;
  /** Names the app of a worker, where that name outlasts a restart. */
  readonly app?: string | undefined;
  readonly storageIn: (dataDir: string) => MeshOptions["storage"];
}

/** Removes surrounding blanks and quotes from a value. `docker run --env-file` keeps the quotes. */
export function bare(text: string): string {
  return text.trim().replace(/^"([^"]*)"$|^'([^']*)'$/, "$1$2");
}

/** Lays the variables over `defaults`. `createMesh` checks the values. */
export function optionsFrom(
  machine: Machine,
  defaults: MeshOptions,
): { readonly options: MeshOptions; readonly unread: readonly string[] } {
  const read = new Variables(machine.variables);
  const limits = Object.keys(DEFAULT_LIMITS).map((name) => [name, read.value(`limits.${name}`)]);
  const [idKey, ...otherKeys] = read.secrets("idKey") ?? [];
  if (otherKeys.length > 0) throw invalid("idKeyFile", "names a file with more than one line");
  const given = over(defaults, {
    node: read.text("node"),
    zone: read.text("zone"),
    cluster: read.text("cluster"),
    advertise: read.text("advertise"),
    seeds: read.list("seeds"),
    secret: read.secrets("secret"),
    idKey,
    ackDeadlineMs: read.value("ackDeadlineMs"),
    joinGraceMs: read.value("joinGraceMs"),
    requirePeers: read.flag("requirePeers"),
    workerPorts: read.value("workerPorts"),
    storage: storageOf(read.text("storage.dataDir"), machine),
    durability: read.text("storage.durability"),
    limits: over(defaults.limits, Object.fromEntries(limits)),
    discovery: over(defaults.discovery, {
      servers: read.list("discovery.servers"),
      intervalMs: read.value("discovery.intervalMs"),
    }),
  });
  const isPlaced = given.transport !== undefined || "server" in (given.listen ?? {});
  const options = isPlaced ? given : placed(keptApart(given, machine), read, machine);
  return { options, unread: read.unread() };
}

/** Workers share their variables, but not a directory. PM2 gives each a number that it keeps. */
function storageOf(dataDir: string | undefined, machine: Machine): MeshOptions["storage"] {
  if (dataDir === undefined) return undefined;
  const instance = machine.isWorker ? machine.variables["NODE_APP_INSTANCE"] : undefined;
  return machine.storageIn(instance ? join(dataDir, `worker-${instance}`) : dataDir);
}

/**
 * Apps without settings share a range of ports, so only a cluster's name keeps them apart. Stored
 * sessions depend on that name, so it stays where there is storage.
 */
function keptApart(given: MeshOptions, { app }: Machine): MeshOptions {
  const isSet = given.cluster ?? given.secret ?? given.storage ?? given.seeds?.length;
  return app === undefined || isSet ? given : { ...given, cluster: `app-${app}` };
}

/** Adds where the node listens. It stays on loopback unless another machine is named. */
function placed(given: MeshOptions, read: Variables, machine: Machine): MeshOptions {
  const own = (given.listen ?? {}) as { host?: string; port?: number | string };
  const addressesOf = (texts: readonly unknown[]): string[] =>
    texts.flatMap((text) => {
      const parsed = parseAddress(String(text).replace(/^dns:(?!\/\/)/i, ""));
      return parsed.ok ? [parsed.address] : [];
    });
  const named = addressesOf([given.advertise ?? [], given.seeds ?? []].flat());
  const isAlone = named.every(isLoopbackAddress);
  const host =
    read.text("listen.host") ?? own.host ?? (isAlone ? undefined : ownHost(named, machine));
  // The advertised port may be one that is forwarded to ours.
  const seeds = addressesOf([given.seeds ?? []].flat());
  const ownAddress = seeds.find((address) => hostOf(address) === host) ?? seeds[0] ?? named[0];
  const usualPort = ownAddress ? portOf(ownAddress) : (host ?? machine.isWorker) ? PORT : 0;
  const port = read.text("listen.port") ?? own.port ?? usualPort;
  const [key, cert, ca] = ["key", "cert", "ca"].map((name) => read.file(`listen.tls.${name}File`));
  if ((key ?? cert ?? ca) === undefined) return { ...given, listen: over(own, { host, port }) };
  const context = over({}, { key, cert, ca });
  const tls = over(context, { requestCert: read.flag("listen.tls.requestCert") });
  return {
    ...given,
    listen: over(own, { host, port, tls }),
    tls: over(context, { servername: read.text("listen.tls.servername") }),
  };
}

/** The address of this machine that is among `named`, or else its only one. */
function ownHost(named: readonly string[], { devices }: Machine): string {
  const all = candidatesOf(devices());
  const listed = all.filter(({ address }) => named.some((each) => hostOf(each) === address));
  const [first, second] = listed.length > 0 ? listed : all;
  if (first && !second) return first.address;
  const addresses = all.map(({ address, device }) => `${address} (${device})`).join(", ");
  throw meshError("SM_WHICH_ADDRESS", { addresses: addresses || "none" });
}

function over<T extends object>(base: T | undefined, values: Record<string, unknown>): T {
  const set = Object.entries(values).filter(([, value]) => value !== undefined);
  return { ...base, ...Object.fromEntries(set) } as T;
}

/** `listen.tls.keyFile` is SESSION_MESH_LISTEN_TLS_KEY_FILE. */
function variableOf(key: string): string {
  return (
    PREFIX +
    key
      .replace(/([a-z0-9])([A-Z])/g, "$1_$2")
      .replaceAll(".", "_")
      .toUpperCase()
  );
}

function invalid(key: string, problem: string): Error {
  return meshError("SM_INVALID_OPTION", { option: variableOf(key), problem });
}

/** Reads variables by the keys of the sidecar's configuration. An empty one counts as not set. */
class Variables {
  readonly #all: Machine["variables"];
  readonly #asked = new Set<string>();

  constructor(all: Machine["variables"]) {
    this.#all = all;
  }

  text(key: string): string | undefined {
    const variable = variableOf(key);
    this.#asked.add(variable);
    return bare(this.#all[variable] ?? "") || undefined;
  }

  /** A number, or a text that may have a unit. */
  value(key: string): number | string | undefined {
    const text = this.text(key);
    return text !== undefined && /^\d+$/.test(text) ? Number(text) : text;
  }

  flag(key: string): boolean | undefined {
    const text = this.text(key);
    if (text === undefined) return undefined;
    if (/^(true|yes|on|1)$/i.test(text)) return true;
    if (/^(false|no|off|0)$/i.test(text)) return false;
    throw invalid(key, "must be true or false");
  }

  /** Reads a list that is separated by commas or written in JSON. */
  list(key: string): string[] | undefined {
    const items = this.text(key)?.replace(/^\[(\s*".*"\s*|)\]$/s, "$1");
    return items?.split(",").map(bare).filter(Boolean);
  }

  file(key: string): string | undefined {
    const path = this.text(key);
    try {
      return path && readFileSync(path, "utf8");
    } catch (error) {
      // The message leaves out the path, because it may be the secret itself.
      const { code } = error as NodeJS.ErrnoException;
      throw invalid(key, `names a file that cannot be read (${code})`);
    }
  }

  /** From the variable, or from the lines of a file. Only `secret` can be a list. */
  secrets(key: "secret" | "idKey"): string[] | undefined {
    const text = this.text(key);
    const file = this.file(`${key}File`);
    if (file === undefined) return key === "secret" || !text ? this.list(key) : [text];
    if (text !== undefined) throw invalid(`${key}File`, `cannot be set with ${variableOf(key)}`);
    const lines = file.split("\n").filter((line) => line.trim() !== "" && !isComment(line));
    if (lines.length === 0) throw invalid(`${key}File`, "names an empty file");
    return lines.map(bare);
  }

  unread(): string[] {
    return Object.entries(this.#all)
      .filter(([name, value]) => name.startsWith(PREFIX) && value && !this.#asked.has(name))
      .filter(([name]) => !OF_OTHERS.test(name.slice(PREFIX.length)))
      .filter(([, value = ""]) => !/^(tcp|udp|sctp):\/\//.test(value))
      .map(([name]) => name);
  }
}
