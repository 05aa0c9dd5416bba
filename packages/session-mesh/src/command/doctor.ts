/** `session-mesh doctor`: checks a node's options, storage and paths to its peers, without joining. */
import { setTimeout as delay } from "node:timers/promises";
import { decodeFrame, type Millis, withoutSecrets } from "@session-mesh/core";
import { errorMessage } from "../messages/errors.js";
import { MeshError } from "../messages/mesh-error.js";
import { isLoopbackAddress } from "../values/addresses.js";
import { REFUSAL_REMEDIES } from "../messages/log-lines.js";
import { deriveNamingKeys } from "../transports/naming-keys.js";
import { beginLine, duration } from "../messages/finding.js";
import type { ClusterReport } from "../health/cluster-view.js";
import type { NodeReport } from "../health/node-report.js";
import { lookupFailure } from "../health/peer-problems.js";
import { checkManifest } from "../storage/manifest.js";
import {
  type CheckedOptions,
  checkOptions,
  checkPlacement,
  type MeshOptions,
} from "../settings/options.js";
import { falseSecrets } from "../settings/false-secrets.js";
import {
  bareLinks,
  checkText,
  DialBack,
  type Endpoint,
  type Identity,
  isCheckFrame,
  visit,
} from "../transports/dial-back.js";
import { createCredentials } from "../transports/handshake.js";
import { nodeCrypto } from "../transports/node-crypto.js";
import { createWebSocketTransport } from "../transports/ws.js";
import { findLocalNodes } from "./node-client.js";
import { type Check, counted, EXIT, type Outcome } from "./output.js";
import { askCluster, problemLine } from "./status.js";

const RETRY_MS: Millis = 500;

/** Enough to read a large storage. */
const STORAGE_MS: Millis = 60_000;

/**
 * How long to keep listening, because a doctor on another machine may need this one for its next
 * attempt.
 */
const LINGER_MS: Millis = 2_500;

export type { Check };

/** The checks of the app servers that should report to a sidecar. */
export interface ApplicationChecks {
  ofRunning(report: NodeReport, cluster: ClusterReport): Check[];
  /** `stuck` describes a local node that does not answer, which may be this one. */
  ofStopped(stuck: string | undefined): Check[];
}

/** A node to examine. */
export interface DoctorTarget {
  readonly options: MeshOptions;
  readonly applications?: ApplicationChecks;
  /** The checks of the program around the node, which may be running. */
  checks?(isRunning: boolean): Promise<Check[]>;
}

/** Waits up to `waitMs` for seeds that do not answer yet. */
export async function doctor(read: () => Promise<DoctorTarget>, waitMs: Millis): Promise<Outcome> {
  let target: DoctorTarget;
  let options: CheckedOptions;
  try {
    target = await read();
    options = checkOptions(target.options);
    checkPlacement(options);
  } catch (error) {
    const lines = (error as Error).message.split("\n");
    return { ...outcomeOf(lines.map((text) => ({ result: "failed", text }))), code: EXIT.usage };
  }
  const examination = new Examination(options);
  const ofNetwork = await examination.run(waitMs, target.applications);
  // A hung disk must not keep the other results back.
  const hung = { result: "failed", text: "The storage does not answer. Check its disk." } as const;
  const ofStorage = checkStorage(options);
  return outcomeOf([
    { result: "ok", text: "The configuration is valid." },
    ...(await Promise.race([ofStorage, delay(STORAGE_MS, [hung], { ref: false })])),
    ...((await target.checks?.(examination.isRunning)) ?? []),
    ...ofNetwork,
  ]);
}

async function checkStorage({ storage, cluster, idKey }: CheckedOptions): Promise<Check[]> {
  if (!storage) return [];
  if (!storage.check) return [{ result: "untested", text: `The storage in ${storage.place}.` }];
  try {
    const manifest = await storage.check();
    const owner = { cluster, idKey: deriveNamingKeys(cluster, idKey, nodeCrypto).idKey };
    if (manifest) checkManifest(manifest, storage.place, owner);
    return [{ result: "ok", text: `The storage in ${storage.place} can be read and written.` }];
  } catch (error) {
    return [{ result: "failed", text: (error as Error).message.replace("[session-mesh] ", "") }];
  }
}

function outcomeOf(found: readonly Check[]): Outcome {
  const checks = found.map((check) => ({ ...check, text: withoutSecrets(check.text) }));
  const failed = checks.filter(({ result }) => result === "failed").length;
  const warnings = checks.filter(({ result }) => result === "warning").length;
  const calm = warnings > 0 ? `${counted(warnings, "warning")}.` : "No check failed.";
  const headline = failed > 0 ? `${counted(failed, "check")} failed.` : calm;
  const lines = [headline, "", ...checks.map(({ result, text }) => `${result.padEnd(9)}${text}`)];
  return {
    code: failed > 0 ? EXIT.problem : EXIT.ok,
    json: { checks },
    lines,
    isWarning: warnings > 0,
  };
}

type LocalNodes = Awaited<ReturnType<typeof findLocalNodes>>;

const NO_NODES: LocalNodes = { nodes: [], frozen: [], dead: [], full: [] };

const addressOf = ({ members }: NodeReport): string | undefined => members[0]?.address;

/** A local node that holds its port and does not answer must not be taken for another program. */
function stuckNode({ frozen, full }: LocalNodes): string | undefined {
  if (frozen.length > 0) return errorMessage("SM_CLI_NODE_FROZEN", { pid: frozen.join(", ") });
  return full.length > 0 ? errorMessage("SM_CLI_NODE_FULL", { pid: full.join(", ") }) : undefined;
}

class Examination {
  /** The node that the options describe. */
  isRunning = false;
  readonly #options: CheckedOptions;
  readonly #endpoint: Endpoint;
  readonly #idKeyHashes: Identity["idKeyHashes"];
  readonly #checks: Check[] = [];
  #address = "";
  #mayBeNeeded = false;
  /** Neither this process nor a node listens at the address, so no peer can dial it. */
  #isPortUnreachable = false;

  constructor(options: CheckedOptions) {
    const { cluster, secrets, idKey, listen, limits, tls } = options;
    this.#options = options;
    for (const found of falseSecrets("", { secret: secrets, idKey })) {
      this.#checks.push({ result: "failed", text: beginLine(found) });
    }
    this.#idKeyHashes = deriveNamingKeys(cluster, idKey, nodeCrypto).idKeyHashes;
    this.#endpoint = {
      credentials: createCredentials(cluster, secrets, nodeCrypto),
      transport: createWebSocketTransport(listen, { frameBytesMax: limits.frameBytesMax, tls }),
    };
  }

  async run(waitMs: Millis, applications: ApplicationChecks | undefined): Promise<Check[]> {
    const dialBack = new DialBack(this.#endpoint);
    const identify = (): Identity => ({
      address: this.#address,
      wallMs: Date.now(),
      idKeyHashes: this.#idKeyHashes,
    });
    const links = bareLinks(this.#endpoint, {
      received: (link, frame) => {
        if (isCheckFrame(frame))
          dialBack.answer(frame, (answer) => links.send(link, answer), identify);
        else links.close(link, "this is a doctor, not a node");
      },
    });
    try {
      const listening = await links.listen().catch((error: Error) => this.#findOwnNode(error));
      this.#address = this.#options.advertise ?? listening;
      const seeds = this.#options.seeds.filter((seed) => seed !== this.#address);
      const untilMs = performance.now() + waitMs;
      await Promise.all(seeds.map((seed) => this.#examine(seed, untilMs)));
      if (seeds.length === 0)
        this.#checks.push({
          result: "untested",
          text: "The network: `seeds` names no other node.",
        });
      if (seeds.length === 0) await delay(waitMs);
      else if (this.#mayBeNeeded) await delay(LINGER_MS);
    } finally {
      await links.closeAll("checked");
    }
    return [...this.#checks, ...(await this.#problemsOfOwnNode(applications))];
  }

  /** If the node that this file configures is running, its problems fail the examination. */
  async #problemsOfOwnNode(applications: ApplicationChecks | undefined): Promise<Check[]> {
    // An unusable control folder matters only if the node is known to run.
    const local = await findLocalNodes().catch((error: Error) => {
      if (this.isRunning) throw error;
      return NO_NODES;
    });
    const named = this.#namedIn(local);
    if (!this.isRunning && !named) return applications?.ofStopped(stuckNode(local)) ?? [];
    const own =
      (this.isRunning && local.nodes.find(({ report }) => addressOf(report) === this.#address)) ||
      named;
    this.isRunning = true;
    if (!own) {
      const remedy =
        process.platform === "win32"
          ? "give `status` the address of its admin server"
          : "run this as its user, on its machine";
      return [{ result: "untested", text: `The problems of the running node: ${remedy}.` }];
    }
    const cluster = await askCluster(own.target);
    const checks = cluster.problems.map((it): Check => ({
      result: "failed",
      text: problemLine(it),
    }));
    if (checks.length === 0)
      checks.push({ result: "ok", text: "The running node has no problem." });
    const ofApplications = applications?.ofRunning(own.report, cluster) ?? [];
    return [...this.#compareAddress(own.report), ...checks, ...ofApplications];
  }

  /** A node keeps its name when its address changes. */
  #namedIn({ nodes }: LocalNodes): LocalNodes["nodes"][number] | undefined {
    const { node, cluster } = this.#options;
    return nodes.find(({ report }) => report.node === node && report.cluster === cluster);
  }

  #compareAddress(report: NodeReport): Check[] {
    const { listen } = this.#options;
    // Port 0 gives another address at each start.
    if (!("port" in listen) || listen.port === 0 || addressOf(report) === this.#address) return [];
    const text = `This node runs at ${addressOf(report)}, but its configuration says ${this.#address}. Restart it to apply the configuration. If this machine has moved, \`session-mesh confirm moved\` does that for a sidecar.`;
    return [{ result: "warning", text }];
  }

  /** The port may be taken by the node that this file configures. */
  async #findOwnNode(error: Error): Promise<string> {
    const { listen, advertise } = this.#options;
    if (!("port" in listen)) throw error;
    const host = listen.host.includes(":") ? `[${listen.host}]` : listen.host;
    const address = advertise ?? `${listen.tls ? "wss" : "ws"}://${host}:${listen.port}`;
    const failure = await visit(this.#endpoint, address);
    this.isRunning = failure?.code !== "unreachable";
    this.#isPortUnreachable = !this.isRunning;
    if (this.#isPortUnreachable) {
      const isPortTaken = error instanceof MeshError && error.id === "SM_PORT_IN_USE";
      const local = isPortTaken ? await findLocalNodes() : NO_NODES;
      const ofHolder = this.#namedIn(local)
        ? `This node runs, but nothing answers at ${address}. Correct \`advertise\` or \`listen\`, and restart it.`
        : stuckNode(local);
      const reason = ofHolder ?? error.message.replace("[session-mesh] ", "");
      this.#checks.push({ result: "failed", text: reason });
      return address;
    }
    const ofOther = `The node that runs at ${address} does not match this configuration (${failure?.detail}). A node reads its configuration only when it starts.`;
    this.#check(!failure, `A node of this cluster runs at ${address}.`, ofOther);
    return address;
  }

  async #examine(seed: string, untilMs: Millis): Promise<void> {
    const got: {
      identity?: Identity;
      atMs?: Millis;
      answer?: { failure?: string; identity?: Identity };
    } = {};
    const heard = (frame: Uint8Array): void => {
      const hello = isCheckFrame(frame) ? undefined : decodeFrame(frame);
      if (!hello) got.answer = JSON.parse(checkText(frame));
      const identity =
        hello?.type === "hello"
          ? { address: hello.member.address, wallMs: hello.wallMs, idKeyHashes: hello.idKeyHashes }
          : got.answer?.identity;
      if (identity) Object.assign(got, { identity, atMs: Date.now() });
    };
    const back = this.#isPortUnreachable ? undefined : { address: this.#address, heard };
    let failure = await visit(this.#endpoint, seed, back);
    while (failure?.code === "unreachable" && performance.now() < untilMs) {
      await delay(RETRY_MS);
      failure = await visit(this.#endpoint, seed, back);
    }
    if (got.answer?.identity || (failure && failure.code !== "unreachable"))
      this.#mayBeNeeded = true;
    if (failure) {
      const ofSilence = lookupFailure(failure.detail)
        ? "Check the DNS, and the spelling of the name."
        : "Start a node or a doctor there, and open the port.";
      const remedy = failure.code === "unreachable" ? ofSilence : REFUSAL_REMEDIES[failure.code];
      this.#checks.push({ result: "failed", text: `${seed}: ${failure.detail}. ${remedy}` });
      return;
    }
    this.#checks.push({ result: "ok", text: `${seed} answers, with the same cluster and secret.` });
    if (this.#isPortUnreachable) return;
    if (isLoopbackAddress(this.#address) && !isLoopbackAddress(seed)) {
      this.#checks.push({
        result: "failed",
        text: `Other machines cannot dial ${this.#address}. Set \`listen.host\` or \`advertise\`.`,
      });
    } else if (got.answer) {
      const reason = got.answer.failure;
      this.#check(
        reason === undefined,
        `${seed} can dial ${this.#address}.`,
        `${seed} cannot dial ${this.#address} (${reason}). Correct \`advertise\`, or open the port.`,
      );
    } else
      this.#checks.push({
        result: "untested",
        text: `${seed} did not dial back.`,
      });
    if (got.identity) await this.#compare(seed, got.identity, got.atMs ?? Date.now());
  }

  async #compare(
    seed: string,
    { address, wallMs, idKeyHashes }: Identity,
    atMs: Millis,
  ): Promise<void> {
    this.#check(
      idKeyHashes?.exact === this.#idKeyHashes?.exact,
      `${seed} has the same idKey.`,
      `${seed} has another idKey. ${REFUSAL_REMEDIES["id-key"]}`,
    );
    const offMs = Math.abs(wallMs - atMs);
    const clock = `The clock of ${seed} is ${duration(offMs)} ${wallMs > atMs ? "ahead" : "behind"}.`;
    this.#check(
      offMs <= this.#options.limits.clockMarginMs,
      clock,
      `${clock} ${REFUSAL_REMEDIES.clock}`,
    );
    if (address === seed) return;
    const says = `${seed} advertises ${address}`;
    this.#check(
      !(await visit(this.#endpoint, address)),
      `${says}, which answers.`,
      `${says}, which does not answer. Correct its \`advertise\`.`,
    );
  }

  #check(isOk: boolean, ok: string, failed: string): void {
    this.#checks.push(isOk ? { result: "ok", text: ok } : { result: "failed", text: failed });
  }
}
