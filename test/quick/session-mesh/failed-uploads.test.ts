/** After a failed `pipeline(req, …)`, Node sets `req.socket` to null. */
import { once } from "node:events";
import { createServer, type IncomingMessage, request, type RequestListener } from "node:http";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import express from "express";
import { meshSession } from "session-mesh/express";
import { MeshStore } from "session-mesh/express-session";
import { expect, test } from "vitest";
import { listen, SECRET, startNode } from "../../kit/index.js";

/** Returns a function that begins an upload, and resolves with the head of its response. */
async function uploadsTo(listener: RequestListener): Promise<() => Promise<IncomingMessage>> {
  const { port } = new URL(await listen(createServer(listener)));
  return async () => {
    const headers = { "x-forwarded-proto": "https" };
    const upload = request({ host: "127.0.0.1", port, method: "POST", agent: false, headers });
    upload.on("error", () => {}).write("this is not gzip");
    return (await once(upload, "response"))[0];
  };
}

test("a store that watches responses outlives many failed uploads", async () => {
  const store = new MeshStore(await startNode());
  const upload = await uploadsTo((req, res) => {
    pipeline(req, createGunzip(), () => res.writeHead(req.socket ? 500 : 400).flushHeaders());
  });
  for (let i = 0; i < 70; i++) expect((await upload()).statusCode).toBe(400);
  expect(await store.length()).toBe(0);
});

test("the answer to a failed upload sets its secure cookie behind a proxy", async () => {
  const app = express().set("trust proxy", "loopback");
  app.use(meshSession(await startNode(), { secret: SECRET, cookie: { secure: true } }));
  app.use((req, res) => {
    Object.assign(req.session, { flash: "The upload failed." });
    pipeline(req, createGunzip(), () => res.status(req.socket ? 500 : 400).end());
  });
  const { statusCode, headers } = await (await uploadsTo(app))();
  expect([statusCode, headers["set-cookie"]?.[0]]).toEqual([400, expect.stringMatching(/Secure/)]);
});
