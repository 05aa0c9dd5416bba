/** MESH.CHANGES, as a session module sees it. */
import type { SessionId } from "session-mesh";
import { expect, test } from "vitest";
import { closedLater } from "../../../../test/kit/cleanup.js";
import { RecentChanges } from "./recent-changes.js";
import { openLinkedListeners } from "../../../../test/kit/sidecars/redis-listener.js";
import { connectTo } from "../../../../test/kit/sidecars/resp-connection.js";

test("names each session that a peer has changed, logged out or given another id", async () => {
  const listeners = await openLinkedListeners();
  listeners.forEach(closedLater);
  const [near, far] = [await connectTo(listeners[0]), await connectTo(listeners[1])];
  const here = (line: string) => near.say(line) as Promise<string[]>;
  const there = (line: string) => far.say(line);
  const versionOf = async (key: string) => (await here(`MESH.LOAD ${key} NOTOUCH`))[5] as string;
  const keys = ["kept", "changed", "ended", "renamed"];
  for (const key of keys) await there(`MESH.SAVE ${key} 60000 create NOTOKEN SET 1 a 1`);
  const [ended, renamed] = [await versionOf("ended"), await versionOf("renamed")];
  const [cursor, unknown] = await here("MESH.CHANGES none");
  expect(unknown).toBeNull();

  await there("MESH.SAVE changed 5000 update NOTOKEN");
  await there("MESH.DESTROY ended");
  await there("MESH.DESTROY renamed REGENERATED");
  const [next, versions] = await here(`MESH.CHANGES ${cursor}`);
  expect(versions).toEqual([
    await versionOf("changed"),
    ended.replace(/:.*/, ":destroyed"),
    renamed.replace(/:.*/, ":replaced"),
  ]);
  expect(await here(`MESH.CHANGES ${cursor}`)).toEqual([next, versions]);
  expect(await here(`MESH.CHANGES ${next}`)).toEqual([next, []]);
});

test("tells a caller that has missed more than 20,000 changes to check all its sessions", () => {
  const changes = new RecentChanges((session) => session);
  const change = (count: number): void => {
    for (let at = 0; at < count; at++) changes.note(String(at) as SessionId);
  };
  const slow = changes.since("").cursor;
  change(20_000);
  const quick = changes.since(slow);
  expect(quick.versions).toHaveLength(20_000);
  change(1);
  const { cursor, versions } = changes.since(quick.cursor);
  expect([versions, changes.since(slow).versions]).toEqual([["0"], undefined]);
  change(20_001);
  expect(changes.since(cursor).versions).toBeUndefined();
});
