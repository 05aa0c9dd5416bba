import { expect, test } from "vitest";
import { areEqual, clockText, entryText, timeText } from "./copy.js";
import type { Slide } from "./slide.js";
import { STEPS } from "./steps.js";

const SLIDES = new Map(STEPS.map(({ id, slide }) => [id, slide("")]));

function figureOf<Kind extends Slide["figure"]["kind"]>(id: string, kind: Kind) {
  const figure = SLIDES.get(id)?.figure;
  expect(figure?.kind).toBe(kind);
  return figure as Extract<Slide["figure"], { kind: Kind }>;
}

const messagesOf = (id: string): string[] =>
  figureOf(id, "exchange").rows.flatMap((row) =>
    "notes" in row
      ? []
      : [
          `${row.from}${row.isLost ? " ✕ " : " > "}${row.to} ${row.text}`,
          ...(row.entries ?? []).map(entryText),
        ].join(", "),
  );

test("each step has its own address, and at most two complete sentences", () => {
  expect(SLIDES.size).toBe(STEPS.length);
  for (const { says } of SLIDES.values()) {
    expect(says.match(/\.( |$)/g)?.length, says).toBeLessThanOrEqual(2);
    expect(says).not.toMatch(/undefined|NaN|defect/);
  }
});

test("the summary's links lead to steps", () => {
  const steps = figureOf("summary", "summary").answers.map(({ step }) => step);
  for (const step of steps) expect([...SLIDES.keys()]).toContain(step);
});

test.each(["writer id", "change", "position", "Tomcat", "anti-entropy"])(
  "the first caption with the term %s introduces it",
  (term) => {
    const word = new RegExp(`(?<!may )${term}`);
    const first = [...SLIDES.values()].find(({ says }) => word.test(says));
    expect(first?.says).toContain(`*${term}*`);
  },
);

test("equal checksums mean equal data, in all steps together", () => {
  const values = new Map<string, unknown>();
  for (const [id, { figure }] of SLIDES) {
    for (const { checksum, value } of "copies" in figure ? figure.copies : []) {
      expect(values.get(checksum.slice(0, 4)) ?? value, id).toEqual(value);
      values.set(checksum.slice(0, 4), value);
    }
  }
  expect(values.size).toBeGreaterThan(12);
});

test("the picture of a wrong clock shows the times that the entries carry", () => {
  const { clocks = [] } = figureOf("clocks", "merge");
  expect(clocks.map(({ times }) => times.map(({ timeMs }) => timeText(timeMs)))).toEqual([
    ["00:16.0", "00:11.0"],
    ["00:18.0", "00:13.0"],
  ]);
  expect(clocks.map(({ entry }) => clockText(entry.clock))).toEqual(["00:16.0", "00:13.0"]);
});

test("the remark on ties names the step of the conflict", () => {
  const number = STEPS.findIndex(({ id }) => id === "conflict") + 1;
  expect(figureOf("list", "merge").key).toContain(`in step ${number} `);
});

test("a write travels alone and is confirmed", () => {
  expect(messagesOf("push")).toEqual([
    "n1 > n2 my change 1, city: Paris",
    "n1 > n3 my change 1, city: Paris",
    "n2 > n1 confirmed, up to change 1",
    "n3 > n1 confirmed, up to change 1",
  ]);
});

test("the nodes find the partition by heartbeats, probes and gossip", () => {
  expect(messagesOf("gossip")).toEqual([
    "n3 > n2 heartbeat",
    "n1 ✕ n2 heartbeat",
    "n2 > n3 can you reach n1?",
    "n3 > n2 no",
    "n2 > n3 gossip: n1 is down",
  ]);
});

test("after the heal, each node is sent exactly the entries that it lacked", () => {
  const { rows, copies } = figureOf("catch-up", "exchange");
  for (const { node, lacks } of figureOf("apart", "exchange").copies) {
    expect(lacks).toHaveLength(2);
    expect(rows.flatMap((row) => ("to" in row && row.to === node ? row.entries : []))).toEqual(
      lacks,
    );
  }
  expect(areEqual(copies)).toBe(true);
});

test.each([
  ["fields", "theme ≠ size", { theme: "dark", size: "M" }, [false, false]],
  ["conflict", "00:15.0 > 00:14.0", { city: "Oslo" }, [true, false]],
  ["clocks", "00:16.0 > 00:13.0", { city: "Rome" }, [false, true]],
  ["counter", "2 + 3 = 5", { views: 5 }, [false, false]],
  ["list", /^a1 = a1, and \d+… < \d+…$/, { cart: ["coffee", "bread", "tea"] }, [false, false]],
  ["logout", "no clock", {}, [false, true]],
  ["tomcat", "00:13.0 > 00:11.0", { cart: ["coffee", "bread"] }, [true, false]],
  ["code", "used 2 times", { user: "Ada" }, [false, false]],
])("the rule in the step %s gives the result that the replicas have", (id, shown, value, lost) => {
  const { working, sides, copies } = figureOf(id, "merge");
  expect(working).toMatch(shown);
  expect(sides.map(({ hasLost }) => hasLost)).toEqual(lost);
  expect(areEqual(copies)).toBe(true);
  expect(copies[0]).toMatchObject({ value, isLoggedOut: id === "logout" });
});

test("the table of orders has all six, and one result", () => {
  const { orders } = figureOf("order", "orders");
  const cities = orders.map(({ arrivals }) => arrivals.map(({ entry }) => entry.value).join());
  expect(new Set(cities).size).toBe(6);
  expect(new Set(orders.map(({ result }) => result.value))).toEqual(new Set(["Oslo"]));
});

test("a lost message is repaired after a checksum that the picture shows", () => {
  const { rows, copies } = figureOf("repair", "exchange");
  const [lost, , audit, answer, copy] = messagesOf("repair");
  const before = rows.find((row) => "notes" in row)?.notes;
  expect(lost).toBe("n1 ✕ n2 my change 1, city: Rome");
  expect(audit).toBe(`n2 > n3 my ${before?.["n2"]?.replace(" ", " is ")}`);
  expect([answer, copy]).toEqual(["n3 > n2 mine differs", "n3 > n2 my whole copy"]);
  expect(areEqual(copies)).toBe(true);
});
