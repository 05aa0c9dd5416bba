/** Session cookies that a web application firewall does not take for SQL. */
import { sessionOf } from "session-mesh/express";
import { expect, test, vi } from "vitest";
import { SessionAdapter } from "../../../../packages/session-mesh/src/request/session-adapter.js";
import { freezeDate } from "../../../kit/frozen-date.js";
import { Browser, dataOf, SECRET, startApps, startCluster } from "../../../kit/index.js";

const MINUTE_MS = 60_000;

test.each([
  ["id-15638", /\b0x[\da-f]{3}/i],
  ["id-14802", /\.nsr/i],
])("%s is drawn again, at most 16 times, because its signature matches %s", async (id, rule) => {
  const mesh = (await startCluster({ nodes: 1 })).nodes[0]!;
  const adapter = new SessionAdapter(mesh, { secret: "a secret of thirty-two characters" }, "");
  expect(adapter.ids.sign(id)).toMatch(rule);
  const draw = vi.spyOn(mesh.sessions, "createId").mockReturnValue(id);
  expect(adapter.createId()).toBe(id);
  expect(draw).toHaveBeenCalledTimes(16);
  draw.mockReturnValueOnce(id).mockReturnValueOnce("another");
  expect(adapter.createId()).toBe("another");
});

test("P3, P4, P9: logout, expiry and partitions work while IDs are dated hours ahead", async () => {
  freezeDate().advance(Date.UTC(2027, 4, 21, 0, 7) - Date.now());
  const { cluster, a, b } = await startApps({
    session: { secret: SECRET, acks: 0, cookie: { maxAge: 5 * MINUTE_MS } },
    routes: (app) => {
      app.get("/login", (req, res) => void res.send((dataOf(req).user = "ada")));
      app.get("/user", (req, res) => void res.send(dataOf(req).user ?? "nobody"));
      app.get("/logout", (req, res) => sessionOf(req).destroy(() => res.end()));
    },
  });
  const userOnB = async (browser: Browser) => (await browser.get(`${b.origin}/user`)).text;
  const [leaving, idle, cutOff] = [new Browser(), new Browser(), new Browser()];
  for (const each of [leaving, idle]) await each.get(`${a.origin}/login`);
  expect(idle.cookies.get("sm.sid")).not.toContain("--");
  await leaving.copy().get(`${a.origin}/logout`);
  await cluster.settle();
  await cluster.cut(b.mesh);
  await cutOff.get(`${a.origin}/login`);
  expect([await userOnB(leaving), await userOnB(idle)]).toEqual(["nobody", "ada"]);
  await userOnB(cutOff);
  await cluster.heal();
  await cluster.settle();
  expect(await userOnB(cutOff)).toBe("ada");
  await cluster.clock.advance(7 * MINUTE_MS);
  expect(await userOnB(idle)).toBe("nobody");
});
