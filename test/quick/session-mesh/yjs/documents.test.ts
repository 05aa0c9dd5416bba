/** `sessionDoc`, `clearDoc` and `mergeUpdate`. Each adapter's own tests are in session.suite.ts. */
import { randomBytes } from "node:crypto";
import fc from "fast-check";
import { clearDoc, DocError, mergeUpdate, sessionDoc } from "session-mesh/yjs";
import { expect, test } from "vitest";
import * as Y from "yjs";
import { accessTo } from "../../../../packages/session-mesh/src/yjs/session-doc.js";
import { type App, type AppsOptions, Gate, opened, startApps, until } from "../../../kit/index.js";
import { type Job, Jobs, textOf } from "./doc-site.js";

const KIB = 1024;

async function start(options: AppsOptions = {}) {
  const jobs = new Jobs();
  const site = await startApps({ ...options, routes: jobs.routes });
  const browser = site.cluster.browser();
  const run = <T>(app: App, job: Job<T>) => jobs.run(browser, app, job);
  const read = (app: App) => run(app, (session) => textOf(session).toString());
  const id = await run(site.a, (session) => ((session.user = "ada"), session.id));
  await site.cluster.settle();
  /** All jobs read the session before any of them runs. */
  const overlap = async (...all: (readonly [App, Job<unknown>])[]) => {
    const gate = new Gate();
    const answers = all.map(([app, job]) => run(app, (each) => gate.wait().then(() => job(each))));
    await until("all requests wait", () => gate.count === all.length);
    gate.open();
    await Promise.all(answers);
    await site.cluster.settle();
  };
  return { cluster: site.cluster, apps: site.apps, a: site.a, b: site.b, id, run, read, overlap };
}

function updateWith(text: string): Uint8Array {
  const doc = new Y.Doc();
  doc.getText("t").insert(0, text);
  return Y.encodeStateAsUpdate(doc);
}

const recordsOf = ({ mesh }: App, id: string): Uint8Array[] =>
  Object.values(accessTo(opened(mesh, id)).baseline.documents ?? {}).flat();

test.each([[[]], [[["user", "n"]]], ["all"], ["nothing"]] as const)(
  "overlapping edits of one text merge with together: %j",
  async (together) => {
    const { a, b, run, read, overlap } = await start({ session: { together } });
    const edit = (word: string, at: number): Job<void> => {
      return (session) => {
        session.n = `${session.user} ${word}`;
        textOf(session).insert(at, word);
      };
    };
    await overlap([a, edit("x", 0)], [b, edit("x", 0)]);
    await overlap([a, edit("<", 0)], [b, edit(">", 2)]);
    await overlap([a, edit("-", 2)], [b, (session) => delete session.n]);
    await run(b, (session) => (session.n = 1));
    expect([await read(a), await read(b)]).toEqual(["<x-x>", "<x-x>"]);
  },
);

test("reading a document writes nothing", async () => {
  const { a, id, read } = await start();
  const { revisions } = opened(a.mesh, id);
  expect(await read(a)).toBe("");
  expect(opened(a.mesh, id).revisions).toEqual(revisions);
});

test("a handle edits a document, and its value neither shows nor drops it", async () => {
  const { a, b, id, cluster, read } = await start();
  const handle = opened(a.mesh, id);
  const { value } = handle;
  textOf(handle).insert(0, "from a job");
  await handle.commit();
  expect(handle.value).toBe(value);
  expect(opened(a.mesh, id).value).toEqual({ user: "ada" });
  expect(a.mesh.sessions.peek(a.mesh.sessions.nameOf(id))?.value).toEqual({ user: "ada" });
  handle.value = { user: "ada", n: 1 };
  await handle.commit();
  await cluster.settle();
  expect(await read(b)).toBe("from a job");
});

test("a document survives writes to a session with large attributes", async () => {
  const { a, b, run, read } = await start();
  await run(a, (session) => (session.n = "n".repeat(20 * KIB)));
  await run(b, (session) => textOf(session).insert(0, "one"));
  await run(a, (session) => (session.views = 1));
  await run(b, (session) => textOf(session).insert(3, session.n ? " two" : ""));
  await run(b, (session) => ((session.views = 2), session.save()));
  expect(await read(a)).toBe("one two");
});

test("an attribute with a document's stored name is no document", async () => {
  const { a, run } = await start();
  await run(a, (session) => Object.assign(session, { "\0yjs d": ["text"] }));
  expect(await run(a, (session) => Object.keys(session))).toContain("\0yjs d");
});

test("documents and their overlapping snapshots take no space from attributes", async () => {
  const limits = { sessionBytesMax: 64 * KIB };
  const { a, b, id, apps, run, overlap } = await start({ nodes: 3, mesh: { limits } });
  await run(a, (session) => textOf(session).insert(0, "t".repeat(100 * KIB)));
  const type: Job<void> = (session) => {
    for (let count = 0; count < 40; count += 1) textOf(session).insert(0, "k");
  };
  await overlap(...Array.from({ length: 12 }, (_, at) => [apps[at % 3]!, type] as const));
  const bytes = recordsOf(a, id).reduce((sum, record) => sum + record.length, 0);
  expect(bytes).toBeLessThan(400 * KIB);
  await overlap([a, (each) => (each.views = 1)], [b, (each) => (each.n = "n".repeat(63 * KIB))]);
  expect(await run(a, (session) => textOf(session).length)).toBe(100 * KIB + 12 * 40);
  await run(a, type);
  await expect(run(a, (session) => (session.n = "n".repeat(64 * KIB)))).rejects.toThrow("500");
});

test("a document's records take no entries from attributes", async () => {
  const { a, run } = await start({ mesh: { limits: { sessionEntriesMax: 1_000 } } });
  for (let count = 0; count < 10; count += 1) await run(a, (each) => textOf(each).insert(0, "k"));
  const fields = Array.from({ length: 998 }, (_, at) => [`f${at}`, at]);
  await run(a, (session) => (session.n = Object.fromEntries(fields)));
  await expect(run(a, (session) => (session.views = 1))).rejects.toThrow("500");
});

test("a too large edit throws, and the request's other writes are saved", async () => {
  const { a, b, run, read } = await start();
  await run(a, (session) => {
    session.views = 1;
    textOf(session).insert(0, "kept");
    expect(() => textOf(session).insert(0, "t".repeat(128 * KIB))).toThrow("SM_DOC_TOO_LARGE");
    textOf(session).insert(4, " too");
  });
  expect([await read(b), await run(b, ({ views }) => views)]).toEqual(["kept too", 1]);
});

test("an edit on a full node throws, and the request's other writes are saved", async () => {
  const { a, run, read } = await start({ mesh: { limits: { sessionsBytesMax: 64 * KIB } } });
  await run(a, (session) => ((session.views = 1), textOf(session).insert(0, "kept")));
  await run(a, (session) => (session.n = randomBytes(100 * KIB)));
  await run(a, (session) => {
    session.views = 2;
    expect(() => textOf(session).insert(0, "more")).toThrow("SM_DOC_UNAVAILABLE");
    expect(() => clearDoc(session, "absent")).toThrow("SM_DOC_UNAVAILABLE");
  });
  expect([await read(a), await run(a, ({ views }) => views)]).toEqual(["kept", 2]);
  await run(a, (session) => clearDoc(session, "d"));
  expect(await read(a)).toBe("");
});

test("a document that a merge has made too large can be cut down", async () => {
  const { a, b, run, overlap } = await start();
  const paste: Job<void> = (session) => textOf(session).insert(0, "t".repeat(100 * KIB));
  await overlap([a, paste], [b, paste]);
  await expect(run(a, (each) => textOf(each).insert(0, "t"))).rejects.toThrow("SM_DOC_TOO_LARGE");
  await run(a, (session) => textOf(session).delete(0, 10));
  await run(a, (session) => textOf(session).delete(0, 100 * KIB));
  await run(b, (session) => textOf(session).insert(0, "t"));
});

test("all documents of a session have a common limit", async () => {
  const { a, run } = await start();
  const fill = (name: string) =>
    run(a, (each) => textOf(each, name).insert(0, "t".repeat(120_000)));
  for (const name of "12345678") await fill(name);
  await expect(fill("9")).rejects.toThrow("SM_DOC_TOO_LARGE");
  await run(a, (session) => clearDoc(session, "1"));
  await fill("9");
});

test("a thousand requests leave a small document", async () => {
  const { a, id } = await start();
  for (let count = 0; count < 1_000; count += 1) {
    const handle = opened(a.mesh, id);
    textOf(handle).insert(count, "k");
    await handle.commit({ acks: 0 });
  }
  expect(recordsOf(a, id).length).toBeLessThanOrEqual(33);
  expect(Y.encodeStateAsUpdate(sessionDoc(opened(a.mesh, id), "d")).length).toBeLessThan(1_100);
});

test("clearDoc wins over a concurrent snapshot, an old document and an old room", async () => {
  const { a, b, run, read, overlap } = await start();
  const room = await run(a, (each) => (textOf(each).insert(0, "old"), sessionDoc(each, "d").guid));
  const type: Job<void> = (session) => {
    for (let count = 0; count < 40; count += 1) textOf(session).insert(0, "k");
  };
  const clear: Job<void> = (session) => {
    const old = textOf(session);
    clearDoc(session, "d");
    expect(() => old.insert(0, "late")).toThrow("SM_DOC_GONE");
  };
  await overlap([a, clear], [b, type]);
  await expect(run(b, (each) => mergeUpdate(each, "d", room, updateWith("tab")))).rejects.toEqual(
    expect.objectContaining({ status: 410 }),
  );
  expect([await read(a), await read(b)]).toEqual(["", ""]);
});

test("an edit after reload does not depend on the edits that reload has dropped", async () => {
  const { a, b, run, read } = await start();
  await run(a, async (session) => {
    const text = textOf(session);
    text.insert(0, "one");
    await session.reload();
    expect(textOf(session).toString()).toBe("");
    text.insert(3, " two");
  });
  expect(await read(b)).toBe("one two");
});

test.each([
  ["a record", 0],
  ["a snapshot", 40],
])("an edit that is stored as %s shifts no position after a save", async (_, count) => {
  const { a, b, run, read } = await start();
  await run(a, (session) => textOf(session).insert(0, "I saw teh cat"));
  await run(a, async (session) => {
    const text = textOf(session);
    await run(a, (other) => textOf(other).insert(0, "Hello! "));
    session.n = 1;
    await session.save();
    const at = text.toString().indexOf("teh");
    for (let left = count; left > 0; left -= 1) text.insert(text.length, "!");
    text.delete(at, 3);
    text.insert(at, "the");
    expect(textOf(session).toString()).toContain("Hello! ");
  });
  expect(await read(b)).toBe(`Hello! I saw the cat${"!".repeat(count)}`);
});

test("mergeUpdate refuses what is malformed, oversized, foreign or has a gap", async () => {
  const { a, id, run, read } = await start();
  const room = await run(a, (session) => sessionDoc(session, "d").guid);
  const foreign = await run(a, (session) => sessionDoc(session, "other").guid);
  const tab = new Y.Doc();
  const updates: Uint8Array[] = [];
  tab.on("update", (update: Uint8Array) => updates.push(update));
  tab.getText("t").insert(0, "one");
  tab.getText("t").insert(3, " two");
  const statusOf = (update: unknown, to = room) =>
    run(a, (session) => mergeUpdate(session, "d", to, update as Uint8Array)).then(
      () => 200,
      (error: DocError) => error.status,
    );
  expect([
    await statusOf(undefined),
    await statusOf(new Uint8Array()),
    await statusOf(updates[0]!.subarray(0, -1)),
    await statusOf(updates[1]),
    await statusOf(updates[0], foreign),
    await statusOf(updates[0], ""),
    await statusOf(updateWith("t".repeat(129 * KIB))),
    await statusOf(new Uint8Array(257 * KIB)),
  ]).toEqual([400, 400, 400, 409, 410, 410, 413, 413]);
  expect(recordsOf(a, id)).toEqual([]);
  expect(await statusOf(Y.encodeStateAsUpdate(tab).slice().buffer)).toBe(200);
  expect(await read(a)).toBe("one two");
});

test("a damaged update is refused without a change, or leaves the document usable", async () => {
  const { a, id } = await start();
  const tab = new Y.Doc();
  tab.clientID = 7;
  tab.getText("t").insert(0, "some text", { bold: true });
  tab.getText("t").delete(2, 3);
  tab.getMap("m").set("list", Y.Array.from([1, "two"]));
  const honest = Y.encodeStateAsUpdate(tab);
  const damage = fc.tuple(fc.nat(honest.length - 1), fc.nat(255));
  const property = fc.property(fc.array(damage, { minLength: 1, maxLength: 3 }), (damages) => {
    const handle = opened(a.mesh, id);
    const room = sessionDoc(handle, "d").guid;
    const update = honest.slice();
    for (const [at, byte] of damages) update[at] = byte;
    try {
      mergeUpdate(handle, "d", room, update);
    } catch (error) {
      expect([error instanceof DocError, handle.hasChanged()]).toEqual([true, false]);
    }
    // So many edits cause a snapshot, which the next update has to read.
    for (let count = 0; count < 34; count += 1)
      sessionDoc(handle, "d").getMap("own").set("n", count);
    mergeUpdate(handle, "d", room, updateWith("more"));
    expect(sessionDoc(handle, "d").getMap("own").get("n")).toBe(33);
  });
  fc.assert(property, { numRuns: 1_000 });
});

test("refuses an object that is not our session, and an invalid name", async () => {
  const { a, id } = await start();
  expect(() => sessionDoc({ id }, "d")).toThrow("SM_DOC_SESSION");
  expect(() => sessionDoc(undefined as never, "d")).toThrow("SM_DOC_SESSION");
  expect(() => sessionDoc(opened(a.mesh, id), "")).toThrow("SM_DOC_NAME");
});
