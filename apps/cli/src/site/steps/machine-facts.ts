/** What every site's command must know of a host: which machine it is, and what it has of ours. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { hostname, networkInterfaces } from "node:os";
import { join } from "node:path";
import { candidatesOf, findLocalNodes } from "session-mesh/internal";
import { CONFIG_FILE } from "../../host/layout.js";
import { setupError } from "../../host/setup-error.js";
import { readMachineConfig } from "../../machine/machine.js";
import { recordedBases } from "../../tomcat/install/instance-records.js";
import { isMeshManager, managersOf } from "../../tomcat/local/context-xml.js";
import { findBases } from "../../tomcat/local/find.js";
import { processesOf, realOf } from "../../tomcat/local/running-tomcat.js";
import { findUnit } from "../../tomcat/local/units.js";
import { installedVersion } from "./package.js";

const MESH_PORT = 7_946;

export interface Machine {
  readonly id: string;
  /** The version of the installed package. */
  readonly installed: string | undefined;
  /** Where its sidecar listens, or could. */
  readonly addresses: readonly string[];
  readonly port: number;
  /** Its sidecar's name, and a digest of the cluster's key, once it is configured. */
  readonly node: string | undefined;
  readonly cluster: string | undefined;
  /** The nodes to which its sidecar is connected. */
  readonly members: readonly string[];
}

type LocalNode = Awaited<ReturnType<typeof findLocalNodes>>["nodes"][number];

const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

export const ownAddresses = (): string[] =>
  candidatesOf(networkInterfaces()).map(({ address }) => address);

/** Clones can share their machine id and their name, but not their addresses too. */
export function machineId(): string {
  const id = existsSync("/etc/machine-id") ? readFileSync("/etc/machine-id", "utf8") : "";
  return digestOf([id, hostname(), ...ownAddresses()].join());
}

/** The report of this machine's sidecar, if it answers. */
export async function sidecarReport(): Promise<LocalNode["report"] | undefined> {
  const { nodes } = await findLocalNodes();
  return nodes.find(({ report }) => report.applications)?.report;
}

export async function describe(): Promise<Machine> {
  const config = existsSync(CONFIG_FILE) ? readMachineConfig() : undefined;
  const isAnywhere = !config || ["0.0.0.0", "::"].includes(config.listen.host);
  const report = await sidecarReport();
  return {
    id: machineId(),
    installed: installedVersion(),
    addresses: isAnywhere ? ownAddresses() : [config.listen.host],
    port: config?.listen.port ?? MESH_PORT,
    node: report?.node ?? config?.node,
    cluster: config && digestOf(`cluster ${config.idKey}`).slice(0, 16),
    members: (report?.members ?? []).filter((it) => it.state === "alive").map(({ node }) => node),
  };
}

export function isConnected(base: string): boolean {
  const file = join(base, "conf/context.xml");
  return existsSync(file) && managersOf(readFileSync(file, "latin1"), file).some(isMeshManager);
}

/** Leaves out a folder that nothing runs, such as that of the Tomcat before an update. */
export const usedBases = (): string[] =>
  [...new Set([...findBases(), ...recordedBases()].map(realOf))].filter(
    (base) => existsSync(base) && (findUnit(base) ?? processesOf(base)[0]),
  );

export const connectedBases = (): string[] => usedBases().filter(isConnected);

export function requireUnit(base: string): string {
  const unit = findUnit(base);
  if (unit === undefined) throw setupError("SM_SITE_TOMCAT_UNIT", { base });
  return unit;
}
