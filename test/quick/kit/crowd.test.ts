/** The crowd of the system tests notices each kind of fault, and counts it once. */
import { createServer } from "node:http";
import { expect, test } from "vitest";
import { Cart } from "../../kit/crowd/cart.js";
import { Crowd } from "../../kit/crowd/crowd.js";
import { listen } from "../../kit/index.js";

/** A cart whose page shows these sizes. 503 is an error, and "silence" is never answered. */
async function cartWith(crowd: Crowd, pages: readonly (number | string)[]): Promise<Cart> {
  const left = [...pages];
  const server = createServer((_, response) => {
    const page = left.shift();
    if (page !== "silence") response.writeHead(page === 503 ? 503 : 200).end(String(page));
  });
  return new Cart(crowd, await listen(server));
}

const verdictsOf = ({ faults }: Crowd) => faults.map((fault) => fault.split(":")[0]);

test.each([
  [[1, 2, 3], []],
  [[1, 2, 2, 3], ["lost"]],
  [[1, 2, 1, 2], ["logout"]],
  [[1, 3, 4], ["surplus"]],
  [[1, 503, 2], ["failed"]],
  [[1, 503, 3], ["failed"]],
  [[1, "", 2], ["failed"]],
])("additions that show %j have the faults %j", async (pages, verdicts) => {
  const crowd = new Crowd();
  const cart = await cartWith(crowd, pages);
  for (const _ of pages) await cart.add();
  expect([verdictsOf(crowd), crowd.requests]).toEqual([verdicts, pages.length]);
});

test.each([
  [[2, 2, 2], []],
  [[1, 1, 1], ["lost"]],
])(
  "two overlapping additions and a look that show %j have the faults %j",
  async (pages, verdicts) => {
    const crowd = new Crowd();
    const cart = await cartWith(crowd, pages);
    await Promise.all([cart.add(), cart.add()]);
    await cart.look();
    expect(verdictsOf(crowd)).toEqual(verdicts);
  },
);

test("a slow request fails, unless the user has given it up", async () => {
  const [hurried, patient] = [new Crowd({ patienceMs: 20 }), new Crowd()];
  await (await cartWith(hurried, ["silence"])).add();
  const request = (await cartWith(patient, ["silence"])).add();
  patient.reload();
  await request;
  expect([verdictsOf(hurried), verdictsOf(patient)]).toEqual([["failed"], []]);
});

test("what a user throws is a fault", async () => {
  const crowd = new Crowd().add(1, () => Promise.reject(new Error("a logout was undone")));
  expect(await crowd.leave()).toEqual(["Error: a logout was undone"]);
});
