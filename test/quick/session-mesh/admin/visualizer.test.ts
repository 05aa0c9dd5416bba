/** The visualizer as a node serves it, and what its page may read of this node and of others. */
import { mkdir, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import express from "express";
import { createMesh, type Mesh, MeshError } from "session-mesh";
import { createAdmin } from "session-mesh/admin";
import { describe, expect, test } from "vitest";
import { listen, startNode, tempFolder, untilJoined, whenOver } from "../../../kit/index.js";
import { ask, startAdmin, TOKEN } from "../../../kit/nodes/admin-reader.js";

/** A page as the builder leaves it, beside a file that is not its own. */
async function builtPage(): Promise<string> {
  const folder = tempFolder();
  const page = join(folder, "dist");
  await mkdir(join(page, "assets"), { recursive: true });
  await writeFile(join(page, "index.html"), "<title>the page</title>");
  await writeFile(join(page, "assets", "index-1a2b.js"), "the script");
  await writeFile(join(page, "key.pem"), "a secret beside the page");
  await writeFile(join(folder, "secret.json"), "a secret above the page");
  return page;
}

describe("the page", () => {
  test("is served with content types, and its hashed files are cached for good", async () => {
    const { origin } = await startAdmin(await startNode(), { visualizer: await builtPage() });
    const page = await ask(`${origin}/visualizer/?seed=7`);
    expect(page).toMatchObject({ status: 200, text: "<title>the page</title>" });
    expect(page.headers["content-type"]).toBe("text/html; charset=utf-8");
    expect(page.headers["cache-control"]).toBe("no-cache");
    expect(page.headers["content-security-policy"]).toContain("default-src 'self'");
    const script = await ask(`${origin}/visualizer/assets/index-1a2b.js`);
    expect(script).toMatchObject({ status: 200, text: "the script" });
    expect(script.headers["content-type"]).toBe("text/javascript; charset=utf-8");
    expect(script.headers["cache-control"]).toContain("immutable");
  });

  test.each([
    "../secret.json",
    "%2e%2e/secret.json",
    "..%2fsecret.json",
    "assets/../../secret.json",
    "/etc/passwd",
    "key.pem",
    "assets",
    "constructor",
  ])("serves no file for the path %s", async (path) => {
    const mesh = await startNode();
    const { origin } = await startAdmin(mesh, { visualizer: await builtPage() });
    expect(await ask(origin, { path: "/visualizer/index.html" })).toMatchObject({ status: 200 });
    // Beside the URL, which would tidy the path up.
    const answer = await ask(origin, { path: `/visualizer/${path}` });
    expect(answer.status).toBe(404);
    expect(answer.text).not.toContain("a secret");
  });

  test("needs no token, but its data does", async () => {
    const options = { visualizer: await builtPage(), token: TOKEN };
    const { origin } = await startAdmin(await startNode(), options);
    expect((await ask(`${origin}/visualizer/`)).status).toBe(200);
    expect((await ask(`${origin}/events`)).status).toBe(401);
    const headers = { host: "evil.example" };
    expect((await ask(`${origin}/visualizer/`, { headers })).status).toBe(403);
  });

  test("is served under the path where the handler is mounted", async () => {
    const admin = createAdmin(await startNode(), { visualizer: await builtPage() });
    whenOver(() => admin.close());
    const origin = await listen(createServer(express().use("/mesh", admin.handler)));
    const moved = await ask(`${origin}/mesh/visualizer`);
    const place = new URL(moved.headers.location ?? "", `${origin}/mesh/visualizer`);
    expect(place.href).toBe(`${origin}/mesh/visualizer/`);
    expect((await ask(place.href)).text).toContain("the page");
  });

  test("is refused with the remedy when it was never built", async () => {
    const mesh = await startNode();
    for (const visualizer of [tmpdir(), "/nowhere"]) {
      expect(() => createAdmin(mesh, { visualizer })).toThrow("Build the page");
    }
  });
});

describe("the page of one node", () => {
  test("may read another member's admin with the token, and a stranger's page may not", async () => {
    const secret = "a secret that both nodes share";
    const a = await startNode({ adminUrl: "http://ops.example:9464", secret });
    const b = await startNode({ seeds: [a.address], secret });
    await untilJoined(a, b);
    const { origin: url } = await startAdmin(b, { token: TOKEN });
    const members = (await askWithToken(`${url}/members`)) as { members: { adminUrl?: string }[] };
    expect(members.members.map(({ adminUrl }) => adminUrl)).toContain("http://ops.example:9464");

    const statusOf = async (origin: string, method: string, more = {}): Promise<unknown> => {
      const answer = await ask(`${url}/members`, { method, headers: { origin, ...more } });
      return [answer.status, answer.headers["access-control-allow-origin"]];
    };
    const kin = "http://ops.example:9464";
    const authorization = `Bearer ${TOKEN}`;
    // A browser asks first, and cannot send the token then.
    expect(await statusOf(kin, "OPTIONS")).toEqual([204, kin]);
    expect(await statusOf(kin, "GET", { authorization })).toEqual([200, kin]);
    expect(await statusOf(kin, "GET")).toEqual([401, kin]);
    const stranger = "http://evil.example:9464";
    expect(await statusOf(stranger, "OPTIONS")).toEqual([403, undefined]);
    expect(await statusOf(stranger, "GET", { authorization })).toEqual([403, undefined]);
  });

  test.each(["ops.example:9464", "ftp://ops.example", "http://token@ops.example", "http://a/#b"])(
    "cannot be announced at the invalid adminUrl %s",
    async (adminUrl) => {
      await expect(createMesh({ adminUrl })).rejects.toThrow("`adminUrl`");
    },
  );
});

describe("values", () => {
  async function sessionOn(mesh: Mesh): Promise<string> {
    const session = mesh.sessions.create();
    session.value.user = "ada";
    await session.commit();
    return mesh.records.nameOf(session.id);
  }

  test("are shown only when `reveal` is set, and only to this machine", async () => {
    const mesh = await startNode();
    const path = `/sessions/${await sessionOn(mesh)}`;
    const closed = await startAdmin(mesh);
    expect((await ask(closed.origin + path)).status).toBe(404);
    const { origin } = await startAdmin(mesh, { reveal: true, token: TOKEN });
    expect((await ask(origin + path)).status).toBe(401);
    expect(await askWithToken(origin + path)).toMatchObject({
      status: "found",
      value: { user: "ada" },
    });
    const headers = { authorization: `Bearer ${TOKEN}`, "x-forwarded-for": "10.0.0.7" };
    const far = await ask(origin + path, { headers });
    expect(far.status).toBe(403);
    expect(far.text).not.toContain("ada");
  });

  test("are not revealed beyond loopback, whatever the token", async () => {
    const admin = createAdmin(await startNode(), { reveal: true, token: TOKEN });
    whenOver(() => admin.close());
    const listening = admin.listen({ port: 0, host: "0.0.0.0" });
    await expect(listening).rejects.toThrow(MeshError);
    await expect(listening).rejects.toThrow("`reveal`");
  });
});

async function askWithToken(url: string): Promise<unknown> {
  const answer = await ask(url, { headers: { authorization: `Bearer ${TOKEN}` } });
  expect(answer.status).toBe(200);
  return JSON.parse(answer.text);
}
