import { beforeEach, expect, test, vi } from "vitest";
import { keepingSessions } from "./keep-sessions.js";

const SHOP = {
  name: "/shop",
  manager: "org.apache.catalina.session.StandardManager",
  sessions: 17,
  hasValues: true,
  isVolatile: true,
};
const USUAL = {
  app: SHOP,
  hasSidecar: true,
  knowsMembers: true,
  hasOwnManager: false,
  hasSignOn: false,
  findings: [] as string[][],
};
let site = USUAL;
beforeEach(() => void (site = USUAL));

// These stand for the sidecar, and for a plain Tomcat with one application.
vi.mock("session-mesh/internal", async (original) => ({
  ...(await original<object>()),
  findLocalNodes: async () => {
    const report = { applications: [], members: [], knowsMembers: site.knowsMembers };
    return { nodes: site.hasSidecar ? [{ report }] : [] };
  },
  askCluster: async () => ({ members: [], vanished: [] }),
}));
vi.mock("../local/lock.js");
vi.mock("../local/tomcat-log.js", () => ({ followLog: () => () => [] }));
vi.mock("../local/application.js", async (original) => ({
  ...(await original<object>()),
  applicationsOf: () => [{ name: site.app.name, version: "", folder: "unpacked" }],
  takesGlobalManager: () => !site.hasOwnManager,
}));
vi.mock("../local/overrides.js", () => ({ findOverrides: () => [] }));
vi.mock("../local/running-tomcat.js", () => ({
  findRunningTomcat: async () => ({ base: "/srv/tomcat" }),
  processesOf: () => [],
}));
vi.mock("./keeper.js", async (original) => ({
  ...(await original<object>()),
  Keeper: class {
    deploy = async () => [site.app];
    survey = async () => site.findings;
    makeSave = async () => {};
    restore = async () => true;
    remove = () => {};
  },
}));

/** What the command prints, and then its error. */
async function install(flags = {}, beforeStop = async () => {}): Promise<string> {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  write.mockClear();
  const { signal } = new AbortController();
  const { hasSignOn } = site;
  const stopping = { base: "/srv/tomcat", jar: Buffer.of(), signal, hasSignOn, beforeStop };
  const error = await keepingSessions(flags, async (kept) => {
    await kept.saveAt(async () => process.stdout.write("Stopped\n"), stopping);
  }).catch(String);
  return write.mock.calls.join("") + (error ?? "");
}

test("install warns of the load balancer while Ctrl-C still prevents the stop", async () => {
  expect(await install()).toMatch(
    /Warning: .*another Tomcat.*logged out.*TOMCAT-BY-HAND\.md.*\n.*17 sessions\.\nStopped\n$/,
  );
});

test("install does not take its own request of the front page for a user", async () => {
  site = { ...USUAL, knowsMembers: false, app: { ...SHOP, sessions: 0, hasValues: false } };
  const visit = vi.fn(async () => void (site = { ...site, app: SHOP }));
  expect(await install({}, visit)).toMatch(/^(?!.*(will save|SM_SETUP)).*Stopped/s);
  expect(visit).toHaveBeenCalledOnce();
});

const DELTA = { ...SHOP, manager: "org.apache.catalina.ha.session.DeltaManager" };

test.each([
  ["no sidecar", { hasSidecar: false }, false],
  ["a new sidecar that is alone", { knowsMembers: false }, false],
  ["another Manager", { app: DELTA }, true],
  ["a Manager of the application that saves nothing", { hasOwnManager: true }, true],
  ["single sign-on", { hasSignOn: true }, true],
  ["an unserializable value", { findings: [["found", "3", "UNSERIALIZABLE", "user"]] }, true],
])("install with %s refuses before the stop, unless there are no users", async (_, own, isPart) => {
  site = { ...USUAL, ...own };
  expect(await install()).toMatch(/^(?!.*Stopped).*--discard-sessions.*SM_SETUP_KEEP/s);
  expect((await install({ keepSessions: true })).includes("Stopped")).toBe(isPart);
  site = { ...site, app: { ...site.app, hasValues: false } };
  expect(await install()).toMatch(/^(?!.*(load balancer|SM_SETUP)).*Stopped/s);
});

test.each([
  ["saves its sessions", { ...SHOP, isVolatile: false }],
  ["is that of Tomcat's admin application", { ...SHOP, name: "/manager" }],
])("install goes on if an application's own Manager %s", async (_, app) => {
  site = { ...USUAL, app, hasOwnManager: true };
  expect(await install()).toContain("Stopped");
});
