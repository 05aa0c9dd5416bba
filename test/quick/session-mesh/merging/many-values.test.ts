import { atomic } from "session-mesh";
import { expect, test } from "vitest";
import { startNode } from "../../../kit/index.js";

const rows = (length: number, search: number) =>
  Array.from({ length }, (_, id) => ({ id, search, price: id }));

test.each([
  { list: "a long list", make: (search: number) => rows(300, search), warnings: 1 },
  { list: "a short list", make: (search: number) => rows(100, search), warnings: 0 },
  { list: "a list that grows slowly", make: (n: number) => rows(100 * n, 0), warnings: 0 },
  { list: "an atomic list", make: (search: number) => atomic(rows(300, search)), warnings: 0 },
])("three assignments of $list log $warnings warnings", async ({ make, warnings }) => {
  const lines: string[] = [];
  const mesh = await startNode({ log: (line) => lines.push(line) });
  const session = mesh.sessions.create();
  for (const search of [1, 2, 3]) {
    session.value["rows"] = make(search);
    await session.commit();
  }
  const warning = /"rows".*atomic.*SM_MANY_VALUES/;
  expect(lines.filter((line) => warning.test(line))).toHaveLength(warnings);
});
