/** `nextSession` while Next prerenders. examples.builds.test.ts has a real `next build`. */
import { meshSession } from "session-mesh/fetch";
import { nextSession } from "session-mesh/next";
import { expect, onTestFinished, test, vi } from "vitest";

/** Next's request in a prerender. */
const prerendered = {
  url: "http://localhost/",
  get headers(): Headers {
    throw new Error("This route is dynamic.");
  },
} as Request;

test("a prerendered handler ends before it asks for the node", async () => {
  const getMesh = vi.fn();
  const withSession = meshSession(getMesh, { secret: undefined });
  await expect(withSession(prerendered, () => new Response())).rejects.toThrow("dynamic");
  await expect(withSession.open(prerendered)).rejects.toThrow("dynamic");
  expect(getMesh).not.toHaveBeenCalled();
});

test("a build reads neither the node's variables nor its place in the options", async () => {
  vi.stubEnv("NEXT_PHASE", "phase-production-build");
  vi.stubEnv("SESSION_MESH_LISTEN_PORT", "no port");
  const mesh = { userAttribute: "user", seeds: ["127.0.0.1:1"] };
  const { start, readyz, getMesh } = nextSession({ secret: undefined, mesh });
  await start();
  await expect(readyz(prerendered)).rejects.toThrow("dynamic");
  const empty = await getMesh();
  onTestFinished(async () => void (await empty.close({ drain: false })));
  expect([empty.sessions.ofUser("ada"), empty.status().seeds]).toEqual([[], []]);
});
