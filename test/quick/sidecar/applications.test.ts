/** What applications report to their sidecar, as `status` and the metrics show it on another one. */
import { setTimeout as sleep } from "node:timers/promises";
import { applicationRows } from "session-mesh/internal";
import { expect, test, vi } from "vitest";
import type { TomcatFacts } from "../../../packages/sidecar/src/tomcat/tomcat-facts.js";
import { Applications } from "../../../packages/sidecar/src/tomcat/applications.js";
import { clearanceOf } from "../../../apps/cli/src/tomcat/clearance/clearance.js";
import {
  clusterStateOf,
  servedOnlyBy,
  situationOf,
} from "../../../apps/cli/src/tomcat/clearance/servers.js";
import { status } from "../../../packages/session-mesh/src/command/status.js";
import { withUnknownUsers } from "../../../packages/session-mesh/src/command/unknown-users.js";
import { registerApplicationMetrics } from "../../../packages/sidecar/src/tomcat/application-metrics.js";
import { whenOver } from "../../kit/index.js";
import { type TestListener, openLinkedListeners } from "../../kit/sidecars/redis-listener.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";
import { samples, startAdmin } from "../../kit/nodes/admin-reader.js";

async function machineOf(listener: TestListener) {
  whenOver(() => listener.close());
  listener.mesh.inspector.applications = listener.keyspace.applications;
  const { admin, origin } = await startAdmin(listener.mesh);
  registerApplicationMetrics(admin.registry, listener.keyspace.applications);
  const redis = await connectTo(listener);
  return {
    origin,
    redis,
    inspector: listener.mesh.inspector,
    /** `instance` is the application's name, and maybe `##` and its release. */
    report: (instance: string, state: string, ...counts: string[]) => {
      const [name = "", release = "1.0"] = instance.split("##");
      return redis.call("MESH.REPORT", instance, name, state, "7200000", release, "9.9", ...counts);
    },
    status: async (application?: string) => {
      const { code, lines } = await status({ url: origin }, application);
      return `${code} ${lines.join("\n")}`;
    },
  };
}

async function twoMachines() {
  const [a, b] = await openLinkedListeners();
  return Promise.all([machineOf(a), machineOf(b)]);
}

test("status claims only what was reported, and fails for an application only if it is named", async () => {
  const [a, b] = await twoMachines();
  expect(await a.status()).toMatch(/^0 No problem found: .* the applications' state is unknown/);
  expect(await a.status("/shop")).toMatch(/^1 No machine reports an application named "\/shop"/);
  await a.report("/shop", "serving");
  expect(await a.status("shop")).toMatch(/^1 \/shop is unknown on b, and serves on a\./);
  await b.report("/shop", "failed");
  expect(await a.status()).toMatch(/^0 \/shop has failed on b, and serves on a\. 2 nodes run/);
  expect(await a.status()).toMatch(/^\/shop +b +failed +1\.0 +2 h ago +9\.9$/m);
  await b.report("/shop", "serving");
  expect(await a.status("shop")).toMatch(/^0 No problem found: .* \/shop serves on a and b\./);
});

test.each([
  ["three sessions have failed", "900 90 900 90 1:0 2:900 3:59000", true],
  ["only two have", "900 90 900 90 1:0 2:900", false],
  ["the failures have ended", "900 90 900 90 1:0 2:61000 3:62000", false],
  ["a busy site fails now and then", "90000 900 1000 9 1:0 2:0 3:0", false],
  ["the fact is damaged", "900 many", false],
])("if %s, status names the application as failing: %j, %s", async (_, answers, isNamed) => {
  const [a, b] = await twoMachines();
  await Promise.all([a, b].map((it) => it.report("/shop", "serving")));
  await b.redis.call("MESH.FACTS", "/shop", "answers", answers);
  expect(await a.status()).toMatch(
    isNamed
      ? /^0 \/shop fails requests.*on b has answered 90 of its users' last 900/s
      : /^0 No problem/,
  );
});

test("status notes a Tomcat that only a monitor checks, and it counts as no substitute", async () => {
  const [a, b] = await twoMachines();
  for (const [machine, checker] of [
    [a, "haproxy"],
    [b, "other"],
  ] as const) {
    await machine.report("/shop", "serving");
    await machine.redis.call("MESH.FACTS", "/shop", "checker", checker);
  }
  expect(await a.status()).toContain("do not reach the Tomcat on b, and only a monitor asks it");
  expect(servedOnlyBy(clusterStateOf(await a.inspector.cluster()), "a")).toEqual(["/shop"]);
});

test("status notes stopped health checks once per Tomcat, and the sidecar reminds that Tomcat", async () => {
  const [a, b] = await twoMachines();
  const names = ["/shop", "/wiki"];
  for (const name of names) await Promise.all([a, b].map((it) => it.report(name, "serving")));
  const tell = async (...facts: string[]) =>
    String(await Promise.all(names.map((name) => b.redis.call("MESH.FACTS", name, ...facts))));
  await tell("uncheckedMs", "4000");
  expect(await a.status()).not.toContain("health checks");
  await tell("uncheckedMs", "20000");
  expect((await a.status()).match(/^\d |The health checks.*? ago/g)).toEqual([
    "0 ",
    "The health checks of the Tomcat on b stopped 20 s ago",
  ]);
  // After a restart, Tomcat knows nothing of its checks.
  expect(await tell()).toBe("UNCHECKED,UNCHECKED");
  expect(await tell("uncheckedMs", "0")).toBe("OK,OK");
  expect(await a.status()).not.toContain("health checks");
});

test("status names a servlet that has failed on another machine, until it has started", async () => {
  const [a, b] = await twoMachines();
  await Promise.all([a, b].map((it) => it.report("/shop", "serving")));
  await b.redis.call("MESH.FACTS", "/shop", "failedServlet", "dispatcher");
  expect(await a.status()).toMatch(
    /^0 \/shop has a servlet that has failed.* on b .*"dispatcher"/s,
  );
  expect(await a.status("/shop")).toMatch(/^1 \/shop on b could not start these servlets/);
  await b.redis.call("MESH.FACTS", "/shop");
  expect(await a.status()).toMatch(/^0 No problem found/);
});

test("status names the attributes that share a changed object on another machine", async () => {
  const [a, b] = await twoMachines();
  await Promise.all([a, b].map((it) => it.report("/shop", "serving")));
  await b.redis.call("MESH.FACTS", "/shop", "sharedObjects", "current\torders\nuser\tcart");
  expect(await a.status()).toMatch(
    /\/shop on b has changed objects .*: "current" \(also in "orders"\), "user" \(also in "cart"\)/,
  );
});

test("a command by user gives no all-clear while an application cannot tell its users", async () => {
  const [a, b] = await twoMachines();
  const tell = async (machine: typeof a, name: string, logins: string) => {
    await machine.report(name, "serving");
    await machine.redis.call("MESH.FACTS", name, "logins", logins);
  };
  const after = async (code: 0 | 1, app?: string) => {
    const outcome = Promise.resolve({ code, json: {}, lines: [] });
    const judged = await withUnknownUsers({ url: a.origin }, app, outcome);
    return `${judged.code} ${judged.lines.join()}`;
  };
  await tell(a, "/wiki", "known");
  await tell(a, "/shop", "unseen");
  expect(await after(0)).toBe("0 ");
  expect(await after(1)).toMatch(/^1 .* to \/shop, .*userAttribute/);
  await tell(b, "/shop", "unknown");
  for (const app of [undefined, "/shop", "own:/shop"])
    expect(await after(0, app)).toMatch(/^2 .* to \/shop, .*userAttribute/);
  expect(await after(0, "/wiki")).toBe("0 ");
  await tell(a, "/shop", "known");
  expect(await after(1)).toBe("1 ");
});

test("status fails exactly if a Tomcat cannot read what another writes", async () => {
  const [a, b] = await twoMachines();
  const digestsOf = (keys: string) => keys.replace(/\w/g, (key) => key.repeat(8));
  const statusWith = async (ofA: string, ofB: string | undefined, isRequired = true) => {
    for (const [machine, keys] of [[a, ofA] as const, [b, ofB] as const]) {
      await machine.report("/shop", "serving");
      const required = String(isRequired && keys !== "");
      const facts =
        keys === undefined ? [] : ["keyDigests", digestsOf(keys), "keyRequired", required];
      await machine.redis.call("MESH.FACTS", "/shop", "catalinaBase", "/srv", ...facts);
    }
    return a.status();
  };
  const steps = ["1", "1,2", "2,1", "2"];
  for (const [i, ofA] of steps.entries()) {
    for (const [j, ofB] of steps.entries()) {
      expect(await statusWith(ofA, ofB), `${ofA} and ${ofB}`).toMatch(
        Math.abs(i - j) <= 1
          ? /^0 No problem found(?![^]*not compared)/
          : /^1 The Tomcats on a and on b have different keys for \/shop.*tomcat install/,
      );
    }
  }
  expect(await statusWith("1", "")).toMatch(/^1 /);
  expect(await statusWith("", "")).toMatch(/^0 /);
  expect(await statusWith("1", "2", false)).toMatch(/^0 /);
  expect(await statusWith("1", undefined)).toMatch(/^0 [^]*keys were not compared on b\./);
  await statusWith("1", "2");
  await b.report("/shop", "failed");
  await b.report("/wiki", "serving");
  await b.redis.call("MESH.FACTS", "/wiki", "keyDigests", digestsOf("3"), "keyRequired", "true");
  expect(await a.status()).toMatch(/^0 /);
});

test("MESH.HASKEY denies only while a running Tomcat of the application lacks the key", async () => {
  const [a, b] = await twoMachines();
  const answerWith = async (digests: string, state: "serving" | "gone" = "serving") => {
    await b.report("/shop", state);
    await b.redis.call("MESH.FACTS", "/shop", "keyDigests", digests, "keyRequired", "false");
    return Promise.all(
      ["/shop", "/wiki"].map((name) => a.redis.call("MESH.HASKEY", name, "11111111")),
    );
  };
  expect(await answerWith("")).toEqual([0, 1]);
  expect(await answerWith("22222222")).toEqual([0, 1]);
  expect(await answerWith("11111111,22222222")).toEqual([1, 1]);
  expect(await answerWith("", "gone")).toEqual([1, 1]);
});

test("a Tomcat's facts stay on its machine, and end with its application", async () => {
  const [a, b] = await twoMachines();
  const facts = "war /srv/shop.war later 1 connector http://[::1]:80 connector x startMs 70";
  await a.report("/shop", "serving");
  await a.redis.call("MESH.FACTS", "/shop", ...facts.split(" "));
  await a.report("/shop", "serving");
  expect(a.inspector.applications?.facts()).toMatchObject([
    { war: "/srv/shop.war", connectors: ["http://[::1]:80"], startMs: 70, checkedAgoMs: undefined },
  ]);
  expect(JSON.stringify([a.inspector.report(), await b.inspector.cluster()])).not.toContain("/srv");
  await a.report("/shop", "gone");
  expect(a.inspector.applications?.facts()).toEqual([]);
});

test("status says first that an application runs on one machine, or in differing releases", async () => {
  const [a, b] = await twoMachines();
  await a.report("/shop##1", "serving");
  expect(await b.status()).toMatch(/^0 \/shop is known to run on one machine only\./);
  await b.report("/shop##2", "serving");
  expect(await b.status()).toMatch(/^0 \/shop has releases that differ/);
  await Promise.all([a.report("/shop##2", "serving"), b.report("/shop##1", "serving")]);
  expect(await b.status()).toMatch(/^0 No problem found/);
});

test("status names the machines of each release, and hints at names only outside a deploy", async () => {
  const [a, b] = await twoMachines();
  const tell = (deploying: string) =>
    a.redis.call(
      "MESH.FACTS",
      "/shop##2.0",
      "catalinaBase",
      "/one",
      "noticeMs",
      "600000",
      "deploying",
      deploying,
    );
  await Promise.all([a.report("/shop##2.0", "serving"), b.report("/shop##1.0", "serving")]);
  const advice =
    /^0 [^]*^The releases of "\/shop" differ: 1\.0 on b; 2\.0 on a\. Deploy the current/m;
  expect(await b.status("/shop")).toMatch(advice);
  expect(await b.status()).toMatch(/Deploy the current.*sessionMeshInstance/);
  const deployed = async () => applicationRows(await b.inspector.cluster())[0]?.hasDeployed;
  await tell("true");
  expect(await deployed()).toBeUndefined();
  // A script calls `status` between two machines.
  await tell("false");
  expect(await deployed()).toBe(true);
  expect(await b.status("/shop")).toMatch(advice);
  expect(await b.status()).not.toContain("sessionMeshInstance");
});

test("status names the parallel version that a Tomcat gives to new visitors", async () => {
  const [a, b] = await twoMachines();
  const serve = async (version: string, base: string): Promise<void> => {
    const name = `shop##${version}`;
    await a.report(`/${name}`, "serving");
    await a.redis.call("MESH.FACTS", `/${name}`, "catalinaBase", base, "fileName", name);
  };
  await serve("9", "/one");
  await serve("10", "/two");
  expect(await b.status()).not.toContain("new visitors");
  await serve("10", "/one");
  expect(await b.status()).toContain("/shop on a gives new visitors release 9, not 10.");
  await a.report("/shop##9", "failed");
  expect(await b.status()).not.toContain("new visitors");
});

test("status tells the Tomcats of a machine apart, and names the option for namesakes", async () => {
  const [a, b] = await twoMachines();
  const report = async (base: string, state: string, release = "1"): Promise<void> => {
    await a.redis.call("MESH.REPORT", base, "/shop", state, "0", release, "9.9");
    if (state !== "gone") await a.redis.call("MESH.FACTS", base, "catalinaBase", base);
  };
  await b.report("/shop##1", "serving");
  await report("/srv/one", "serving");
  expect(await b.status()).not.toMatch(/TOMCAT|\(one\)/);
  await report("/srv/two", "serving", "2");
  expect(await b.status()).toMatch(
    /^0 \/shop has releases that differ between Tomcats[^]*`application`/,
  );
  await report("/srv/two", "gone");
  await report("/srv/one", "serving");
  const text = await b.status("/shop");
  expect(text).toMatch(/^0 \/shop is not running on a \(two\), and serves on a \(one\) and b\./);
  expect(text).toMatch(/^\/shop +a +gone .* two$/m);
  expect(text).not.toMatch(/`application`|\/srv/);
});

test.each([
  ["a sibling that has stopped stays", "/a /b /b:gone /a", "a serving, b gone"],
  ["a sibling that has crashed stays", "/a /b 11 /a", "a serving, b gone"],
  ["a sibling that gets a new WAR stays", "/a /b /b:removed 5 /a", "a serving, b gone"],
  ["a sibling without the application goes", "/a /b /b:removed 31 /a", "serving"],
  ["a Tomcat that has moved goes", "/a 1 /b 11 /b", "serving"],
  [
    "an earlier process of Spring Boot goes",
    "/tomcat.80.1 /tomcat.81.2 /tomcat.80.1:gone /tomcat.81.2",
    "serving",
  ],
  [
    "folders with one name differ by their parent",
    "/x/a/tomcat /x/b/tomcat",
    "a/tomcat serving, b/tomcat serving",
  ],
  [
    "a deploy counts until the balancer can have noticed its end",
    "/a:deploying 6 /a",
    "serving deploying",
  ],
  ["a deploy then stops counting", "/a:deploying 7 /a", "serving"],
  ["a deploy counts while it restarts Tomcat", "/a:deploying /a:gone 20", "gone deploying"],
])("%s", (_, steps, expected) => {
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const applications = new Applications();
  for (const step of steps.split(" ")) {
    const [base = "", event] = step.split(":");
    if (Number(step)) {
      nowMs += Number(step) * 1_000;
      continue;
    }
    const isGone = event === "gone" || event === "removed";
    applications.hear(base, {
      name: "/shop",
      sinceMs: 0,
      release: "",
      jar: "",
      state: isGone ? "gone" : "serving",
      ...(event === "removed" && { isRemoved: true }),
      localAttributes: [],
      unreadableAttributes: [],
    });
    const facts = { catalinaBase: base, noticeMs: 7_000, isDeploying: event === "deploying" };
    if (!isGone) applications.hearFacts(base, facts as TomcatFacts);
  }
  const rows = applications
    .list()
    .map((row) =>
      [row.tomcat, row.state, row.isDeploying && "deploying"].filter(Boolean).join(" "),
    );
  expect(rows.join(", ")).toBe(expected);
});

test("a deploy does not count on an application that waits behind another's start", async () => {
  const [a, b] = await twoMachines();
  await a.report("/shop", "serving");
  for (const name of ["/shop", "/slow"]) {
    await b.report(name, "serving");
    await b.redis.call("MESH.FACTS", name, "catalinaBase", "/srv", "deploying", "true");
    await b.report(name, "gone");
  }
  await sleep(20);
  await b.redis.call("MESH.REPORT", "/slow", "/slow", "starting", "0", "1.0", "9.9");
  await b.redis.call("MESH.FACTS", "/slow", "catalinaBase", "/srv");
  const state = clusterStateOf(await a.inspector.cluster());
  const situation = { ...situationOf(state, { name: "/shop", node: "a" }), holdsRequests: true };
  expect(clearanceOf(situation, { waitedMs: 0, deployMs: 1 })).toMatchObject({
    action: "wait",
    obstacles: [{ kind: "deploying", causes: ["b"] }],
  });
  expect(await a.status("/shop")).toMatch(/^1 \/shop is not running on b, and serves on a\./);
});

test("`status --json` names the applications that no other machine would take over", async () => {
  const [a, b] = await twoMachines();
  const onlyOnA = async () => servedOnlyBy(clusterStateOf(await a.inspector.cluster()), "a");
  await Promise.all([a, b].map((it) => it.report("/shop", "serving")));
  expect(await onlyOnA()).toEqual([]);
  await a.redis.call("MESH.FACTS", "/shop", "balancer", "alone");
  expect(await onlyOnA()).toEqual(["/shop"]);
  await a.redis.call("MESH.FACTS", "/shop", "balancer", "backed");
  expect(await onlyOnA()).toEqual([]);
  await b.redis.call("MESH.FACTS", "/shop", "balancer", "alone");
  expect(await onlyOnA()).toEqual(["/shop"]);
});

test("applications that fare alike share a sentence", async () => {
  const [a, b] = await twoMachines();
  for (const name of ["/", "/docs", "/manager", "/shop"]) {
    await a.report(name, "serving");
    await b.report(name, name === "/" ? "failed" : "serving");
  }
  expect(await a.status()).toContain(
    "0 The root application has failed on b, and serves on a. 3 applications serve on a and b.",
  );
});

test("an undeployed application is gone, until it is undeployed on all machines", async () => {
  const [a, b] = await twoMachines();
  await a.report("/check", "gone");
  await b.report("/check", "removed");
  expect(await a.status()).toMatch(/^0 \/check is not running on a and b\./);
  await a.report("/check", "removed");
  expect(await a.status()).toMatch(/^0 No problem found/);
});

test("a silent application is gone, and gives way to its successor", async () => {
  const [a] = await twoMachines();
  const states = () => a.inspector.applications?.list().map((it) => `${it.release} ${it.state}`);
  await a.report("/shop##1", "serving");
  await a.report("/shop##2", "failed");
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + 10_001);
  expect(states()).toEqual(["1 gone", "2 failed"]);
  await a.report("/shop##3", "starting");
  expect(states()).toEqual(["3 starting"]);
});

test("names of attributes stay text in status and in the metrics", async () => {
  const [a, b] = await twoMachines();
  const utf8 = Buffer.from("größe").toString("latin1");
  await b.report("/shop", "serving", "LOCAL", 'x"\n', "3", "UNREADABLE", utf8, "1");
  expect(await a.status()).toContain('on b keeps these attributes local: "x"\\u000a" (3 times).');
  expect(await a.status()).toContain('on b cannot read these attributes: "größe" (1 time).');
  expect(Object.fromEntries(await samples(b.origin))).toMatchObject({
    'applications{application="/shop",state="serving"}': 1,
    'applications{application="/shop",state="failed"}': 0,
    'application_attributes{application="/shop",attribute="x\\"\\\\u000a",kind="local"}': 3,
  });
});

test("the metrics count a hand-over's waits and timeouts, and status finds no problem", async () => {
  const [a, b] = await twoMachines();
  for (const each of [a, b]) await each.report("/shop", "serving");
  await b.redis.call("MESH.FACTS", "/shop", "handOverWaits", "7", "handOverTimeouts", "2");
  expect(Object.fromEntries(await samples(b.origin))).toMatchObject({
    'application_hand_over_waits{application="/shop"}': 7,
    'application_hand_over_timeouts{application="/shop"}': 2,
  });
  expect(await b.status()).toMatch(/^0 No problem found/);
});

test("status names overlaps for an hour, also after a restart, and keeps its exit code", async () => {
  const [a, b] = await twoMachines();
  const tell = (...overlapped: string[]) => {
    const words = overlapped.flatMap((each) => ["overlapped", each]);
    return b.redis.call("MESH.FACTS", "/shop", "overlaps", "7", ...words);
  };
  for (const each of [a, b]) await each.report("/shop", "serving");
  await tell("3600000 old", "no time");
  expect(await a.status()).toMatch(/^0 No problem found(?![^]*changed these)/);
  await tell("3000000 my cart", "600000 x\n");
  const hint =
    /^0 \/shop may have lost changes\.[^]*on b changed .*: "x\\u000a" \(10 min ago\), "my cart" \(50 min ago\)\./;
  expect(await a.status("shop")).toMatch(hint);
  expect(await a.status()).toMatch(/a failover or a pause of a Tomcat.* If they are not sticky/);
  expect(await a.status()).toContain("MeshCollections");
  expect((await samples(b.origin)).get('application_overlaps{application="/shop"}')).toBe(7);
  await b.report("/shop", "gone");
  await b.report("/shop##1.0", "serving");
  expect(await a.status("shop")).toMatch(hint);
  const later = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 600_000);
  const names = b.inspector.applications?.list()[0]?.overlapped?.map(({ name }) => name);
  later.mockRestore();
  expect(names).toEqual(["x\\u000a"]);
});

test("a node that is full of long reports refuses more, and still answers its peers", async () => {
  const [a, b] = await twoMachines();
  const counts = Array.from({ length: 40 }, (_, i) => ["LOCAL", `${i}`.padEnd(500, "x"), "1"]);
  for (let i = 0; i < 64; i++) await b.report(`/app-${i}`, "serving", ...counts.flat());
  const refusal = (name: string, state: string) => b.report(name, state).then(String, String);
  expect(await refusal("/one-more", "serving")).toContain("too many applications");
  expect(await refusal("/app-0", "dancing")).toContain("syntax error");
  expect(await a.status()).toMatch(/^0 [^]*\/app-63 on b .*"\(others\)" \(40 times\)/);
  expect(await b.status()).toMatch(/"15x{98}" \(1 time\), "\(others\)" \(24 times\)/);
});

test.each([
  [{}, 9_000],
  [{ uncheckedMs: 0 }, undefined],
  [{ checkIntervalMs: 2_000 }, undefined],
])("after its checks have stopped, a Tomcat that reports %j is unchecked for %s ms", (next, ms) => {
  const applications = new Applications();
  applications.hear("one", {
    name: "/shop",
    state: "serving",
    sinceMs: 0,
    release: "",
    jar: "",
    localAttributes: [],
    unreadableAttributes: [],
  });
  for (const facts of [{ uncheckedMs: 9_000 }, next])
    applications.hearFacts("one", facts as TomcatFacts);
  expect(applications.list().map((each) => each.uncheckedMs)).toEqual([ms]);
});

test("the cluster knows a Tomcat's users, and remembers the last one after a restart", async () => {
  const [a, b] = await twoMachines();
  await a.report("/shop", "serving");
  const after = async (facts: string) => {
    await a.redis.call("MESH.FACTS", "/shop", "catalinaBase", "/one", ...facts.split(" "));
    const { idleMs, usersFrom, hasManyUsers, isNoticeShort } = applicationRows(
      await b.inspector.cluster(),
    )[0]!;
    return [idleMs, usersFrom, hasManyUsers, isNoticeShort].join();
  };
  expect(await after("noticeMs 7000")).toBe(",,,");
  expect(await after("idleMs 900 users many usersFrom local notice short")).toBe(
    "900,local,true,true",
  );
  expect(await after("idleMs 5 users none")).toBe("900,local,,");
  expect(await after("idleMs 5 usersFrom remote")).toBe("5,remote,,");
});
