/** What follows after an object was deleted (M4) or a list was begun (M5) on two nodes at once. */
import type { Mesh, SessionHandle } from "session-mesh";
import { beforeEach, expect, test } from "vitest";
import { opened, startCluster, stopDate, stored } from "../../../kit/index.js";
import type { Live } from "./idioms.js";

beforeEach(stopDate);

type Change = (session: Live, handle: SessionHandle) => unknown;

async function startWith(start: Live, limits = {}) {
  const cluster = await startCluster({ nodes: 2, mesh: { acks: 0, limits } });
  const [a, b] = cluster.nodes;
  const id = await stored(a, structuredClone(start));
  await cluster.settle();
  const open = (mesh: Mesh) => opened(mesh, id);
  const run = async (mesh: Mesh, changes: Change[]): Promise<void> => {
    for (const change of changes) {
      const handle = open(mesh);
      change(handle.value, handle);
      await handle.commit();
      await cluster.clock.advance(2);
    }
  };
  /** Runs requests on each node, unheard by the other. Returns what both show afterwards. */
  const apart = async (earlier: Change[], later: Change[] = []): Promise<Live> => {
    cluster.stall(a);
    await run(a, earlier);
    await run(b, later);
    await cluster.heal();
    expect(open(a).value).toEqual(open(b).value);
    return open(a).value;
  };
  return { cluster, open, apart };
}

const USER = { user: { id: 7, "a/b~": 0 } };
const remove: Change = (s) => delete s.user;
const poll: Change = (s) => s.user["a/b~"]++;
const load: Change = (s) => (s.menu ??= [{ id: 1 }, { id: 2 }]);
const MENU = { menu: [{ id: 1 }, { id: 2 }] };

test("a field that the deletion never saw stays, however often it is written", async () => {
  const { apart } = await startWith(USER);
  const count: Change = (s) => (s.user.n = (s.user.n ?? 0) + 1);
  expect(await apart([remove], [count, poll, count, count])).toEqual({ user: { n: 3 } });
  expect(await apart([remove])).toEqual({});
});

test("a late change or increment does not show in the next object", async () => {
  const { apart } = await startWith(USER);
  const count: Change = (_, handle) => handle.counter("user", "id").increment();
  expect(await apart([(s) => (s.user = null), remove], [poll, count])).toEqual({});
  expect(await apart([(s) => ((s.user ??= {}).n = 1)])).toEqual({ user: { n: 1 } });
  expect(await apart([(s) => (s.user.id = 8)])).toEqual({ user: { id: 8, n: 1 } });
});

test("a late change does not show when the session forgets its deletions", async () => {
  const { cluster, apart } = await startWith(USER, { deletedNamesMax: 1, goneAfterMs: 60_000 });
  await apart([remove], [poll]);
  await cluster.clock.advance(30 * 60_000);
  expect(await apart([(s) => (s.n = 1)])).toEqual({ n: 1 });
});

test("a later push goes with its deleted object, unless a new object is assigned", async () => {
  const cart = { currency: "EUR", items: [1] };
  const { apart } = await startWith({ pushed: cart, assigned: structuredClone(cart) });
  const checkOut: Change = (s) => delete s.pushed && delete s.assigned;
  const add: Change = (s) => {
    s.pushed.items.push(2);
    s.assigned = { ...s.assigned, items: [...s.assigned.items, 2] };
  };
  expect(await apart([checkOut], [add])).toEqual({ assigned: { ...cart, items: [1, 2] } });
});

test("a deleted object of nothing but lists keeps a new element", async () => {
  const { apart } = await startWith({ flash: { info: ["old"] } });
  const left = await apart([(s) => delete s.flash], [(s) => s.flash.info.push("new")]);
  expect(left).toEqual({ flash: { info: ["new"] } });
});

test("a list that two nodes began can be shortened, deleted and begun again", async () => {
  const { apart } = await startWith({});
  expect(await apart([load], [load])).toEqual(MENU);
  expect(await apart([(s) => s.menu.pop()])).toEqual({ menu: [{ id: 1 }] });
  expect(await apart([(s) => delete s.menu])).toEqual({});
  expect(await apart([load, (s) => delete s.menu], [load])).toEqual(MENU);
});

test("an edit of the earlier copy and a push to it are kept", async () => {
  const { apart } = await startWith({});
  const { menu } = await apart([load, (s) => s.menu.push((s.menu[0].n = 3))], [load]);
  expect(new Set(menu)).toEqual(new Set([...MENU.menu, { id: 1, n: 3 }, 3]));
});

test("an element of the earlier copy stays when its only edit is deleted", async () => {
  const { apart } = await startWith({});
  await apart([load, (s) => (s.menu[0].n = 3)], [load]);
  await apart([(s) => (s.menu = s.menu.filter((item: Live) => item.id === 2 || item.n))]);
  const { menu } = await apart([(s) => delete s.menu.find((item: Live) => item.n).n]);
  expect(new Set(menu)).toEqual(new Set(MENU.menu));
});

test("a commit that adds no elements waits until a peer has those that exist", async () => {
  const { cluster, open } = await startWith({});
  const [a, b] = cluster.nodes;
  const [first, second] = [open(a), open(a)];
  for (const handle of [first, second]) load(handle.value, handle);
  cluster.stall(a);
  await first.commit();
  const committed = second.commit({ acks: 1, deadlineMs: 60_000 });
  const seen = committed.then(({ acks }) => [acks, open(b).value]);
  await cluster.clock.advance(10);
  await cluster.heal();
  expect(await seen).toEqual([1, MENU]);
});
