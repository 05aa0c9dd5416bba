/** What a MeshStore answers on a node that has reached nobody yet, as right after a power cut. */
import { createMesh, type MeshOptions } from "session-mesh";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { whenOver } from "../express/cluster.js";

async function startStore(mesh: MeshOptions, store: MeshStoreOptions = {}): Promise<MeshStore> {
  const started = await createMesh(mesh);
  whenOver(() => started.close({ drain: false }));
  return new MeshStore(started, store);
}

test.each([false, true])(
  "P9: with silent seeds no session is taken for absent (freshReads: %s)",
  async (freshReads) => {
    // express-session gives a new id to whoever it hears `null` of: he would be logged out.
    const store = await startStore({ seeds: ["127.0.0.1:9"] }, { freshReads });
    expect(await store.get("one")).toMatchObject({ cookie: {} });
  },
);

test("a node without seeds treats an unknown session as absent", async () => {
  const store = await startStore({});
  expect(await store.get("one")).toBe(null);
});
