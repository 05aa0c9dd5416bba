/** What code that was written for koa-session expects of `ctx.session`. */
import type { Mesh } from "session-mesh";
import { clearDoc, sessionDoc } from "session-mesh/yjs";
import { expect, test, vi } from "vitest";
import { Browser, startCluster } from "../../../kit/index.js";
import { type Loose, serveKoa } from "../parity/sites.js";

type Code = (ctx: Loose) => unknown;

async function serve(mesh: Mesh): Promise<(browser: Browser, code: Code) => Promise<unknown>> {
  let next: Code;
  const origin = await serveKoa(mesh, {}, async (ctx) => JSON.stringify([await next(ctx)]));
  return async (browser, code) => {
    next = code;
    return (await browser.json<unknown[]>(origin))[0];
  };
}

const logIn: Code = ({ session }) => (session.user = "ada");
const isNew: Code = ({ session }) => session.isNew;

test("isNew is true for a provisional session, and false once the original is read", async () => {
  const cluster = await startCluster({ nodes: 2 });
  const [onA, onB] = [await serve(cluster.nodes[0]), await serve(cluster.nodes[1])];
  const ada = new Browser();
  await cluster.cut(cluster.nodes[1]);
  await onA(ada, logIn);
  expect(await onB(ada, ({ session }) => [session.isStale, session.isNew])).toEqual([true, true]);
  const afterReload: Code = async (ctx) => {
    await cluster.heal();
    await ctx.session.reload();
    return isNew(ctx);
  };
  expect(await onB(ada, afterReload)).toBe(false);
});

test.each<[string, Code]>([
  ["regenerate", ({ session }) => session.regenerate()],
  ["destroy", ({ session }) => session.destroy()],
  ["null", (ctx) => (ctx.session = null)],
])("isNew is true after %s, at once and for the old cookie", async (_name, end) => {
  const visit = await serve((await startCluster({ nodes: 1 })).nodes[0]);
  const ada = new Browser();
  await visit(ada, logIn);
  const before = ada.copy();
  const around: Code = async (ctx) => [isNew(ctx), (await end(ctx), isNew(ctx))];
  expect(await visit(ada, around)).toEqual([false, true]);
  expect(await visit(before, isNew)).toBe(true);
});

test("an assigned object neither inherits nor deletes a document", async () => {
  const visit = await serve((await startCluster({ nodes: 1 })).nodes[0]);
  const browser = new Browser();
  const draftOf = (ctx: Loose) => sessionDoc(ctx.session, "draft").getText();
  const logInBob: Code = (ctx) => void (ctx.session = { user: "bob" });
  const read: Code = (ctx) => [ctx.session.user, draftOf(ctx).toString()];
  await visit(browser, (ctx) => (logIn(ctx), draftOf(ctx).insert(0, "secret")));
  await visit(browser, (ctx) => {
    expect(() => logInBob(ctx)).toThrow("SM_DOC_ASSIGNED");
  });
  expect(await visit(browser, read)).toEqual(["ada", "secret"]);
  await visit(browser, async (ctx) => (await ctx.session.regenerate(), logInBob(ctx)));
  expect(await visit(browser, read)).toEqual(["bob", ""]);

  await visit(browser, (ctx) => (logIn(ctx), draftOf(ctx).insert(0, "secret")));
  await visit(browser, (ctx) => (clearDoc(ctx.session, "draft"), logInBob(ctx)));
  expect(await visit(browser, read)).toEqual(["bob", ""]);
});

test("isNew is not stored, and an attribute of that name wins", async () => {
  const visit = await serve((await startCluster({ nodes: 1 })).nodes[0]);
  const ada = new Browser();
  await visit(ada, logIn);
  expect(await visit(ada, ({ session }) => ({ ...session }))).toEqual({ user: "ada" });
  await visit(ada, ({ session }) => (session.isNew = "customer"));
  expect(await visit(ada, isNew)).toBe("customer");
  expect(await visit(ada, (ctx) => (delete ctx.session.isNew, isNew(ctx)))).toBe(false);
});

test.each<[string, Code]>([
  ["as a property", ({ session }) => (session.maxAge = 900_000)],
  ["in an object", (ctx) => (ctx.session = { maxAge: 900_000 })],
])("maxAge that is assigned %s stays an attribute, and warns once", async (_name, assign) => {
  const [mesh] = (await startCluster({ nodes: 1 })).nodes;
  const warn = vi.spyOn(mesh, "warn");
  const visit = await serve(mesh);
  const [ada, bob] = [new Browser(), new Browser()];
  await visit(ada, (ctx) => (logIn(ctx), ctx.session.maxAge));
  expect(warn).not.toHaveBeenCalled();
  for (const user of [ada, bob]) await visit(user, assign);
  expect(await visit(ada, ({ session }) => session.maxAge)).toBe(900_000);
  expect(warn.mock.calls).toEqual([[expect.stringContaining("session.cookie.maxAge")]]);
});
