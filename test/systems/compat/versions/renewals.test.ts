/** P4, P11: renewals between a node of this version and one of the previous version. */
import { describe, expect, test } from "vitest";
import { CuttableNetwork } from "../../../../packages/session-mesh/src/testing/cuttable-network.js";
import { MovableClock } from "../../../../packages/session-mesh/src/testing/movable-clock.js";
import { whenOver } from "../../../kit/index.js";
import { INTEGRATIONS } from "../../../simulation/apps/returns/integrations.js";
import { buildPrevious, type Version } from "./build-previous.js";
import * as current from "./version.js";

/** Renewals wait only if the idle time is above 40 s. */
const IDLE_MS = 100_000;
const HOURS_MS = 28_800_000;

const previous = await buildPrevious();

async function start() {
  const network = new CuttableNetwork();
  const clock = new MovableClock(() => network.delivered());
  const open = async (version: Version, node: string, seeds: string[]) => {
    const options = { node, seeds, transport: network.transport(node), log: () => {} };
    const mesh = await version.createMeshOn(clock, { ...options, ackDeadlineMs: 60_000 });
    whenOver(() => mesh.close({ drain: false }));
    return new version.Keyspace(mesh, {}, clock);
  };
  const old = await open(previous!, "old", []);
  const now = await open(current, "now", [old.mesh.address]);
  await clock.advance(15_000);
  return { network, clock, old, now };
}

// Needs the version in the repository's history.
describe.skipIf(!previous).each(Object.entries(INTEGRATIONS))(
  "the integration %s",
  (_name, integration) => {
    test("P4: keeps users who only read for three idle times, on either version or both", async () => {
      const { clock, old, now } = await start();
      const users = Object.entries({ a: [now], b: [old], c: [now, old, old] });
      for (const [name] of users)
        await integration.write(name === "a" ? old : now, name, IDLE_MS, true);
      for (let click = 0; click < (3 * IDLE_MS) / 2_000; click++) {
        for (const [name, nodes] of users)
          await integration.use(nodes[click % nodes.length]!, name, IDLE_MS);
        await clock.advance(2_000);
        for (const [name] of users) {
          for (const node of [old, now]) {
            expect(await integration.leftMs(node, name), name).toBeGreaterThan(IDLE_MS - 5_000);
          }
        }
      }
      expect(old.mesh.status().fingerprint).toBe(now.mesh.status().fingerprint);
      await clock.advance(1.05 * IDLE_MS);
      for (const [name] of users) {
        for (const node of [old, now]) expect(await integration.read(node, name)).toBe("gone");
      }
    }, 60_000);

    test("M10: a read here does not undo a later idle time of the previous version", async () => {
      const { network, clock, old, now } = await start();
      await integration.write(now, "s", IDLE_MS, true);
      await clock.advance(Math.ceil((await integration.leftMs(now, "s")) - IDLE_MS + 500));
      network.stall([old.mesh.address]);
      await integration.use(now, "s", IDLE_MS);
      await clock.advance(150);
      const changed = integration.write(old, "s", HOURS_MS, false);
      await clock.advance(1_250);
      network.heal();
      await Promise.all([changed, clock.advance(1_000)]);
      for (const node of [old, now]) {
        expect(await integration.leftMs(node, "s")).toBeGreaterThan(HOURS_MS - 60_000);
      }
    });
  },
);
