import { expect, test, vi } from "vitest";
import type { Keyspace } from "../../keyspace/keyspace.js";
import { run } from "../../keyspace/model/client.suite.js";
import { createRig } from "../../keyspace/model/rig.suite.js";
import { ReplyCache } from "./reply-cache.js";

test("P3: a cached reply is not used after the process has stalled", async () => {
  const rig = await createRig(2);
  const keyspace = rig.keyspaces[0] as Keyspace;
  const context = { clientId: 0, db: 0, name: "", protocol: 2, keyspace } as const;
  const cache = new ReplyCache(keyspace);
  await rig.client(0)("SET", "k", "v");
  await vi.waitFor(() => {
    cache.keep("GET k", context, { commandName: "get", outcome: run(context, ["GET", "k"]) });
    expect(cache.find("GET k", context)?.text).toBe("$1\r\nv\r\n");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_500);
  }, 30_000);
  expect(cache.find("GET k", context)).toBeUndefined();
});

test("a miss that was cached while the clock was ahead ends when the clock is corrected", async () => {
  const rig = await createRig(1);
  const keyspace = rig.keyspaces[0] as Keyspace;
  const context = { clientId: 0, db: 0, name: "", protocol: 2, keyspace } as const;
  const cache = new ReplyCache(keyspace);
  await rig.client(0)("SET", "k", "v", "EX", 1_800);
  const clock = vi.spyOn(keyspace, "nowMs").mockReturnValue(keyspace.nowMs() + 3_600_000);
  await vi.waitFor(() => {
    cache.keep("GET k", context, { commandName: "get", outcome: run(context, ["GET", "k"]) });
    expect(cache.find("GET k", context)?.text).toBe("$-1\r\n");
  }, 30_000);
  clock.mockRestore();
  expect(cache.find("GET k", context)).toBeUndefined();
});
