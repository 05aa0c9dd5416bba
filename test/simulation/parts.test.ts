/** A session that is larger than a frame travels in parts. */
import { scenario, sessionIdOf } from "@session-mesh/sim";
import { expect, test } from "vitest";

test.each(["stays", "breaks"])(
  "P1: a write survives while a collected session returns in parts, over a link that %s",
  (link) => {
    const mesh = scenario({
      nodes: 2,
      network: { bytesPerMs: 500 },
      limits: { frameBytesMax: 20_000, goneAfterMs: 15_000, clockMarginMs: 2_000 },
    });
    const list = Array.from({ length: 12 }, (_each, i) => String(i).padEnd(3_000, "x"));
    for (let i = 1; i <= list.length; i++) {
      mesh.write("n1", "s", { list: list.slice(0, i) }, "30s").run("50ms");
    }
    mesh.settle().partition(["n1"], ["n2"]);
    const isHeld = (): boolean =>
      mesh.cluster.runOn("n1")!.replica.held().includes(sessionIdOf("s"));
    for (let i = 0; i < 30; i++) mesh.touch("n2", "s").run("5s");
    expect(isHeld()).toBe(false);

    mesh.heal();
    let linkedForMs = 0;
    for (let ms = 0; ms < 60_000 && !isHeld(); ms++) {
      mesh.touch("n2", "s").run("1ms");
      const isLinked = mesh.cluster.runOn("n1")!.replica.members.some((member) => member.isLinked);
      if (isLinked && ++linkedForMs === 45 && link === "breaks") mesh.reset("n1", "n2");
    }
    mesh.write("n1", "s", { paid: true });
    expect(mesh.acks("n1", 1, 5_000)).toMatchObject({ acks: 1 });
    mesh.settle().expectEverywhere("s", { list, paid: true });
  },
);
