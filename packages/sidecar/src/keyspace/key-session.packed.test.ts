/** Which commands leave a session packed. A sidecar keeps what a peer has written packed. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { until } from "../../../../test/kit/index.js";
import { createRig } from "./model/rig.suite.js";

const TTL_MS = "2000";

async function savedOnPeer(...fields: string[]) {
  const rig = await createRig(2);
  const [writer, reader] = [rig.client(0), rig.client(1)];
  const set = ["SET", String(fields.length / 2), ...fields];
  const saved = await writer("MESH.SAVE", "s", TTL_MS, "create", "VERSION", "", ...set);
  const openCount = () => rig.meshes[1]?.health().sessions.hot;
  return { writer, reader, version: String((saved as unknown[])[6]), openCount };
}

test("MESH.LOAD of the version that the caller has leaves the session packed", async () => {
  const { reader, version, openCount } = await savedOnPeer("user", "ada");
  const known = await reader("MESH.LOAD", "s", "NOTOUCH", "VERSION", version);
  expect((known as unknown[]).slice(0, 3)).toEqual(["found", 2_000, null]);
  expect(openCount()).toBe(0);
  const other = await reader("MESH.LOAD", "s", "NOTOUCH", "VERSION", "other");
  expect((other as unknown[]).slice(0, 3)).toEqual(["found", 2_000, ["user", "ada"]]);
  expect(openCount()).toBe(1);
});

test("P4: a renewal leaves the session packed, and reaches the peer", async () => {
  const { writer, reader, version, openCount } = await savedOnPeer("user", "ada");
  const endOf = async (client: typeof reader) => Number(await client("PEXPIRETIME", "s"));
  const firstEndMs = await endOf(writer);
  await until("the load renews the session", async () => {
    const loaded = await reader("MESH.LOAD", "s", "VERSION", version);
    expect((loaded as unknown[])[5]).toBe(version);
    return (await endOf(writer)) > firstEndMs;
  });
  expect(openCount()).toBe(0);
  expect(await reader("HGET", "s", "user")).toBe("ada");
});

test("a session without fields keeps its idle time when it is loaded", async () => {
  const { reader } = await savedOnPeer();
  const loaded = await reader("MESH.LOAD", "s");
  expect((loaded as unknown[]).slice(0, 3)).toEqual(["found", 2_000, []]);
});

test("a sidecar with many open keys reads another one packed, and opens it for a write", async () => {
  const rig = await createRig(2, { mesh: { limits: { hotBytesMax: 64_000 } } });
  const [writer, reader] = [rig.client(0), rig.client(1)];
  const openCount = () => rig.meshes[1]?.health().sessions.hot;
  await reader("SET", "open", "1");
  await writer("SET", "packed", "a");
  // The reader keeps a peer's write as an object until it has been quiet for a second.
  await sleep(1_500);
  expect([await reader("GET", "packed"), await reader("EXPIRE", "packed", 60)]).toEqual(["a", 1]);
  expect(openCount()).toBe(1);
  expect(await reader("APPEND", "packed", "b")).toBe(2);
  expect(openCount()).toBe(2);
  expect(await writer("GET", "packed")).toBe("ab");
});
