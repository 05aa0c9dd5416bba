/** List matching finds equal elements in any stored form, despite its hash-based pre-filter. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import { diff } from "./diff.js";
import { SessionDocument } from "./document.js";
import { matchItems } from "./list-matching.js";
import { atomic, contentOf } from "./values.js";

const LIMITS = { bytesMax: 1_000_000 };
const element = fc.oneof(
  fc.jsonValue({ maxDepth: 3 }),
  fc.constantFrom({ text: "x\ud800", bytes: Uint8Array.of(1, 2) }, Uint8Array.of(3), [0.1, [-0]]),
);

test("an element that stays between replaced ones counts as kept, whether atomic or not", () => {
  const property = fc.property(element, fc.boolean(), fc.boolean(), (kept, was, is) => {
    const document = SessionDocument.create();
    const before = { list: ["old start", was ? atomic(kept) : kept, "old end"] };
    const stamp = { hlc: 1 as Hlc, writer: 1 as WriterId };
    document.commit(diff(document.read().base, before, LIMITS), stamp, 1);
    const after = { list: ["new start", "another", is ? atomic(kept) : kept, "new end"] };
    const list = contentOf(after, LIMITS, undefined).fields.get("list");
    const views = document.root?.fields.get("list")?.items ?? [];
    const matching = matchItems(views, list?.kind === "list" ? list.items : [], new Map());
    expect(matching.keepsElements).toBe(true);
  });
  fc.assert(property, { numRuns: 500 });
});
