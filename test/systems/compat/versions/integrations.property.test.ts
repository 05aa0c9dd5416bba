/**
 * P11: what one node accepts at any of its integrations, every other one has: of this version, and
 * of a released one, whose strictness is the measure. A value may be refused where it is given,
 * with a clear error.
 */
import { createServer } from "node:http";
import * as fc from "fast-check";
import type { Mesh } from "session-mesh";
import type { MeshStore } from "session-mesh/express-session";
import { expect, test as anyTest, vi } from "vitest";
import { listenOnLoopback } from "../../../kit/index.js";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";
import { buildPrevious, type Version } from "./build-previous.js";
import { openTwoVersions, SECRET, type TwoVersions } from "./two-versions.js";
import * as current from "./version.js";

const RUNS = Number(process.env["SESSION_MESH_FUZZ_RUNS"] ?? 150);

type Json = Record<string, unknown>;

/** A node and its three integrations. */
interface ServedNode {
  readonly mesh: Mesh;
  readonly store: MeshStore;
  readonly origin: string;
}

const cleanUps: (() => unknown)[] = [];
/** What the next request does with its session. */
let act: (session: Json & { cookie: { maxAge: unknown } }) => void = () => {};
let cluster: TwoVersions;
let nodes: ServedNode[] = [];

const ODD_NUMBERS = [
  ...[Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, -0, 0, -1, 0.1, 1e20, 1e300],
  ...[Number.MAX_SAFE_INTEGER + 1, Number.MIN_VALUE, 2 ** 31, 2 ** 32, 8.64e15, 8.64e15 + 1],
];
const NUMBER = fc.oneof(fc.constantFrom(...ODD_NUMBERS), fc.double(), fc.integer());
const ODD_TEXTS = [
  "__proto__",
  "constructor",
  "\ud800",
  "\udc00a",
  "\0",
  "",
  "a/b~c",
  "\u2028",
  "life.x",
];
const TEXT = fc.oneof(fc.constantFrom(...ODD_TEXTS), fc.string({ unit: "binary" }));
const VALUE = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    ...[NUMBER, TEXT, fc.boolean(), fc.constantFrom<unknown>(null, undefined, 7n, new Date(5))],
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(TEXT, tie("value"), { maxKeys: 4 }),
  ),
})).value;
/** None that ends while the test looks. */
const LIFE = fc.oneof(
  fc.constant(undefined),
  NUMBER.filter((ms) => !(ms > 0 && ms < 60_000)),
);

async function serve(version: Version, mesh: Mesh): Promise<ServedNode> {
  const session = version.meshSession(mesh, { secret: SECRET });
  const server = createServer((req, res) => {
    session(req, res, () => {
      const own = (req as unknown as { session: Json & { cookie: { maxAge: unknown } } }).session;
      try {
        if (req.url !== "/act") return void res.end(JSON.stringify({ value: own["value"] }));
        act(own);
        res.end("done");
      } catch (error) {
        res.writeHead(400).end(String(error));
      }
    });
  });
  cleanUps.push(() => server.close());
  const origin = `http://127.0.0.1:${await listenOnLoopback(server)}`;
  return { mesh, store: new version.MeshStore(mesh), origin };
}

// Needs the version in the repository's history.
const previous = await buildPrevious();
const test = anyTest.skipIf(!previous);

sharedSetup({
  start: async () => {
    cluster = await openTwoVersions(previous!);
    cleanUps.push(() => cluster.close());
    const { first, second, old } = cluster;
    nodes = [
      await serve(current, first),
      await serve(current, second),
      await serve(previous!, old),
    ];
  },
  stop: async () => {
    for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  },
});

test("P11: values accepted through the session API reach current and released nodes", async () => {
  let accepted = 0;
  const property = fc.asyncProperty(VALUE, LIFE, LIFE, async (value, idleMs, absoluteMs) => {
    const { mesh } = nodes[0] as ServedNode;
    let id: string;
    try {
      const session = mesh.sessions.create({
        ...(idleMs !== undefined && { idleMs }),
        ...(absoluteMs !== undefined && { absoluteMs }),
      });
      session.value["value"] = value;
      await session.commit({ acks: "all" });
      id = session.id;
    } catch (error) {
      expect(String(error)).toMatch(/\[session-mesh\] .{10}/);
      return;
    }
    accepted += 1;
    await cluster.expectSame(nodes, async (node) => {
      const found = await node.mesh.sessions.load(id);
      return found.status === "found" ? found.session.value : "none";
    });
  });
  await fc.assert(property, { numRuns: RUNS });
  expect(accepted).toBeGreaterThan(RUNS / 10);
});

test("P11: values accepted through the Express middleware reach current and released nodes", async () => {
  let accepted = 0;
  vi.spyOn(console, "error").mockImplementation(() => {});
  const property = fc.asyncProperty(VALUE, LIFE, async (value, maxAge) => {
    const { origin } = nodes[0] as ServedNode;
    act = (session) => {
      session["value"] = value;
      if (maxAge !== undefined) session.cookie.maxAge = maxAge;
    };
    const response = await fetch(`${origin}/act`);
    const text = await response.text();
    // What cannot be stored is found when the response ends, and the app's log says what it was.
    if (response.status === 500) return;
    if (!response.ok) {
      expect(text).toMatch(/\[session-mesh\] .{10}/);
      return;
    }
    const cookie = response.headers
      .getSetCookie()
      .map((each) => each.split(";")[0])
      .join("; ");
    accepted += 1;
    const show = (node: ServedNode) => fetch(node.origin, { headers: { cookie } });
    await cluster.expectSame(nodes.slice(0, 2), async (node) => (await show(node)).text());
    // The previous version sorts the keys of an object.
    await cluster.expectSame(nodes, async (node) => (await show(node)).json());
  });
  await fc.assert(property, { numRuns: RUNS });
  expect(accepted).toBeGreaterThan(RUNS / 10);
});

test("P11: values accepted through MeshStore reach current and released nodes", async () => {
  let count = 0;
  let accepted = 0;
  const property = fc.asyncProperty(VALUE, LIFE, LIFE, async (value, maxAge, originalMaxAge) => {
    const id = `session ${(count += 1)}`;
    const cookie = { maxAge, originalMaxAge, path: "/", httpOnly: true };
    const { store } = nodes[0] as ServedNode;
    const error = await new Promise<unknown>((resolve) => {
      store.set(id, { cookie, value } as never, resolve);
    });
    if (error !== undefined && error !== null) {
      expect(String(error)).toMatch(/\[session-mesh\] .{10}/);
      return;
    }
    accepted += 1;
    await cluster.expectSame(nodes, async (node) => {
      const found = await new Promise<Json | null | undefined>((resolve, reject) => {
        node.store.get(id, (problem: unknown, session: unknown) => {
          if (problem) reject(problem);
          else resolve(session as Json | null | undefined);
        });
      });
      return found ? { value: found["value"] } : "none";
    });
  });
  await fc.assert(property, { numRuns: RUNS });
  expect(accepted).toBeGreaterThan(RUNS / 10);
});
