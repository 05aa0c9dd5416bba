/** Members, alarms and the search of the live page, which also watches a node of the previous previous. */
import type { Mesh } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import { expect, test } from "vitest";
import { buildPrevious } from "../../compat/versions/build-previous.js";
import { startNode, whenOver } from "../../../kit/index.js";
import { hasChromium } from "./chromium.js";
import { startVisit } from "./visit.js";

const SOON = { timeout: 30_000 };
const token = "the-token-of-every-admin-in-this-test";
const common = { secret: "a secret that all share", log: () => {} };

// Needs Chromium, and the previous version in the repository's history.
const previous = hasChromium ? await buildPrevious() : undefined;

test.skipIf(!previous)("the live page shows old and new nodes", { timeout: 120_000 }, async () => {
  const { browser, url } = await startVisit();
  const serve = (mesh: Mesh, create: typeof createAdmin): Promise<string> => {
    const admin = create(mesh, { token, origins: [new URL(url).origin] });
    whenOver(() => Promise.all([admin.close(), mesh.close({ drain: false })]));
    return admin.listen({ port: 0 });
  };
  const old = await previous!.createMesh({ ...common, node: "old" });
  const mesh = await startNode({
    ...common,
    node: "new",
    userAttribute: "user",
    limits: { sessionsMax: 10 },
  });
  const admins = [await serve(mesh, createAdmin), await serve(old, previous!.createAdmin)];
  const page = await browser.newPage();
  const textOf = (selector: string) => expect.poll(() => page.locator(selector).innerText(), SOON);
  await page.goto(`${url}#live=${admins[1]}&token=${token}`);
  await textOf(".member-table").toMatch(/old\tup.* MiB/);
  await page.goto("about:blank");
  await page.goto(`${url}#live=${admins.join()}&token=${token}`);
  await textOf(".member-table").toMatch(/new\tup.* MiB/);

  const sessions = Array.from({ length: 9 }, () => mesh.sessions.create());
  for (const [index, session] of sessions.entries()) {
    session.value["user"] = `Zoë ${index}`;
    await session.commit();
  }
  for (const [by, text, { id }] of [
    ["user", "Zoë 3", sessions[3]!],
    ["cookie", `sid=${sessions[5]!.id}`, sessions[5]!],
  ] as const) {
    await page.getByLabel("Search by").selectOption(by);
    await page.getByRole("searchbox").fill(text);
    await page.getByRole("button", { name: "Find session" }).click();
    await textOf("#session-title").toContain(mesh.sessions.nameOf(id).slice(0, 8));
    await textOf(".session-search ul").toContain("is live on");
  }

  // The panel follows its session to the end, and a miss shows no earlier session.
  await sessions[5]!.destroy();
  await textOf(".session").toMatch(/The session was logged out at/);
  for (const [cookie, answer] of [
    [sessions[5]!.id, /was logged out at[^]*new: logged out/],
    ["an-invented-cookie-0123456789", /never issued this id[^]*usual causes/],
  ] as const) {
    await page.getByRole("searchbox").fill(cookie);
    await page.getByRole("button", { name: "Find session" }).click();
    await textOf(".session-search ul").toMatch(answer);
    expect(await page.locator("#session-title").count()).toBe(0);
  }

  await textOf(".alarms").toContain("sessionsMax");
  const link = await page.getByRole("link", { name: "limit-near" }).getAttribute("href");
  await page.goto(new URL(link!, url).href);
  await textOf(":target").toMatch(/limit.near/i);
});
