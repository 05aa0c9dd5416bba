/** The five lines in docs/internals/PROTOCOL.md read what a real node has stored. */
import { execFileSync } from "node:child_process";
import { unpack } from "msgpackr";
import { createMemoryStorage } from "session-mesh";
import { expect, test } from "vitest";
import { startNode, stored } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";

const RECORD_HEADER_BYTES = 9;

test("stock Yjs reads a stored session as the protocol's page shows", async () => {
  const storage = createMemoryStorage();
  const mesh = await startNode({ storage });
  const name = mesh.sessions.nameOf(await stored(mesh, { user: "ada", views: 3 }));
  await mesh.close();
  let bytes: number[] = [];
  for await (const record of (await storage.open()).records()) {
    if (record.session === name) bytes = [...unpack(record.bytes.subarray(RECORD_HEADER_BYTES))[4]];
  }

  const [code] = blocksOf(sectionOf("docs/internals/PROTOCOL.md", "Reading it with Yjs"), "js");
  const program = `const bytes = Uint8Array.of(${bytes.join()});\n${code}`;
  const printed = execFileSync(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: import.meta.dirname,
    env: { NO_COLOR: "1" },
    encoding: "utf8",
  });
  expect(printed).toBe("/user ada\n/views 3\n");
});
