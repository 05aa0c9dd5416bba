/** The address at which the other machines reach this one, and whether its ports are free. */
import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { candidatesOf, hostPort } from "session-mesh/internal";
import { say } from "../host/changes.js";
import { ask, canAsk } from "./input.js";
import { setupError } from "../host/setup-error.js";

/**
 * Chooses this machine's address: the given one, the one that leads to a seed, or the only one.
 * Otherwise it asks.
 */
export async function chooseAddress(
  given: string | undefined,
  seeds: readonly string[],
): Promise<string> {
  const candidates = candidatesOf(networkInterfaces());
  const list = candidates.map(({ address, device }) => `${address} (${device})`);
  const addresses = list.join(", ") || "none";
  if (given !== undefined) return ownAddress(given, addresses);
  for (const seed of seeds) {
    const address = await addressTowards(seed);
    if (address !== undefined) return address;
  }
  const [first] = candidates;
  if (first && candidates.length === 1) return first.address;
  if (!first || !canAsk()) throw setupError("SM_SETUP_WHICH_ADDRESS", { addresses });
  list.forEach((each, index) => say(`  ${index + 1}  ${each}`));
  const answer = await ask(
    `At which address do the other machines reach this one? [1-${list.length}] `,
  );
  if (answer === "") throw setupError("SM_SETUP_WHICH_ADDRESS", { addresses });
  return ownAddress(candidates[Number(answer) - 1]?.address ?? answer, addresses);
}

/** Takes an IP address or a host name. */
async function ownAddress(given: string, addresses: string): Promise<string> {
  const found = await lookup(given.trim().replace(/^\[|\]$/g, ""), { all: true }).catch(() => []);
  for (const { address } of found) {
    const isWildcard = address === "0.0.0.0" || address === "::";
    if (!isWildcard && (await listenProblem(address, 0)) === undefined) return address;
  }
  throw setupError("SM_SETUP_FOREIGN_ADDRESS", { given, addresses });
}

/** Asks the routing table: connecting a UDP socket sends nothing. */
async function addressTowards(seed: string): Promise<string | undefined> {
  const { hostname } = new URL(seed.includes("://") ? seed : `ws://${seed.replace(/^dns:/, "")}`);
  const found = await lookup(hostname.replace(/^\[|\]$/g, "")).catch(() => undefined);
  if (!found) return undefined;
  const socket = createSocket(found.family === 6 ? "udp6" : "udp4");
  try {
    socket.connect(9, found.address);
    await once(socket, "connect");
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}

/** Throws if the service could not listen there. `flag` chooses another port. */
export async function requireFreePort(host: string, port: number, flag: string): Promise<void> {
  const reason = await listenProblem(host, port);
  if (reason === undefined) return;
  throw setupError("SM_SETUP_PORT", { place: hostPort(host, port), reason, flag });
}

/** The code of the error, if this process cannot listen there. */
export async function listenProblem(host: string, port: number): Promise<string | undefined> {
  // Members that know this address may dial it at once.
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen(port, host), "listening");
    await once(server.close(), "close");
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

/** Whether another user's process listens on this TCP port. Only Linux tells: see proc_net(5). */
export function isPortOfOtherUser(port: number): boolean {
  const tables = ["/proc/net/tcp", "/proc/net/tcp6"].filter((file) => existsSync(file));
  const rows = tables.flatMap((file) => readFileSync(file, "utf8").split("\n"));
  return rows.some((row) => {
    const [, local = "", , state, , , , uid] = row.trim().split(/\s+/);
    const isListening = state === "0A" && Number.parseInt(local.split(":")[1] ?? "", 16) === port;
    return isListening && Number(uid) !== process.getuid?.();
  });
}
