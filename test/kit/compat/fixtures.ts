/** Opens what the releases have stored. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { createMemoryNetwork, type MeshOptions } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";
import { freezeDate } from "../frozen-date.js";
import { type TestListener, openListenerOn } from "../sidecars/redis-listener.js";
import { PATIENT, startNode, tempFolder, whenOver } from "../index.js";
import { ROOT } from "../sources.js";
import { type About, CLUSTER } from "./content.js";

/** Each folder there is named after the release that wrote it. */
const STORED = join(ROOT, "test/quick/compat/stored");

export interface Fixture extends About {
  readonly version: string;
  readonly folder: string;
}

export const FIXTURES: readonly Fixture[] = readdirSync(STORED)
  .filter((name) => /^\d/.test(name))
  .map((version) => {
    const folder = join(STORED, version);
    return { version, folder, ...JSON.parse(readFileSync(join(folder, "about.json"), "utf8")) };
  });

/** Sets the date to shortly after the fixture was written, so that nothing in it has expired. */
export function goBackTo({ writtenAt }: Fixture, laterMs = 60_000): void {
  freezeDate().advance(Date.parse(writtenAt) + laterMs - Date.now());
}

/** A data directory as the release left it. */
export function unpack({ folder }: Fixture, how: "stopped" | "crashed"): string {
  const dataDir = tempFolder();
  for (const name of readdirSync(join(folder, how))) {
    const bytes = gunzipSync(readFileSync(join(folder, how, name)));
    writeFileSync(join(dataDir, basename(name, ".gz")), bytes, { mode: 0o600 });
  }
  return dataDir;
}

/** Starts a node of this version with a Redis port. It cannot dial the peers that the data names. */
export async function startOn(dataDir: string, options: MeshOptions = {}): Promise<TestListener> {
  const transport = createMemoryNetwork().transport("a");
  const storage = createLmdbStorage({ dataDir });
  const mesh = await startNode({
    ...PATIENT,
    ...CLUSTER,
    node: "a",
    transport,
    storage,
    ...options,
  });
  const listener = await openListenerOn(mesh);
  whenOver(listener.close);
  return listener;
}
