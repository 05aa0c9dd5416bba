/** Only express-openid-connect needs a store to watch the responses of its process. */
import { hasSubscribers } from "node:diagnostics_channel";
import session, { type SessionData } from "express-session";
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { SECRET, startNode } from "../../../kit/index.js";

const isWatched = (): boolean =>
  ["http.server.request.start", "http.server.response.finish"].some(hasSubscribers);

const ofOpenId = { header: {}, data: {}, cookie: { maxAge: 60_000 } } as unknown as SessionData;

test("a store of express-session watches no server, even if its node starts later", async () => {
  const starting = startNode();
  const options = { secret: SECRET, resave: false, saveUninitialized: false };
  session({ ...options, store: new MeshStore(starting) });
  session({ ...options, store: new MeshStore(await starting) });
  expect(isWatched()).toBe(false);
});

test("a store watches only for express-openid-connect, and until its node closes", async () => {
  const mesh = await startNode();
  const store = new MeshStore(mesh);
  await store.set("other", { user: "ada" } as unknown as SessionData);
  expect(isWatched()).toBe(false);
  await store.set("openid", ofOpenId);
  await store.set("other", { user: "bob" } as unknown as SessionData);
  expect(isWatched()).toBe(true);
  await mesh.close();
  await store.set("openid", ofOpenId).catch(() => {});
  expect(isWatched()).toBe(false);
});
