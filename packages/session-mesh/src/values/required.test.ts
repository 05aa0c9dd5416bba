/** Whatever is left out or misspelt is told by name, with the remedy, before anything is opened. */
import { createServer } from "node:http";
import { afterAll, describe, expect, test } from "vitest";
import { meshSession } from "../adapters/express.js";
import { createMesh } from "../node/create-mesh.js";
import { drainOnSignal } from "../lifecycle/drain-on-signal.js";
import type { Mesh } from "../node/mesh.js";
import { MeshError } from "../messages/mesh-error.js";
import { createAdmin } from "../observe/admin.js";

const mesh = await createMesh();
const server = createServer();
afterAll(() => mesh.close({ drain: false }));

/** Calls `call` as one can from plain JavaScript. */
function refusalOf(call: (...args: never[]) => unknown, ...args: readonly unknown[]): string {
  try {
    call(...(args as never[]));
  } catch (error) {
    if (error instanceof MeshError && error.code === "option") return error.message;
    throw error;
  }
  return "accepted";
}

describe("a call without a mesh", () => {
  const session = (of: Mesh) => meshSession(of, { secret: "sixteen characters or more" });
  test.each([
    ["createAdmin", createAdmin],
    ["meshSession", session],
    ["drainOnSignal", drainOnSignal],
  ])("%s throws an error that explains how to create one", (name, call) => {
    for (const given of [undefined, null, {}, "mesh"]) {
      const refusal = refusalOf(call as (...args: never[]) => unknown, given);
      expect(refusal).toContain(`${name} was called without a mesh`);
      expect(refusal).toContain("`await createMesh(…)`");
    }
  });
});

describe("invalid options", () => {
  test("null is refused with the list of valid options", async () => {
    const text = /options of .* must be an object. Valid options: /;
    await expect(createMesh(null as never)).rejects.toThrow(text);
    expect(refusalOf(createAdmin, mesh, null)).toMatch(text);
    expect(refusalOf(drainOnSignal, mesh, server, null)).toMatch(text);
  });

  test("a misspelt option is refused by name", () => {
    const misspelt = { readinessDelayMS: 1 };
    const before = process.listenerCount("SIGTERM");
    expect(refusalOf(drainOnSignal, mesh, server, misspelt)).toMatch(
      /Unknown option `readinessDelayMS` of drainOnSignal. Valid options: readinessDelayMs, deadlineMs/,
    );
    expect(process.listenerCount("SIGTERM")).toBe(before);
  });
});

test("drainOnSignal with something else than a server says which one it needs", () => {
  for (const given of [null, 3_000, mesh]) {
    expect(refusalOf(drainOnSignal, mesh, given)).toMatch(
      /drainOnSignal is not a server. .*app\.listen/,
    );
  }
});
