/** Patterns that are too rare to occur among a test's random cookies. */
import { expect, test } from "vitest";
import { breakUpSql, drawAcceptedId } from "./firewall-rules.js";

test.each(["T7_8OR0-RiB", "8oRR-jLZ", "12NoT_-jLZ", "id.a1and23+b", "id.a/0X12f", "id.PKI/a"])(
  "%s is drawn again",
  (refused) => {
    const draws = [refused, "T7_8OR0RiB-a0x12f", "a third"];
    expect(drawAcceptedId(() => draws.shift()!)).toBe("T7_8OR0RiB-a0x12f");
  },
);

test("inserts dots only into text that a firewall would take for SQL", () => {
  expect(breakUpSql("a---0x1_8OR0-b0x1_8OR0b")).toBe("a-.-.-0.x1_8.OR0-b0x1_8OR0b");
  expect(breakUpSql("8oRR-jLZ8oRRj-")).toBe("8.oRR-jLZ8oRRj-");
});
