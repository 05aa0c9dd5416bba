/**
 * Two nodes of this version and one of b2f7650 in one cluster, and whether any of them had to complain.
 */
import { createMesh, type Event, type Mesh, type MeshOptions } from "session-mesh";
import { expect, vi } from "vitest";
import { untilLinked } from "../kit/links.js";
import * as b2f7650 from "./releases/b2f7650.mjs";

/** What proves membership, and signs cookies. */
export const SECRET = "a secret of this test that is long enough";

export interface TwoVersions {
  readonly first: Mesh;
  readonly second: Mesh;
  /** The one of b2f7650. */
  readonly old: Mesh;
  /** What `show` tells of a node is the same on all, and no link or record was refused for it. */
  expectSame<Node>(nodes: readonly Node[], show: (node: Node) => Promise<unknown>): Promise<void>;
  close(): Promise<void>;
}

/** Opens them, and waits until all are linked. */
export async function openTwoVersions(): Promise<TwoVersions> {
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
  const first = await createMesh(settings("first", []));
  const second = await createMesh(settings("second", [first.address]));
  const old = await b2f7650.createMesh(settings("old", [first.address]));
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
