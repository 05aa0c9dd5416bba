import { expect, onTestFinished, test, vi } from "vitest";
import { keepingSessions } from "./keep-sessions.js";

// These stand for a ready sidecar, and a plain Tomcat with 17 sessions.
vi.mock("session-mesh/internal", async (original) => ({
  ...(await original<object>()),
  findLocalNodes: async () => ({
    nodes: [{ report: { applications: [], members: [], knowsMembers: true } }],
  }),
  askCluster: async () => ({ members: [], vanished: [] }),
}));
vi.mock("../local/lock.js");
vi.mock("../local/tomcat-log.js");
vi.mock("../local/application.js", () => ({ applicationsOf: () => [] }));
vi.mock("../local/overrides.js", () => ({ findOverrides: () => [] }));
vi.mock("../local/running-tomcat.js", () => ({
  findRunningTomcat: async () => ({ base: "/srv/tomcat" }),
  processesOf: () => [],
}));
vi.mock("./keeper.js", async (original) => ({
  ...(await original<object>()),
  Keeper: class {
    deploy = async () => [
      { name: "/shop", manager: "org.apache.catalina.session.StandardManager", sessions: 17 },
    ];
    makeSave = async () => {};
    remove = () => {};
  },
}));

async function outputOf(install: Parameters<typeof keepingSessions>[1]): Promise<string> {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await keepingSessions(undefined, install);
  return write.mock.calls.join("");
}

test("--keep-sessions warns of the load balancer while Ctrl-C still prevents the stop", async () => {
  const stopping = { base: "/srv/tomcat", jar: Buffer.of(), signal: new AbortController().signal };
  const output = await outputOf(async (kept) => {
    await kept.saveAt(async () => process.stdout.write("Stopped\n"), stopping);
  });
  expect(output).toMatch(
    /^Warning: .*another Tomcat.*logged out.*TOMCAT-LIVE-SITE\.md.*\nWaiting[^]*17 sessions\.\nStopped/,
  );
});

test("--keep-sessions does not warn if it has nothing to do", async () => {
  expect(await outputOf(async () => {})).toMatch(/^--keep-sessions had nothing to do.*\n$/);
});
