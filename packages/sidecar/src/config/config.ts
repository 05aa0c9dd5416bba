/** The configuration as the rest of the program sees it: checked, and with its defaults. */
import type { Limits } from "session-mesh";
import type { KeyspaceOptions } from "../keyspace/keyspace.js";
import type { RedisSettings } from "../protocols/resp/redis-settings.js";
import type { ListenAddress } from "../protocols/listener/listener.js";
import type { MemcachedSettings } from "../protocols/memcached/server.js";

/** Files of TLS between nodes. */
export interface TlsFiles {
  readonly keyFile: string;
  readonly certFile: string;
  readonly caFile?: string | undefined;
  readonly requestCert: boolean;
  readonly servername?: string | undefined;
}

/** This node's configuration. Secrets from files have already been read into their own keys. */
export interface Config {
  readonly node?: string | undefined;
  readonly cluster: string;
  readonly listen: {
    readonly host: string;
    readonly port: number;
    readonly tls?: TlsFiles | undefined;
  };
  readonly advertise?: string | undefined;
  readonly seeds: readonly string[];
  readonly peersFile?: string | undefined;
  readonly discovery: {
    readonly servers?: readonly string[] | undefined;
    readonly intervalMs: number;
  };
  readonly secret?: string | readonly string[] | undefined;
  readonly secretFile?: string | undefined;
  readonly idKey?: string | undefined;
  readonly idKeyFile?: string | undefined;
  readonly zone?: string | undefined;
  readonly ackDeadlineMs?: number | undefined;
  readonly joinGraceMs?: number | undefined;
  readonly requirePeers: boolean;
  readonly warmUpMs: number;
  readonly runAs?: string | undefined;
  readonly limits: { readonly [Name in keyof Limits]?: number | undefined };
  readonly storage?:
    | { readonly dataDir: string; readonly durability: "disk" | "memory" }
    | undefined;
  readonly admin?: AdminConfig | undefined;
  readonly redis: RedisConfig;
  readonly memcached?: MemcachedConfig | undefined;
  readonly keys: Required<Omit<KeyspaceOptions, "localKeys">> & Pick<KeyspaceOptions, "localKeys">;
  readonly drain: {
    readonly readinessDelayMs?: number | undefined;
    readonly deadlineMs: number;
    readonly awaitSuccessor?: boolean | undefined;
  };
}

/** Where the admin listens, and its access rules. */
export interface AdminConfig {
  readonly host: string;
  readonly port: number;
  readonly token?: string | readonly string[] | undefined;
  readonly tokenFile?: string | undefined;
  readonly hosts?: readonly string[] | undefined;
  readonly origins?: readonly string[] | undefined;
  readonly url?: string | undefined;
  readonly openProbes: boolean;
  readonly visualizer?: boolean | undefined;
}

interface MemcachedConfig extends MemcachedSettings {
  readonly listen: readonly ListenAddress[];
  readonly allowUnauthenticated: boolean;
}

/** The Redis port: where it listens, its credentials, and its bounds. */
export interface RedisConfig extends Omit<RedisSettings, "password"> {
  readonly listen: readonly ListenAddress[];
  readonly password?: string | undefined;
  readonly passwordFile?: string | undefined;
  readonly allowUnauthenticated: boolean;
}
