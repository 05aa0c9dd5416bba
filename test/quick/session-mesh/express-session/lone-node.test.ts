/** What a MeshStore answers on a node that has reached nobody yet, as right after a power cut. */
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { freePort, startNode } from "../../../kit/index.js";

test.each([false, true])(
  "P9: a node whose seeds are silent reports no session as absent (freshReads: %s)",
  async (freshReads) => {
    // On `null`, express-session makes a new id, which would log the user out.
    const store = new MeshStore(await startNode({ seeds: [`127.0.0.1:${await freePort()}`] }), {
      freshReads,
    });
    expect(await store.get("one")).toMatchObject({ cookie: {} });
  },
);

test("a node without seeds treats an unknown session as absent", async () => {
  const store = new MeshStore(await startNode());
  expect(await store.get("one")).toBe(null);
});
