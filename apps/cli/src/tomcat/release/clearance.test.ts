import type { ApplicationRow } from "session-mesh/internal";
import { expect, test } from "vitest";
import { clearanceOf, type Situation } from "../clearance/clearance.js";
import { type ClusterState, isLastTomcat, situationOf } from "../clearance/servers.js";
import { mayTakeOut } from "./clearance.js";
import { awaitSlowBalancer, refugeOf } from "./leave.js";

/**
 * Each word is `NODE[.TOMCAT]:STATE[/APPLICATION]`, and the first is the Tomcat of the deploy. A
 * state ends with + during a deploy there, with - just after it, and with ! if the sidecar is not
 * ready. `off` and `bare` are machines that do not answer, or lack the application. `more` is added
 * to the rows in turn.
 */
function stateOf(text: string, ...more: object[]): ClusterState {
  const words = text.split(" ").map((word, index) => {
    const [, node = "", tomcat, state = "", mark, name = "/shop"] =
      /^(\w+)(?:\.(\w+))?:(\w+)([-+!])?(\/\w+)?$/.exec(word) ?? [];
    if (state === "off" || state === "bare")
      return { state, row: { node, name, state: "unknown" } };
    const isDeploying = mark === "+" || mark === "-";
    const row = { node, tomcat, name, state, isDeploying, hasDeployed: mark === "-" || undefined };
    return { state, mark, row: { ...row, ...more[index] } };
  });
  const rows = words.map(({ row }) => row as ApplicationRow);
  const answering = words.flatMap(({ state, row }) => (state === "off" ? [] : row.node));
  const unready = words.flatMap(({ mark, row }) => (mark === "!" ? row.node : []));
  return { rows, answering, unready };
}

const situationIn = (state: ClusterState): Situation => situationOf(state, state.rows[0]!);
const isLast = (state: ClusterState): boolean => isLastTomcat(state, state.rows[0]!);

function actionIn(state: ClusterState, holdsRequests = false): string {
  const patience = { waitedMs: 60_000, deployMs: 120_000 };
  return clearanceOf({ ...situationIn(state), holdsRequests }, patience).action;
}

test.each([
  ["a:serving", "go go"],
  ["a:serving+", "go go"],
  ["a:serving a:failed", "go go"],
  ["a:serving b:serving", "go go"],
  ["a:serving b:failed", "stop stop"],
  ["a:serving b:gone", "stop stop"],
  ["a:serving b:off", "go stop"],
  ["a:serving b:starting", "go stop"],
  ["a:serving b:draining", "go stop"],
  ["a:serving b:serving!", "go stop"],
  ["a:serving! b:serving!", "go stop"],
  ["a:serving b:serving! c:serving", "go go"],
  ["a:serving b:off c:serving", "go go"],
  ["a:serving b:bare", "go go"],
  ["a:serving b:bare b:starting+/wiki", "go go"],
  ["a:serving b:bare c:off", "go stop"],
  // A first deploy, and a release that repairs this Tomcat.
  ["a:bare b:serving+", "go go"],
  ["a:failed b:serving+", "go go"],
  ["a:failed b:off", "go go"],
  // Another deploy.
  ["a:serving b:serving+", "go wait"],
  ["a:serving b:serving-", "go wait"],
  ["a:serving b:starting+", "go wait"],
  ["a:serving b:gone+", "wait wait"],
  ["a:serving b:serving+ c:serving", "go go"],
  ["a:serving b:serving+ c:off", "go wait"],
  ["a:serving b:serving b:starting/wiki", "go go"],
  // Several Tomcats on a machine.
  ["a.1:serving a.2:serving b:failed", "go go"],
  ["a.1:serving a.2:gone", "stop stop"],
  ["a.1:serving a.2:serving+", "go wait"],
  ["a.1:failed a.2:serving b:off", "go go"],
  ["a:serving b.1:serving+ b.2:serving", "go go"],
])(
  "with %s, a deploy that holds its requests, and one that sends them away: %s",
  (site, actions) => {
    expect([true, false].map((holds) => actionIn(stateOf(site), holds)).join(" ")).toBe(actions);
  },
);

test.each([
  [{ balancer: "alone" }, { balancer: "alone" }, "stop"],
  [{}, { balancer: "unused" }, "stop"],
  [{ balancer: "unused" }, {}, "go"],
  [{}, { failedServlets: ["api"] }, "stop"],
  [{ failedServlets: ["api"] }, { failedServlets: ["api"] }, "go"],
  [{ failedServlets: ["api"] }, {}, "go"],
  [{ release: "1" }, { release: "2", failedServlets: ["api"] }, "go"],
])("clearance with %j on this machine and %j on the other: %s", (here, there, action) => {
  expect(actionIn(stateOf("a:serving b:serving", here, there))).toBe(action);
});

test.each([
  [2_000, 7_000, "stop"],
  [2_000, undefined, "go"],
  [500, 4_000, "go"],
  [30_000, 60_000, "go"],
  [30_000, 91_000, "stop"],
  [undefined, 600_000, "go"],
])("with checks every %s ms here, and none for %s ms there: %s", (checkIntervalMs, ms, kind) => {
  const state = stateOf("a:serving b:serving", { checkIntervalMs }, { uncheckedMs: ms });
  expect([actionIn(state), isLast(state)]).toEqual([kind, kind === "stop"]);
});

test.each([
  ["a:serving", true],
  ["a:serving a:serving", true],
  ["a:serving b:off", true],
  ["a:failed b:off", true],
  ["a:serving b:gone c:failed d:starting e:draining", true],
  ["a:serving b:bare b:serving/wiki", true],
  ["a:serving b:serving+", true],
  ["a:serving b:serving!", true],
  ["a.1:serving a.2:gone", true],
  ["a:serving b:serving", false],
  ["a:failed b:serving", false],
  ["a:serving b:off c:serving", false],
  ["a.1:serving a.2:serving b:off", false],
  // The next step of a forced deploy to all machines.
  ["a:serving b:serving-", false],
])("with %s, the Tomcat of the deploy is the last: %s", (site, expected) => {
  expect(isLast(stateOf(site))).toBe(expected);
});

/** Each state lasts until its time. Returns the result, the time that it took, and the output. */
async function wait(
  states: [untilMs: number, ClusterState][],
  abortMs = Infinity,
  isForced = false,
) {
  const [end, lines] = [new AbortController(), [] as string[]];
  let nowMs = 0;
  const look = async () => situationIn(states.find(([untilMs]) => nowMs < untilMs)![1]);
  const pace = {
    nowMs: () => nowMs,
    async pause() {
      nowMs += 500;
      if (nowMs >= abortMs) end.abort();
    },
  };
  const tell = (line: string) => void lines.push(line);
  const result = await mayTakeOut(look, { seconds: 120, signal: end.signal, isForced, tell, pace });
  return [result, nowMs, lines.join("\n")];
}

const BUSY = stateOf("a:serving b.two:serving+");
const ALONE = stateOf("a:serving b:serving", { balancer: "alone" });

test.each([
  { busyMs: 0, after: "serving", isFree: true, tookMs: 0 },
  { busyMs: 0, after: "gone", isFree: false, tookMs: 0 },
  { busyMs: 20_000, after: "serving", isFree: true, tookMs: 20_000 },
  { busyMs: 20_000, after: "gone", isFree: false, tookMs: 20_000 },
  { busyMs: Infinity, after: "serving", isFree: false, tookMs: 120_000 },
  { busyMs: Infinity, after: "serving", abortMs: 3_000, isFree: false, tookMs: 3_000 },
])("the wait for %j", async ({ busyMs, after, isFree, tookMs, abortMs }) => {
  const said = busyMs > 0 ? "Waiting up to 120 s for another deploy to end on b (two)." : "";
  const later = stateOf(`a:serving b:${after}`);
  expect(
    await wait(
      [
        [busyMs, BUSY],
        [Infinity, later],
      ],
      abortMs,
    ),
  ).toEqual([isFree, tookMs, said]);
});

test("after another deploy, it gives the balancer time to take that Tomcat back", async () => {
  const well = stateOf("a:serving b:serving");
  const [isFree, tookMs] = await wait([
    [60_000, BUSY],
    [80_000, ALONE],
    [Infinity, well],
  ]);
  expect([isFree, tookMs]).toEqual([true, 80_000]);
});

test.each([
  [stateOf("a:serving b:off c:failed"), 0, "cannot reach the sidecar b,"],
  [stateOf("a:serving b:serving!"), 0, "on b or its sidecar is not ready"],
  [stateOf("a:serving b:serving", {}, { failedServlets: ["api"] }), 0, "A servlet that works on a"],
  [
    stateOf("a:serving b:serving", { checkIntervalMs: 2_000 }, { uncheckedMs: 9_000 }),
    10_000,
    "have stopped on: b.",
  ],
  [ALONE, 30_000, "uses only one of a b"],
])("a refusal names its cause: %#", async (state, tookMs, cause) => {
  expect(await wait([[Infinity, state]])).toEqual([false, tookMs, expect.stringContaining(cause)]);
});

test.each([
  ["a:serving b:serving-", "alone", 3_000, 3_000],
  ["a:serving b:serving", "alone", 3_000, 3_000],
  ["a:serving b:serving", "alone", Infinity, 30_000],
  ["a:serving b:serving-", undefined, Infinity, 0],
  ["a:serving b:serving", "backed", Infinity, 0],
  ["a:serving b:starting+", "alone", Infinity, 0],
  ["a:serving b:off", "alone", Infinity, 0],
  ["a:serving", "alone", Infinity, 0],
])(
  "with %s and the verdict %s for %s ms, a forced deploy waits %s ms for the balancer",
  async (site, balancer, untilMs, tookMs) => {
    const states: [number, ClusterState][] = [
      [untilMs, stateOf(site, { balancer })],
      [Infinity, stateOf(site)],
    ];
    const said = tookMs > 0 ? "Waiting for the load balancer to use b." : "";
    expect(await wait(states, Infinity, true)).toEqual([true, tookMs, said]);
  },
);

const answersOf = (failed: number) => ({
  count: 100,
  failed,
  recent: { count: 100, failed },
  failedSessions: [1, 2, 3].slice(0, failed).map((tag) => ({ tag, agoMs: 0 })),
});
const BAD = { checksum: "bad", answers: answersOf(50) };
const GOOD = { checksum: "good", answers: answersOf(0) };

test.each([
  ["a:serving b:serving", BAD, GOOD, "ready"],
  ["a:serving b:serving-", BAD, GOOD, "returning"],
  ["a:serving b:serving-", { ...BAD, balancer: "alone" }, GOOD, "returning"],
  ["a:serving b:serving+", BAD, GOOD, "out"],
  ["a:serving b:serving", { ...BAD, balancer: "alone" }, GOOD, undefined],
  ["a:serving b:serving-", { ...BAD, hasManyUsers: true }, { ...GOOD, idleMs: 1e6 }, undefined],
  ["a:serving b:serving!", BAD, GOOD, undefined],
  ["a:serving b:failed", BAD, GOOD, undefined],
  ["a:serving b:serving", BAD, BAD, undefined],
  ["a:serving b:serving", BAD, { ...BAD, checksum: "good" }, undefined],
  ["a:serving b:serving", { ...BAD, answers: answersOf(2) }, GOOD, undefined],
])("a rollback finds a Tomcat for the users of a failing release, case %#", (text, a, b, found) => {
  const state = stateOf(text, a, b);
  expect(refugeOf(state, state.rows[0]!, "good")).toBe(found);
});

test("an upgrade waits for no balancer if Tomcat does not run", async () => {
  expect(await awaitSlowBalancer("/no/such/tomcat")).not.toThrow();
});
