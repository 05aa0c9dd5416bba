/** Finds ports that a configuration would leave open to strangers, or hidden from peers. */
import { defaultReadinessDelayMs } from "session-mesh/internal";
import { errorMessage } from "../errors.js";
import type { ListenAddress } from "../protocols/listener/listener.js";
import { isLoopbackAddress, isLoopbackHost } from "../runtime/loopback.js";
import type { Config } from "./config.js";
import { ConfigError } from "./config-error.js";

/** Throws a ConfigError that says what to change. */
export function checkPlacement(config: Config): void {
  const problems = [
    ...idKeyProblems(config),
    ...redisProblems(config),
    ...memcachedProblems(config),
    ...drainProblems(config),
  ];
  if (problems.length > 0) throw new ConfigError(problems);
}

/** Whether nodes on other machines with these same settings could never find each other. */
export function hasUnknownPort({ listen, seeds }: Config): boolean {
  return listen.port === 0 && !seeds.every(isLoopbackAddress);
}

/**
 * Clients choose the names of keys. Without a secret key for the hash, an eavesdropper could guess
 * a name from its hash.
 */
function idKeyProblems({ idKey, listen, advertise, seeds }: Config): string[] {
  if (idKey !== undefined) return [];
  const outside = [
    ...(isLoopbackHost(listen.host) ? [] : [listen.host]),
    ...[advertise ?? [], seeds].flat().filter((address) => !isLoopbackAddress(address)),
  ].at(0);
  if (outside === undefined) return [];
  return [errorMessage("SM_CONFIG_ID_KEY_REQUIRED", { place: outside })];
}

function redisProblems({ redis }: Config): string[] {
  if (redis.password !== undefined || redis.allowUnauthenticated) return [];
  return openHosts(redis.listen).map((host) =>
    errorMessage("SM_CONFIG_PASSWORD_REQUIRED", { host }),
  );
}

function memcachedProblems({ memcached }: Config): string[] {
  if (!memcached || memcached.allowUnauthenticated) return [];
  return openHosts(memcached.listen).map((host) =>
    errorMessage("SM_CONFIG_MEMCACHED_OPEN", { host }),
  );
}

function openHosts(addresses: readonly ListenAddress[]): string[] {
  return addresses
    .flatMap((address) => ("host" in address ? [address.host] : []))
    .filter((host) => !isLoopbackHost(host));
}

function drainProblems({ drain }: Config): string[] {
  const { deadlineMs, readinessDelayMs = defaultReadinessDelayMs(deadlineMs) } = drain;
  if (deadlineMs >= readinessDelayMs + 5_000) return [];
  return [errorMessage("SM_CONFIG_DRAIN_TOO_SHORT", { deadlineMs, readinessDelayMs })];
}
