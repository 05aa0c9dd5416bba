/** On a large site most requests meet a packed session. One that only reads must not open it. */
import { MeshStore } from "session-mesh/express-session";
import { describe, expect, test, vi } from "vitest";
import { PackedRead } from "../../../../packages/core/src/session/table/packed-read.js";
import { SessionDocument } from "../../../../packages/core/src/session/document/document.js";
import { Browser, dataOf, serveApp, startNode } from "../../../kit/index.js";
import { serve } from "../express-session/store.suite.js";

type Mesh = Awaited<ReturnType<typeof startNode>>;

// oxlint-disable-next-line no-explicit-any -- reason: it changes sessions as applications do
function visit(data: Record<string, any>, url: string | undefined): string {
  if (url === "/add") (data["cart"] ??= []).push({ sku: "A" });
  return JSON.stringify(data["cart"]);
}

const APPS = {
  meshSession: async (mesh: Mesh) => {
    const { origin } = await serveApp(mesh, {
      routes: (app) => app.use((req, res) => void res.send(visit(dataOf(req), req.url))),
    });
    return origin;
  },
  MeshStore: (mesh: Mesh) => serve(new MeshStore(mesh), (data, req) => visit(data, req.url)),
};

describe.each(Object.entries(APPS))("%s", (_, start) => {
  test("decodes a packed session once for a read, and opens it for a write", async () => {
    const origin = await start(
      await startNode({ limits: { hotSessionsMax: 1, hotBytesMax: 10_000 } }),
    );
    const ada = new Browser();
    await ada.get(`${origin}/add`);
    await new Browser().get(`${origin}/add`);
    const reads = vi.spyOn(PackedRead, "of");
    const openings = vi.spyOn(SessionDocument.prototype, "applyParsed");

    expect((await ada.get(`${origin}/read`)).text).toBe('[{"sku":"A"}]');
    expect([reads.mock.calls.length, openings.mock.calls.length]).toEqual([1, 0]);
    await ada.get(`${origin}/add`);
    expect([reads.mock.calls.length, openings.mock.calls.length]).toEqual([2, 1]);
    expect((await ada.get(`${origin}/read`)).text).toBe('[{"sku":"A"},{"sku":"A"}]');
  });
});

test("packs the parts of an assigned object as tightly as other values", async () => {
  const mesh = await startNode();
  const session = mesh.sessions.create();
  const names = Array.from({ length: 20 }, (_, at) => [`n${at}`, at]);
  session.value["preferences"] = Object.fromEntries(names);
  await session.commit();
  // Unpacked, the key and the clock of each part alone take 25 bytes.
  expect(mesh.status().sessions.bytes).toBeLessThan(20 * 25);
});
