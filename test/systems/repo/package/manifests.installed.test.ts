/**
 * The files of deploy/. No container engine runs here, so a pod is a machine of machines.ts that
 * runs the container's own command, variables and probes, as its user and with a read-only root.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { load, loadAll } from "js-yaml";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { loadConfig } from "../../../../packages/sidecar/src/config/load.js";
import {
  closedLater,
  MINUTES,
  type Program,
  scratchDirectory,
  tempFolder,
  whyNoNamespaces,
} from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import { copyPackages, openSite, type Server } from "../../../kit/sites/machines.js";

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly fieldRef?: { readonly fieldPath: string };
    readonly secretKeyRef?: { readonly name: string; readonly key: string };
  };
}

interface Probe {
  readonly httpGet: { readonly path: string; readonly port: number };
}

interface Container extends Record<"startupProbe" | "readinessProbe" | "livenessProbe", Probe> {
  readonly command: readonly string[];
  readonly env: readonly Variable[];
  readonly securityContext: { readonly readOnlyRootFilesystem: boolean };
  readonly resources: { readonly limits?: { readonly memory?: string } };
  readonly volumeMounts: readonly { readonly mountPath: string }[];
}

interface PodSpec {
  readonly securityContext: { readonly runAsUser: number };
  readonly initContainers?: readonly Container[];
  readonly containers: readonly Container[];
}

interface Resource {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly stringData?: Readonly<Record<string, string>>;
  readonly spec?: { readonly clusterIP?: string; readonly template?: { readonly spec: PodSpec } };
}

const whyNot = await whyNoNamespaces();
if (whyNot) process.stderr.write(`The manifests are not run: ${whyNot}\n`);

const read = (path: string): string => readFileSync(join(ROOT, "deploy", path), "utf8");
const scratch = scratchDirectory();
afterAll(() => scratch.remove());

class Manifests {
  readonly resources: readonly Resource[];
  readonly pod: PodSpec;
  /** The one that runs a node. */
  readonly container: Container;
  readonly #secrets = new Map<string, string>();

  constructor(folder: string) {
    const { resources } = load(read(`kubernetes/${folder}/kustomization.yaml`)) as {
      resources: string[];
    };
    this.resources = resources.flatMap(
      (file) => loadAll(read(`kubernetes/${folder}/${file}`)) as Resource[],
    );
    this.pod = this.resources.find(({ spec }) => spec?.template)?.spec?.template?.spec as PodSpec;
    this.container = (this.pod.initContainers ?? this.pod.containers)[0] as Container;
    for (const { metadata, stringData = {} } of this.resources) {
      for (const key of Object.keys(stringData)) {
        this.#secrets.set(`${metadata.name}/${key}`, randomBytes(16).toString("hex"));
      }
    }
  }

  variables(name: string, address: string): Record<string, string | undefined> {
    const fields: Record<string, string> = { "metadata.name": name, "status.podIP": address };
    const valueOf = ({ value, valueFrom: { fieldRef, secretKeyRef: ref } = {} }: Variable) =>
      value ??
      (ref ? this.#secrets.get(`${ref.name}/${ref.key}`) : fields[fieldRef?.fieldPath ?? ""]);
    return Object.fromEntries(this.container.env.map((each) => [each.name, valueOf(each)]));
  }

  async start(server: Server, name: string, address: string): Promise<Program> {
    const user = this.pod.securityContext.runAsUser;
    const variables = {
      KUBERNETES_SERVICE_HOST: "10.96.0.1",
      // What a Service named session-mesh-admin adds.
      SESSION_MESH_ADMIN_SERVICE_HOST: "10.96.0.7",
      ...this.variables(name, address),
    };
    const mounts = this.container.volumeMounts.map(({ mountPath }) => mountPath);
    await server.run(`mkdir -p ${mounts.join(" ")}`);
    const script = [
      "cd /app",
      "mount -o remount,bind,ro /",
      ...mounts.map((path) => `mount -t tmpfs tmpfs ${path}`),
      ...Object.entries(variables).map(([variable, value]) => `export ${variable}=${value ?? ""}`),
      `exec setpriv --reuid ${user} --regid ${user} --clear-groups ${this.container.command.join(" ")}`,
    ];
    return server.start(`unshare --mount sh -ec '${script.join("; ")}'`);
  }
}

test.each(["library", "tomcat"])("the manifests for %s are complete and locked down", (folder) => {
  const { resources, pod } = new Manifests(folder);
  expect(resources.map(({ kind }) => kind).sort()).toEqual([
    "NetworkPolicy",
    "PodDisruptionBudget",
    "Secret",
    "Service",
    "Service",
    "StatefulSet",
  ]);
  expect(pod.securityContext).toMatchObject({ runAsNonRoot: true });
  for (const container of [...(pod.initContainers ?? []), ...pod.containers]) {
    expect(container.securityContext.readOnlyRootFilesystem).toBe(true);
    expect(container.resources.limits?.memory).toMatch(/^\d+[MG]i$/);
  }
  // A key that is too short to be accepted cannot go into production by mistake.
  const examples = resources.flatMap(({ stringData = {} }) => Object.values(stringData));
  expect(examples.filter((value) => value.length >= 16)).toEqual([]);
});

test.each(["node", "spring-boot"])("the guide makes each key that %s uses", (folder) => {
  const { resources, pod } = new Manifests(folder);
  const guide = read("../docs/guides/CONTAINERS.md");
  const used = JSON.stringify(pod).match(/(?<="key":")[^"]+/g) ?? [];
  expect(used).toContain("secret");
  expect(/for key in (.*); do/.exec(guide)?.[1]?.split(" ")).toEqual(expect.arrayContaining(used));
  // Applying one would replace the installation's keys.
  expect(resources.map(({ kind }) => kind)).not.toContain("Secret");
});

test("Compose can wait for each replaced container, and keeps those with the addresses", () => {
  type Service = { image: string; healthcheck?: object };
  const { services } = load(read("compose.yaml")) as { services: Record<string, Service> };
  for (const name of ["sidecar-1", "sidecar-2", "tomcat-1", "tomcat-2"]) {
    expect(services[name]?.healthcheck).toHaveProperty("test");
    expect(services[name]?.image).not.toBe(services[name.replace(/^\w+/, "machine")]?.image);
  }
});

describe.skipIf(whyNot)("pods", { timeout: 5 * MINUTES }, () => {
  beforeAll(async () => {
    copyPackages(scratch.path, ".tar.gz");
    buildSync({
      stdin: { contents: read("app/server.mjs"), resolveDir: join(ROOT, "test") },
      outfile: join(scratch.path, "server.mjs"),
      bundle: true,
      platform: "node",
      format: "esm",
      conditions: ["session-mesh-source"],
      mainFields: ["module", "main"],
      banner: { js: 'const require = process.getBuiltinModule("module").createRequire("/app/");' },
    });
  }, 10 * MINUTES);

  test.each([
    ["library", "IPv4"],
    ["library", "IPv6"],
    ["tomcat", "IPv4"],
    ["tomcat", "IPv6"],
  ])("of %s share sessions over %s, pass their probes, and drain", async (folder, family) => {
    const manifests = new Manifests(folder);
    const site = closedLater(await openSite(2));
    const [one, two] = site.servers as [Server, Server];
    const addressOf = (server: Server): string =>
      family === "IPv4" ? server.address : server.address.replace("10.0.0.", "fd00::");
    const origin = (server: Server): string =>
      `http://${addressOf(server).replace(/.*:.*/, "[$&]")}`;
    const service = manifests.resources.find(({ spec }) => spec?.clusterIP === "None")?.metadata
      .name;
    const pods: Program[] = [];
    for (const [index, server] of site.servers.entries()) {
      for (const file of readdirSync(scratch.path)) server.upload(join(scratch.path, file));
      await server.run(`
        tar -C /opt -xzf *.tar.gz; ln -s /opt/session-mesh-*/bin/* /opt/session-mesh-*/runtime/node /usr/bin
        mkdir -p /app; mv server.mjs /app; echo '{}' >/package.json
        ${family === "IPv6" ? `ip address add ${addressOf(server)}/64 dev $(ip -br -4 address show scope global | grep -o '^[^@ ]*') nodad` : ""}
        printf '%s ${service}\\n' ${site.servers.map(addressOf).join(" ")} >>/etc/hosts; echo multi on >/etc/host.conf`);
      pods.push(await manifests.start(server, `pod-${index}`, addressOf(server)));
    }
    const { startupProbe, readinessProbe, livenessProbe } = manifests.container;
    for (const [index, server] of site.servers.entries()) {
      for (const { httpGet } of [startupProbe, readinessProbe, livenessProbe]) {
        // From the other machine, as the kubelet is no local client.
        const probe = `curl -gfs ${origin(server)}:${httpGet.port}${httpGet.path} || ! sleep 0.2`;
        const passes = async () => (await (server === one ? two : one).try(probe)).code === 0;
        await pods[index]?.until(`${httpGet.path} passes`, passes, 2 * MINUTES);
      }
    }
    const variables = manifests.variables("", "");
    const password = variables["SESSION_MESH_REDIS_PASSWORD"];
    const count = (server: Server): Promise<string> =>
      folder === "library"
        ? two.run(`curl -gfsS -H 'Host: app' -b jar -c jar ${origin(server)}:3000/`)
        : server.run(`REDISCLI_AUTH=${password} redis-cli INCR views`);
    expect(await count(one)).toMatch(/^1\s/);
    if (folder === "tomcat") {
      expect(await two.run(`curl -gs ${origin(one)}:9464/readyz`)).toBe("");
      expect(await two.run(`curl -gs ${origin(one)}:9464/status`)).toContain("SM_HTTP_TOKEN");
      // This is where `kubectl port-forward` connects.
      const token = `-H 'Authorization: Bearer ${variables["SESSION_MESH_ADMIN_TOKEN"]}'`;
      expect(await one.run("curl -fs 127.0.0.1:9464/visualizer/")).toContain("<script");
      await one.run(`curl -fs ${token} 127.0.0.1:9464/status`);
    }
    expect(await pods[0]?.stop("SIGTERM"), pods[0]?.output).toBe(0);
    expect(await count(two)).toMatch(/^2\s/);
  });
});

test("the sidecars of the Compose file have valid settings, and the secrets that they name", () => {
  type Service = { environment?: Record<string, string>; secrets: string[]; network_mode?: string };
  const { services } = load(read("compose.yaml")) as { services: Record<string, Service> };
  const sidecars = Object.entries(services).filter(([name]) => name.startsWith("sidecar"));
  expect(sidecars).toHaveLength(2);
  for (const [name, { environment, secrets }] of sidecars) {
    const folder = tempFolder();
    for (const secret of secrets)
      writeFileSync(join(folder, secret), randomBytes(32).toString("hex"));
    const moved = JSON.parse(JSON.stringify(environment).replaceAll("/run/secrets", folder));
    const { config, warnings } = loadConfig({ environment: moved, flags: {} });
    // A container that restarts gets a new network, so neither of the two may own it.
    const machine = name.replace("sidecar", "machine");
    for (const user of [name, name.replace("sidecar", "tomcat")]) {
      expect(services[user]?.network_mode).toBe(`service:${machine}`);
    }
    expect([config.advertise, warnings]).toEqual([`${machine}:7946`, []]);
    expect(config.seeds).toContain(config.advertise);
  }
});

test("the files name the version of this release", () => {
  const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const found = execFileSync(
    "grep",
    ["-rhoE", '(session-mesh[-_:]|newTag: ")[0-9]+\\.[0-9]+\\.[0-9]+', "deploy"],
    { cwd: ROOT, encoding: "utf8" },
  );
  expect(new Set(found.match(/[\d.]+$/gm))).toEqual(new Set([version]));
});

// The sidecar's unit is verified where its program is installed, in deploy-systemd.test.ts.
test.skipIf(spawnSync("systemd-analyze", ["--version"]).error)(
  "systemd accepts the app's unit",
  () => {
    const verify = ["verify", join(ROOT, "deploy/systemd/app.service")];
    expect(spawnSync("systemd-analyze", verify, { encoding: "utf8" })).toMatchObject({
      status: 0,
      stderr: "",
    });
    expect(read("systemd/app.service")).toMatch(/^After=network-online\.target/m);
  },
);
