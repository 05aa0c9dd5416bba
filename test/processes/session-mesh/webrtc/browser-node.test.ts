/** A node of `session-mesh/browser` beside one of `createMesh`. */
import { createMemoryNetwork } from "session-mesh";
import { createBrowserNode } from "session-mesh/browser";
import { expect, test } from "vitest";
import { closedLater, SECRET as secret, startNode, until } from "../../../kit/index.js";

test("reads, changes and ends a server's session by its id", async () => {
  const network = createMemoryNetwork();
  const mesh = await startNode({ transport: network.transport("server"), secret });
  const transport = network.transport("page");
  const page = closedLater(await createBrowserNode({ transport, secret, seeds: [mesh.address] }));
  const handle = mesh.sessions.create();
  handle.value["a"] = 1;
  await handle.commit();
  await until("the page has the session", () => page.read(handle.id));
  page.update(handle.id, (attributes) => (attributes["b"] = 2));
  await until(
    "the server has the change",
    async () => (await handle.reload()) && handle.value["b"],
  );
  expect(handle.value).toEqual({ a: 1, b: 2 });
  page.destroy(handle.id);
  await until("it has ended", () => mesh.sessions.open(handle.id).status === "destroyed");
});

test.each([
  [{ secret }, "`transport`"],
  [{ transport: createMemoryNetwork().transport("page"), secret: "short" }, "`secret`"],
])("refuses wrong options (%#)", async (options, text) => {
  await expect(createBrowserNode(options as never)).rejects.toThrow(text);
});
