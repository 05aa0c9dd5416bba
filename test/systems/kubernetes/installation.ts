/** One folder of deploy/kubernetes, applied in a namespace that is made for it. */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

export const FOLDERS = {
  node: { kind: "deployment", name: "app", hasSidecar: false },
  "spring-boot": { kind: "deployment", name: "app", hasSidecar: true },
  tomcat: { kind: "statefulset", name: "shop", hasSidecar: true },
  library: { kind: "statefulset", name: "app", hasSidecar: false },
};
export type Folder = keyof typeof FOLDERS;

export interface Cluster {
  readonly context: string;
  readonly registry: string;
}

export type Tally = Record<
  "users" | "requests" | "failed" | "failedLast" | "lost" | "stale",
  number
>;

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly status: { readonly podIP?: string };
}

const PATIENCE = "--timeout=10m";

/** For the controllers to see a change, and for kube-proxy to follow it. */
const REACTION_MS = 3_000;

/** All installations of a run share their keys, so that only their addresses keep them apart. */
const KEYS = [
  "secret",
  "id-key",
  "cookie-secret",
  "tomcat-key",
  "redis-password",
  "admin-token",
].map((name) => [name, randomBytes(32).toString("hex")]);

export class Installation {
  readonly namespace = `session-mesh-test-${randomBytes(4).toString("hex")}`;
  /** Every address that a pod of it has had. */
  readonly addresses = new Set<string | undefined>();
  readonly #cluster: Cluster;
  readonly #folder: Folder;
  readonly #name: string;
  readonly #workload: string;
  #isCreated = false;

  constructor(cluster: Cluster, folder: Folder) {
    this.#cluster = cluster;
    this.#folder = folder;
    this.#name = FOLDERS[folder].name;
    this.#workload = `${FOLDERS[folder].kind}/${this.#name}`;
  }

  get url(): string {
    return `http://${this.#name}.${this.namespace}/`;
  }

  async create(replicas: number): Promise<void> {
    await this.#kubectl(["create", "namespace", this.namespace]);
    this.#isCreated = true;
    const folder = join(import.meta.dirname, "../../../deploy/kubernetes", this.#folder);
    const manifests = (await this.#kubectl(["kustomize", folder]))
      .replaceAll("registry.example.org", this.#cluster.registry)
      .replace("replicas: 3", `replicas: ${replicas}`)
      .split("\n---\n")
      .filter((each) => !each.includes("kind: Secret"));
    const keys = KEYS.map(([name, value]) => `--from-literal=${name}=${value}`);
    await this.#kubectl(["create", "secret", "generic", `${this.#name}-mesh`, ...keys]);
    await this.#kubectl(["apply", "-f", "-"], manifests.join("\n---\n"));
    await this.#settle();
  }

  async remove(): Promise<void> {
    if (!this.#isCreated) return;
    this.#isCreated = false;
    await this.#kubectl(["delete", "namespace", this.namespace, "--wait=false"]);
  }

  async roll(): Promise<void> {
    await this.#kubectl(["rollout", "restart", this.#workload]);
    await this.#settle();
  }

  async scale(replicas: number): Promise<void> {
    await this.#kubectl(["scale", this.#workload, `--replicas=${replicas}`]);
    await this.#settle();
  }

  /** Evicts one pod, as `kubectl drain` does. */
  async evict(): Promise<void> {
    const name = (await this.#pods())[0]?.metadata.name;
    const path = `/api/v1/namespaces/${this.namespace}/pods/${name}/eviction`;
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
    await this.#kubectl(["create", "--raw", path, "-f", "-"], JSON.stringify(eviction));
    await this.#settle();
  }

  /** Rejects if `session-mesh status` finds a problem. */
  async status(): Promise<void> {
    const command = FOLDERS[this.#folder].hasSidecar
      ? ["-c", "session-mesh", "--", "session-mesh"]
      : ["--", "node_modules/.bin/session-mesh"];
    await this.#kubectl(["exec", this.#workload, ...command, "status"]);
  }

  logs(): Promise<string> {
    const pods = ["-l", `app=${this.#name}`];
    return this.#kubectl(["logs", ...pods, "--all-containers", "--prefix", "--tail=20"]);
  }

  /** Users need a pod, because `kubectl port-forward` would bypass the Service. */
  async addUsers(): Promise<void> {
    const image = `--image=${this.#cluster.registry}/app:1`;
    await this.#kubectl(["run", "users", image, "--", "sleep", "infinity"]);
    await this.#kubectl(["wait", "--for=condition=Ready", "pod/users", PATIENCE]);
  }

  /** Counts what users see during `action`, and in one more visit each to `lastUrl`. */
  async underUsers(action: () => Promise<void>, lastUrl = this.url): Promise<Tally> {
    const script = readFileSync(join(import.meta.dirname, "users.mjs"), "utf8");
    const node = ["node", "--input-type=module", "-e", script, this.url, lastUrl];
    const users = this.#start(["exec", "-i", "users", "--", ...node]);
    await Promise.race([users, once(users.child.stdout!, "data")]);
    await action().finally(() => users.child.stdin?.end());
    return JSON.parse((await users).stdout.replace("started", ""));
  }

  async #settle(): Promise<void> {
    let pods: Pod[];
    do {
      await sleep(REACTION_MS);
      await this.#kubectl(["rollout", "status", this.#workload, PATIENCE]);
      pods = await this.#pods();
    } while (pods.some(({ metadata }) => metadata.deletionTimestamp));
    await this.#kubectl(["wait", "--for=condition=Ready", "pods", "--all", PATIENCE]);
    for (const { status } of pods) this.addresses.add(status.podIP);
    await sleep(REACTION_MS);
  }

  async #pods(): Promise<Pod[]> {
    return JSON.parse(await this.#kubectl(["get", "pods", `-lapp=${this.#name}`, "-ojson"])).items;
  }

  async #kubectl(words: string[], input?: string): Promise<string> {
    const running = this.#start(words);
    running.child.stdin?.end(input);
    return (await running).stdout;
  }

  #start(words: string[]) {
    const place = [`--context=${this.#cluster.context}`, `--namespace=${this.namespace}`];
    return promisify(execFile)("kubectl", [...place, ...words]);
  }
}
