import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { catchInterrupts } from "../../host/interrupts.js";
import { deployToTomcat } from "./tomcat-deploy.js";
import { warOf, write } from "./model-tomcat.suite.js";
import { findRunningTomcat, type RunningTomcat } from "../local/running-tomcat.js";

vi.mock("../../host/interrupts.js");
vi.mock("../local/running-tomcat.js", async (original) => ({
  ...(await original<object>()),
  findRunningTomcat: vi.fn(),
}));
vi.mock("../local/lock.js", () => ({ lock: () => {} }));
// The first step after the search for the application.
vi.mock("./layout.js", () => ({
  layoutOf: ({ connectors }: { connectors: string[] }) => {
    if (connectors.length > 0) throw new Error(`goes on with ${connectors.join()}`);
    return { war: {} };
  },
}));
vi.mock("node:timers/promises", () => ({
  setTimeout: async (ms: number) => void vi.advanceTimersByTime(ms),
}));

const serverWith = (connector: string): string =>
  `<Server><Service>${connector}<Engine defaultHost="h"><Host name="h"/></Engine></Service></Server>`;
const HIDDEN = serverWith('<Connector port="${http.port}"/>');
const BOUND = "http://127.0.0.1:8080";

interface Situation {
  readonly server: string;
  /** When the sidecar learns of the Connector. */
  readonly reportMs?: number;
  readonly interruptMs?: number;
  readonly war?: string;
}

test.each<[string, Situation, RegExp]>([
  ["waits for the report of a Connector", { server: HIDDEN, reportMs: 2_000 }, /^2000 goes on/],
  ["waits for that of a Host", { server: "<Server/>", reportMs: 2_000 }, /^2000 goes on/],
  ["does not wait after the report", { server: HIDDEN, reportMs: 0 }, /^0 goes on/],
  [
    "does not wait if the files name the Connector",
    { server: serverWith('<Connector port="8080"/>') },
    /^0 goes on/,
  ],
  ["does not wait to refuse a misnamed WAR", { server: HIDDEN, war: "x.war" }, /^0 .*WHICH_APP/],
  ["refuses without HTTP", { server: serverWith("") }, /^5000 .*is starting.*NO_CONNECTOR/],
  ["ends its wait at Ctrl-C", { server: HIDDEN, interruptMs: 1_000 }, /^1000 .*INTERRUPTED/],
])("tomcat deploy %s", async (_, situation, expected) => {
  const { server, reportMs = Infinity, interruptMs, war = "shop.war" } = situation;
  const base = realpathSync(mkdtempSync(join(tmpdir(), "deploy-")));
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(base, { recursive: true });
  });
  write(join(base, "conf/server.xml"), server);
  for (const file of ["webapps/shop.war", war]) write(join(base, file), warOf("first"));
  const interrupt = new AbortController();
  if (interruptMs) setTimeout(() => interrupt.abort(), interruptMs);
  vi.mocked(catchInterrupts).mockReturnValue({ signal: interrupt.signal, restore: () => {} });
  const startMs = Date.now();
  const appBase = join(base, "webapps");
  const report = { prefix: "", host: "h", appBase, xmlBase: base, connectors: [BOUND] };
  vi.mocked(findRunningTomcat).mockImplementation(async () => {
    const facts = Date.now() - startMs >= reportMs ? [report] : [];
    return { base, properties: {}, launch: { env: {}, uid: 0 }, facts } as unknown as RunningTomcat;
  });
  const flags = { timeout: 60, memory: 256, rollback: true };
  const end = await deployToTomcat(join(base, war), flags).catch(({ message }: Error) => message);
  expect(`${Date.now() - startMs} ${end}`).toMatch(expected);
});
