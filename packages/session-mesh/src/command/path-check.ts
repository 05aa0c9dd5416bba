/** Tests the paths between a machine that is about to join and its seeds, without joining. */
import { setTimeout as delay } from "node:timers/promises";
import { decodeFrame, type Millis } from "@session-mesh/core";
import { checkOptions, type MeshOptions } from "../settings/options.js";
import {
  bareLinks,
  checkText,
  type Endpoint,
  isCheckFrame,
  visit,
} from "../transports/dial-back.js";
import { createCredentials } from "../transports/handshake.js";
import { nodeCrypto } from "../transports/node-crypto.js";
import { createWebSocketTransport } from "../transports/ws.js";

const RETRY_MS: Millis = 500;

/** The result of testing one seed. */
export type PathCheck = {
  readonly seed: string;
  /** The name of the node that has answered there. */
  readonly node?: string | undefined;
} & (
  | { readonly result: "ok" }
  | { readonly result: "unreachable" | "no-way-back" | "refused"; readonly reason: string }
  | { readonly result: "clock"; readonly aheadMs: Millis }
);

/**
 * Tests whether this machine and its seeds can reach each other, without joining. It listens as the
 * node would, and tries the seeds until one answers or `waitMs` is over.
 */
export async function checkPaths(options: MeshOptions, waitMs: Millis): Promise<PathCheck[]> {
  const { cluster, secrets, listen, limits, tls, seeds, advertise } = checkOptions(options);
  const endpoint: Endpoint = {
    credentials: createCredentials(cluster, secrets, nodeCrypto),
    transport: createWebSocketTransport(listen, { frameBytesMax: limits.frameBytesMax, tls }),
  };
  const links = bareLinks(endpoint, {
    received: (link) => links.close(link, "this machine has not joined yet"),
  });
  const untilMs = performance.now() + waitMs;
  try {
    const listening = await links.listen();
    const own = { address: advertise ?? listening, clockMarginMs: limits.clockMarginMs };
    for (;;) {
      const checks = await Promise.all(seeds.map((seed) => checkPath(endpoint, seed, own)));
      const isSilent = checks.every(({ result }) => result === "unreachable");
      if (!isSilent || performance.now() > untilMs) return checks;
      await delay(RETRY_MS);
    }
  } finally {
    await links.closeAll("checked");
  }
}

async function checkPath(
  endpoint: Endpoint,
  seed: string,
  { address, clockMarginMs }: { address: string; clockMarginMs: Millis },
): Promise<PathCheck> {
  let wayBack: { failure?: string } = { failure: "no answer" };
  let aheadMs = 0;
  let node: string | undefined;
  const heard = (frame: Uint8Array): void => {
    const message = isCheckFrame(frame) ? undefined : decodeFrame(frame);
    if (!message) wayBack = JSON.parse(checkText(frame));
    if (message?.type !== "hello") return;
    aheadMs = message.wallMs - Date.now();
    node = message.member.node;
  };
  const failure = await visit(endpoint, seed, { address, heard });
  if (failure) {
    const result = failure.code === "unreachable" ? failure.code : "refused";
    return { seed, result, reason: failure.detail };
  }
  if (Math.abs(aheadMs) > clockMarginMs) return { seed, node, result: "clock", aheadMs };
  if (wayBack.failure !== undefined)
    return { seed, node, result: "no-way-back", reason: wayBack.failure };
  return { seed, node, result: "ok" };
}
