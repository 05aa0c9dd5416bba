/** A name that is used again after its session expired: what the first life held never shows again. */
import { expect, test, vi } from "vitest";
import { createMesh } from "./create-mesh.js";
import type { Mesh } from "./mesh.js";
import { fieldKey, type Operation } from "./records.js";
import { createMemoryNetwork } from "./transports/memory.js";

const QUICK = {
  idleMs: 200,
  clockMarginMs: 50,
  collectIntervalMs: 50,
  auditIntervalMs: 100,
  auditGraceMs: 20,
};

const setting = (name: string, value: string): Operation => ({
  kind: "set",
  key: fieldKey("", name),
  content: { kind: "scalar", value },
});

test("P4: a joining node does not receive the expired session of a reused id", async () => {
  const network = createMemoryNetwork();
  const open = (node: string, seeds: string[]): Promise<Mesh> =>
    createMesh({
      node,
      seeds,
      transport: network.transport(node),
      idKey: "k".repeat(32),
      limits: QUICK,
    });
  const a = await open("a", []);
  const b = await open("b", [a.address]);
  await vi.waitFor(() => expect(b.readiness().ready).toBe(true));
  const name = a.records.nameOf("PHPSESSID");
  a.records.commit(name, { operations: [setting("user", "alice")], birth: {} });
  await vi.waitFor(() => expect(b.records.look(name).status).toBe("held"));
  await vi.waitFor(
    () => {
      for (const mesh of [a, b]) expect(mesh.records.look(name).status).toBe("absent");
    },
    { timeout: 5_000 },
  );
  a.records.commit(name, { operations: [setting("visits", "1")], birth: { idleMs: 60_000 } });
  const c = await open("c", [a.address]);
  await vi.waitFor(() => expect(c.records.look(name).status).toBe("held"));
  const shown = (mesh: Mesh): unknown => {
    const look = mesh.records.look(name);
    return look.status === "held" ? [...(look.root?.fields.keys() ?? [])] : look.status;
  };
  await new Promise((resolve) => setTimeout(resolve, 500));
  expect([a, b, c].map(shown)).toEqual([["visits"], ["visits"], ["visits"]]);
  await Promise.all([a, b, c].map((mesh) => mesh.close({ drain: false })));
});
