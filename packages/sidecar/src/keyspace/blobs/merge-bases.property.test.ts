/** A sequential client that reads before it writes gets the same results as from Redis. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { createRig } from "../model/rig.suite.js";

const VALUE = fc.integer({ min: 0, max: 2 });

/** In one order, because a write that changes only the order is ignored. */
const BLOB = fc
  .record({ user: VALUE, admin: VALUE, flash: VALUE }, { requiredKeys: [] })
  .map(({ user, admin, flash }) => JSON.stringify({ user, admin, flash }));

const STEP = fc.oneof(
  fc.record({ kind: fc.constant("look" as const) }),
  fc.record({ kind: fc.constant("end" as const) }),
  fc.record({ kind: fc.constant("touch" as const) }),
  fc.record({ kind: fc.constant("write" as const), blob: BLOB, isFirst: fc.boolean() }),
);

test("clients that take turns on a blob read the last write, regardless of earlier reads", async () => {
  const merge = [{ keys: "*", format: "json" }] as const;
  const rig = await createRig(2, { merge });
  const clients = [rig.client(0), rig.client(1)] as const;
  let count = 0;
  const property = fc.asyncProperty(fc.array(STEP, { maxLength: 25 }), async (steps) => {
    const key = `k${(count += 1)}`;
    let held: string | null = null;
    for (const step of steps) {
      const client = clients[step.kind === "write" && step.isFirst ? 0 : 1];
      if (step.kind === "touch") await client("EXPIRE", key, 1_000);
      else expect(await client("GET", key)).toBe(held);
      if (step.kind === "end") await client("DEL", key);
      if (step.kind === "end") held = null;
      if (step.kind !== "write") continue;
      await client("SET", key, step.blob);
      held = step.blob;
    }
  });
  await fc.assert(property, { numRuns: 150 });
});
