/** A session whose attributes come and go faster than their deletions are discarded. */
import { expect, test } from "vitest";
import { sessionId, TestNode } from "../model/node.suite.js";
import { diff } from "../session/document/diff.js";

const S = sessionId(1);

test("a session with too many deleted names gets no new ones until those are discarded", () => {
  const limits = { sessionEntriesMax: 100, goneAfterMs: 10_000, clockMarginMs: 1_000 };
  const node = new TestNode("a", { limits });
  const write = (change: (value: Record<string, unknown>) => unknown) => {
    const read = node.replica.read(S);
    const { value, base } = read.status === "found" ? read : node.replica.blank();
    change(value as Record<string, unknown>);
    return node.replica.commit(S, { operations: diff(base, value, { bytesMax: 1e6 }), birth: {} });
  };
  write((value) => Object.assign(value, { kept: 1, other: 1 }));
  let count = 0;
  while (count < 1_000 && write((value) => (value[`n${count}`] = 1)).status === "committed") {
    write((value) => delete value[`n${count}`]);
    count += 1;
  }
  expect(count).toBeGreaterThan(200);
  expect(write((value) => (value["new"] = 1))).toEqual({
    status: "full",
    limit: "sessionEntriesMax",
  });
  expect(node.eventsOf("limit-refused").at(-1)).toMatchObject({ limit: "sessionEntriesMax" });
  expect(write((value) => (value["kept"] = 2)).status).toBe("committed");
  expect(write((value) => delete value["other"]).status).toBe("committed");

  node.pass(15_000);
  for (const name of ["new", "newer"])
    expect(write((value) => (value[name] = 1)).status).toBe("committed");
  expect(node.read(1)).toEqual({ kept: 2, new: 1, newer: 1 });
});
