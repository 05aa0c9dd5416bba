/** MESH.NAMESAKE finds a different application that runs with the same keys. */
import { expect, test, vi } from "vitest";
import { whenOver } from "../../kit/index.js";
import { type TestListener, openLinkedListeners } from "../../kit/sidecars/redis-listener.js";
import { connectTo } from "../../kit/sidecars/resp-connection.js";

async function machineOf(listener: TestListener) {
  whenOver(() => listener.close());
  listener.mesh.inspector.applications = listener.keyspace.applications;
  const redis = await connectTo(listener);
  const ask = async (base: string, title: string, prefix = "tomcat:/:") =>
    (await redis.call("MESH.NAMESAKE", prefix, base, title, "index.jsp")) as string[];
  const report = (base: string, state: string) =>
    redis.call("MESH.REPORT", base, "/", state, "0", "", "");
  return {
    report,
    strangerTo: async (...words: Parameters<typeof ask>) => (await ask(...words))[2],
    async run(base: string, title: string): Promise<void> {
      const [fingerprint = ""] = await ask(base, title);
      await report(base, "serving");
      await redis.call("MESH.FACTS", base, "catalinaBase", base, "fingerprint", fingerprint);
    },
  };
}

async function twoMachines() {
  const [a, b] = await openLinkedListeners();
  return Promise.all([machineOf(a), machineOf(b)]);
}

test("names the machine of a stranger, but not of a release or of other keys", async () => {
  const [a, b] = await twoMachines();
  await b.run("/srv/tomcat", "Shop 1");
  await expect.poll(() => a.strangerTo("/srv/tomcat", "Staff"), { timeout: 30_000 }).toBe("b");
  expect(await a.strangerTo("/srv/tomcat", "Shop 2")).toBeNull();
  expect(await a.strangerTo("/srv/tomcat", "Staff", "tomcat:staff@/:")).toBeNull();
});

test("compares with the machine's other Tomcats, but not with the asking one", async () => {
  const [a] = await twoMachines();
  await a.run("/srv/shop", "Shop");
  expect(await a.strangerTo("/srv/staff", "Staff")).toBe("a");
  expect(await a.strangerTo("/srv/shop", "Staff")).toBeNull();
});

test("forgets an application that has stopped, or no longer reports", async () => {
  const [a] = await twoMachines();
  await a.run("/srv/shop", "Shop");
  await a.report("/srv/shop", "gone");
  expect(await a.strangerTo("/srv/staff", "Staff")).toBeNull();

  await a.run("/srv/shop", "Shop");
  const now = performance.now.bind(performance);
  vi.spyOn(performance, "now").mockImplementation(() => now() + 10_000);
  expect(await a.strangerTo("/srv/staff", "Staff")).toBeNull();
});
