/** How sidecars carry the questions by which Tomcats take turns. */
import { expect, test } from "vitest";
import { closedLater, until, whenOver } from "../../kit/index.js";
import { openLinkedListeners, type TestListener } from "../../kit/sidecars/redis-listener.js";
import { ask, frame, RawClient } from "../../kit/sidecars/raw-client.js";

const MINUTE_MS = "60000";

/** By default, no Tomcat counts as frozen on a busy machine. */
async function openListeners(suspectFloorMs = 60_000): Promise<[TestListener, TestListener]> {
  const listeners = await openLinkedListeners(undefined, { limits: { suspectFloorMs } });
  for (const { close } of listeners) whenOver(close);
  return listeners;
}

async function listen(
  { port }: TestListener,
  group = "shop",
  waitMs = MINUTE_MS,
): Promise<RawClient> {
  const client = closedLater(await RawClient.open({ port }));
  client.send(frame("MESH.LISTEN", group, waitMs));
  await client.until("+OK\r\n");
  return client;
}

async function line(client: RawClient, pattern: RegExp): Promise<string> {
  await until(`a line matches ${pattern}`, () => pattern.test(client.received));
  return pattern.exec(client.received)![1] ?? "";
}

test("a question reaches only the other listeners of its group, and waits for each", async () => {
  const [a, b] = await openListeners();
  const [asker, near, far, stranger] = [
    await listen(a),
    await listen(a),
    await listen(b),
    await listen(b, "wiki"),
  ];
  asker.send(frame("MESH.ASK", "key", "7", "a note"));
  near.send(frame("MESH.PASS", await line(near, /RECALL (\d+) a note\r\n/)));
  const number = await line(far, /RECALL (\d+) a note\r\n/);
  far.send(frame("MESH.BUSY", number));
  await ask(b, "HSET", "key", "cart", "book");
  expect(asker.received).toBe("+OK\r\n+OK\r\n");

  far.send(frame("MESH.FREE", number));
  await line(asker, /GO 7 0 \S+\r\n/);
  expect(stranger.received).toBe("+OK\r\n");
});

test("both Tomcats hear that a wait has run out", async () => {
  const [a, b] = await openListeners();
  const [asker, holder] = [await listen(a, "shop", "50"), await listen(b)];
  asker.send(frame("MESH.ASK", "key", "7", "note"));
  await line(asker, /GO 7 1 \r\n/);
  expect(await line(holder, /OVERDUE (\d+)/)).toBe(await line(holder, /RECALL (\d+)/));
});

test("a Tomcat that has closed its connection is not awaited", async () => {
  const [a, b] = await openListeners();
  const [asker, holder] = [await listen(a), await listen(b)];
  asker.send(frame("MESH.ASK", "key", "7", "note"));
  holder.send(frame("MESH.BUSY", await line(holder, /RECALL (\d+)/)));
  holder.close();
  expect(await line(asker, /GO (\d+)/)).toBe("7");
});

test("a Tomcat that is silent is awaited once, and again after it has answered", async () => {
  const [a] = await openListeners(2_000);
  const [asker, frozen] = [await listen(a), await listen(a)];
  asker.send(frame("MESH.ASK", "key", "1", "first"));
  await line(asker, /GO 1 1/);
  asker.send(frame("MESH.ASK", "key", "2", "second"));
  await line(asker, /GO 2 1/);
  frozen.send(frame("MESH.FREE", await line(frozen, /RECALL (\d+) second/)));
  await line(frozen, /(OK\r\n)$/);
  asker.send(frame("MESH.ASK", "key", "3", "third"));
  frozen.send(frame("MESH.FREE", await line(frozen, /RECALL (\d+) third/)));
  expect(await line(asker, /GO 3 (\d)/)).toBe("0");
});

test("a Tomcat with more than 10,000 open questions is disconnected", async () => {
  const [a] = await openListeners();
  const [asker] = [await listen(a), await listen(a)];
  asker.send(frame("MESH.ASK", "key", "1", "note").repeat(12_000));
  await asker.untilClosed();
  expect(a.failures).toEqual([]);
});

test.each([
  [["MESH.ASK", "key", "1", "note"], "send MESH.LISTEN first"],
  [["MESH.ASK", "key", "1", "two\r\nlines"], "syntax error"],
  [["MESH.LISTEN", "shop", "99999999999"], "syntax error"],
  [["MESH.FREE", "x"], "syntax error"],
])("%j is refused", async (command, reason) => {
  const [a] = await openListeners();
  expect(await ask(a, ...command)).toContain(reason);
});
