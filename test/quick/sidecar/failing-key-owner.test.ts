/** P15 for a transaction whose key owner fails after it has run it. */
import { expect, test, vi } from "vitest";
import { decide } from "../../../packages/sidecar/src/protocols/resp/forwarding.js";
import { decideTransaction } from "../../../packages/sidecar/src/protocols/resp/transaction.js";
import { type TestListener, openLinkedListeners } from "../../kit/sidecars/redis-listener.js";
import { untilJoined, whenOver } from "../../kit/index.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

const fail = (): never => {
  throw new Error("a bug");
};

/** Increments 20 new keys in transactions. Returns how many failed, and how many of those were logged. */
async function expectEachToRunOnce(breakOwner: (listener: TestListener) => void) {
  const [here, there] = await openLinkedListeners();
  whenOver(() => Promise.all([here.close(), there.close()]));
  await untilJoined(here.mesh, there.mesh);
  breakOwner(there);
  const client = await connectTo(here);
  let failed = 0;
  for (let n = 0; n < 20; n++) {
    for (const line of [`WATCH k${n}`, "MULTI", `INCR k${n}`]) await client.say(line);
    const reply = await client.call("EXEC").catch((error: Error) => error.message);
    expect(await client.call("GET", `k${n}`)).toBe("1");
    // A null would tell the client that nothing has run, and it would try again.
    expect(String(reply)).toMatch(/^(1$|ERR internal error)/);
    if (typeof reply === "string") failed++;
  }
  expect(failed).toBeGreaterThan(0);
  return { failed, logged: there.failures.length };
}

test("P15: a transaction is not run again here when its key owner answers with an internal error", async () => {
  await expectEachToRunOnce(({ keyspace, server }) => {
    keyspace.exclusive.serve("redis transaction", (parts) =>
      decide(server, parts, decideTransaction).then(fail),
    );
  });
});

test("a key owner logs a failure that follows the transaction", async () => {
  const { failed, logged } = await expectEachToRunOnce(({ keyspace }) => {
    vi.spyOn(keyspace, "left").mockImplementation(fail);
  });
  expect(logged).toBe(failed);
});
