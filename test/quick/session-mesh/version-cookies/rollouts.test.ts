/** P5 through rollouts that follow each other faster than version cookies run out. */
import { expect, test } from "vitest";
import {
  type App,
  Browser,
  PATIENT,
  serveApp,
  startBehindLink,
  untilJoined,
} from "../../../kit/index.js";
import { keysOf, routes } from "./routes.js";

test("P5: after ten rollouts of two servers in a minute, no request has to ask all nodes", async () => {
  const apps: App[] = [];
  const browser = new Browser();
  const written: string[] = [];
  while (written.length < 22) {
    const { mesh } = await startBehindLink({
      ...PATIENT,
      seeds: apps.map((app) => app.mesh.address),
    });
    // Without acknowledgements every write needs a cookie, as on a busy cluster.
    const app = await serveApp(mesh, { session: { acks: 0 }, routes });
    apps.push(app);
    await untilJoined(...apps.map((each) => each.mesh));
    written.push(`k${written.length}`);
    await browser.get(`${app.origin}/set/${written.at(-1)}`);
    if (apps.length > 2) await apps.shift()?.mesh.close();
    const read = await browser.get(`${apps[0]?.origin}/read`);
    expect([keysOf(read), read.isStale]).toEqual([written.toSorted(), false]);
    expect([...browser.cookies.keys()]).not.toContain("sm.sid-more");
  }
  const header = [...browser.cookies].map((pair) => pair.join("=")).join("; ");
  expect(header.length).toBeLessThan(2_000);
});
