/**
 * Two nodes of this version and one of the previous in one cluster, and whether any of them had to complain.
 */
import { createMesh, type Event, type Mesh, type MeshOptions } from "session-mesh";
import { expect, vi } from "vitest";
import { untilLinked } from "../../../kit/nodes/links.js";
import type { Release } from "./build-release.js";

/** What proves membership, and signs cookies. */
export const SECRET = "a secret of this test that is long enough";

export interface TwoVersions {
  readonly first: Mesh;
  readonly second: Mesh;
  /** The one of the previous release. */
  readonly old: Mesh;
  /** What `show` tells of a node is the same on all, and no link or record was refused for it. */
  expectSame<Node>(nodes: readonly Node[], show: (node: Node) => Promise<unknown>): Promise<void>;
  close(): Promise<void>;
}

/** Opens them, and waits until all are linked. */
export async function openTwoVersions(previous: Release): Promise<TwoVersions> {
  const events: Event[] = [];
  const settings = (node: string, seeds: string[]): MeshOptions => ({
    cluster: "shop",
    secret: SECRET,
    node,
    seeds,
    log: () => {},
    listen: { host: "127.0.0.1", port: 0 },
    onEvent: (event) => void events.push(event),
  });
  const old = await previous.createMesh(settings("old", []));
  const first = await createMesh(settings("first", [old.address]));
  const second = await createMesh(settings("second", [old.address]));
  await untilLinked(first, second, old);
  return {
    first,
    second,
    old,
    expectSame: async (nodes, show) => {
      const [one, ...others] = nodes as [(typeof nodes)[number], ...typeof nodes];
      const wanted = await show(one);
      for (const other of others) {
        await vi.waitFor(async () => expect(await show(other)).toEqual(wanted), { interval: 5 });
      }
      const types = new Set(events.map(({ type }) => type));
      for (const type of ["frame-rejected", "update-refused", "link-closed"]) {
        expect(types).not.toContain(type);
      }
    },
    close: async () => {
      for (const mesh of [old, second, first]) await mesh.close({ drain: false });
    },
  };
}
