/** Why a session keeps every deleted attribute name: any of them can decide a late write. */
import { scenario } from "@session-mesh/sim";
import { expect, test } from "vitest";

const NAMES = 300;

test("M1, M3, P8: after a long cut, an earlier write loses exactly if its name was deleted", () => {
  const mesh = scenario({ nodes: 3, limits: { goneAfterMs: 2_000 } });
  mesh.write("n1", "s", { csrf: {} }).settle().partition(["n1", "n2"], ["n3"]);
  const names = Array.from({ length: NAMES }, (_, i) => `token${i}`);
  const tokens = (some: string[]) => Object.fromEntries(some.map((name) => [name, true]));
  mesh.write("n3", "s", { csrf: tokens(names) }).run("10s");

  // Whichever names these are, this side is left with the same value and the same revisions.
  const deleted = names.filter((_, i) => i % 3 === 0);
  for (const name of deleted) {
    mesh.write("n1", "s", { csrf: tokens([name]) });
    mesh.write("n1", "s", { csrf: {} }).run("15ms");
  }
  mesh.run("10s").heal().settle({ within: "60s" });

  const csrf = tokens(names.filter((name) => !deleted.includes(name)));
  for (const node of ["n1", "n2", "n3"]) {
    expect(mesh.read(node, "s")).toHaveProperty("value", { csrf });
  }
});
