/** Values that are far too large or too wide for a session, with the default limits. */
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { startNode } from "../../../kit/index.js";

const nested = (depth: number, wrap: (part: object) => object): object =>
  Array.from({ length: depth }).reduce(wrap, {});

test.each([
  ["a sparse list", () => Object.assign([], { 4_000_000_000: 1 }), "SM_SESSION_TOO_LARGE"],
  ["a short sparse list", () => Object.assign([], { 150_000: 1 }), "SM_SESSION_TOO_WIDE"],
  ["shared parts", () => nested(60, (part) => [part, part]), "SM_SESSION_TOO_LARGE"],
  ["a long chain", () => nested(100_000, (next) => ({ next })), "SM_VALUE_TOO_DEEP"],
  ["a long typed array", () => new Int8Array(50_000_000), "SM_VALUE_TYPE"],
])("a session and MeshStore refuse %s, and keep the earlier value", async (_name, make, code) => {
  const mesh = await startNode();
  const session = mesh.sessions.create();
  session.value["cart"] = make();
  await expect(async () => session.commit()).rejects.toThrow(code);

  const store = new MeshStore(mesh);
  await store.set("one", { cart: [1] } as never);
  await expect(store.set("one", { cart: make() } as never)).rejects.toThrow(code);
  expect(await store.get("one")).toMatchObject({ cart: [1] });
});
