/** One node compares its copies with those of its peers, and the live page shows the result. */
import { expect, test, vi } from "vitest";
import type { Health } from "../../../../apps/visualizer/src/model/health.js";
import { Painter } from "../../../../apps/visualizer/src/model/painter.js";
import { live } from "../../../../apps/visualizer/src/sources/live.js";
import { liveAddress } from "../../../../apps/visualizer/src/sources/live-address.js";
import { agreementOf } from "../../../../apps/visualizer/src/views/live-page/agreement.js";
import { CuttableNetwork, startNode, untilLinked, whenOver } from "../../../kit/index.js";
import { ask, startAdmin } from "../../../kit/nodes/admin-reader.js";

const SOON = { timeout: 20_000 };

async function twoNodes(sessionCount: number) {
  const network = new CuttableNetwork();
  const start = (node: string, seeds: string[]) =>
    startNode({ node, seeds, transport: network.transport(node), log: () => {} });
  const a = await start("a", []);
  const b = await start("b", [a.address]);
  await untilLinked(a, b);
  const sessions = Array.from({ length: sessionCount }, () => b.sessions.create());
  for (const session of sessions) session.value["item"] = "plaintext";
  await Promise.all(sessions.map((session) => session.commit()));
  return { network, b, sessions, origin: (await startAdmin(a)).origin };
}

test("the page sees through one node whether the copies are equal, unknown or different", async () => {
  const { network, b, sessions, origin } = await twoNodes(250);
  const painter = new Painter();
  const address = liveAddress({ href: `${origin}/visualizer/#live` });
  const source = live(address!, (draw) => setTimeout(draw, 20));
  let health: Pick<Health, "members"> = { members: [] };
  source.start((batch) => {
    painter.apply(batch.facts);
    health = batch.live?.health ?? health;
  });
  whenOver(() => source.stop());
  const sentence = () => expect.poll(() => agreementOf(painter.paint(), health).sentence, SOON);
  const safe = "Sessions are safe: a and b hold equal copies of 250 sessions.";
  await sentence().toBe(safe);
  const members = health.members.map((member) => ({ ...member, status: undefined }));
  expect(agreementOf(painter.paint(), { members }).sentence).toBe("The sessions are unknown.");

  network.cut([b.address]);
  await sentence().toBe("The copies on b are unknown.");
  await expect.poll(() => painter.paint(Date.now()).series.diverged.at(-1), SOON).toBeNull();
  network.heal();
  await sentence().toBe(safe);

  // Linked nodes repair a real difference faster than the page asks.
  const lost = b.sessions.nameOf(sessions[0]!.id);
  const get = b.records.get.bind(b.records);
  const lacking = vi
    .spyOn(b.records, "get")
    .mockImplementation((name, depth) => (name === lost ? { status: "absent" } : get(name, depth)));
  await sentence().toBe("The copies of 1 session differ at the moment.");
  lacking.mockRestore();
  await sentence().toBe(safe);
});

test("/copies shows no value or id, and bounds its questions", async () => {
  const { sessions, origin } = await twoNodes(210);
  const { text } = await ask(`${origin}/copies`);
  const names: string[] = JSON.parse(text).sessions;
  expect(names).toHaveLength(200);
  const secrets = ["plaintext", ...sessions.map(({ id }) => id)];
  expect(secrets.filter((secret) => text.includes(secret))).toEqual([]);
  const statusOf = async (...asked: string[]) =>
    (await ask(`${origin}/copies?sessions=${asked.join()}`)).status;
  expect(await statusOf("no-hash")).toBe(400);
  expect(await statusOf(...names, names[0]!)).toBe(400);
  const burst = () => Promise.all(Array.from({ length: 40 }, () => statusOf(names[0]!)));
  await expect.poll(burst, SOON).toContain(429);
});
