import { expect, test } from "vitest";
import { Browser, dataOf, PATIENT, startApps, until } from "../../../../test/kit/index.js";
import { sessionOf } from "./express.js";

test("P3: a response waits for the end of an id that the handler has not awaited", async () => {
  const { a, cluster } = await startApps({
    mesh: PATIENT,
    routes(app) {
      app.get("/plain", (_, res) => void res.send("plain"));
      app.get("/write", (req, res) => ((dataOf(req).n = 1), void res.send("written")));
      app.get("/renew", (req, res) => (void sessionOf(req).regenerate(), void res.send("renewed")));
    },
  });
  const browser = new Browser();
  await browser.get(`${a.origin}/write`);
  cluster.stall(a.mesh);
  let isAnswered = false;
  const renewing = browser.get(`${a.origin}/renew`).finally(() => (isAnswered = true));
  await until("a has destroyed", () => a.events.some(({ type }) => type === "session-destroyed"));
  // A response that had left would have arrived by the end of these.
  for (let turn = 0; turn < 10; turn += 1) await new Browser().get(`${a.origin}/plain`);
  expect(isAnswered).toBe(false);
  await cluster.heal();
  expect((await renewing).text).toBe("renewed");
});
