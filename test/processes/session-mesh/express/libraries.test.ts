/** The guides' code for libraries around Express runs, and each library finds its session. */
import { once } from "node:events";
import { connect as connectTcp } from "node:net";
import { join } from "node:path";
import { connect } from "socket.io-client";
import { expect, test } from "vitest";
import WebSocket from "ws";
import { Browser, closedLater, freePort, runNode, tempFile, whenOver } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";

/** Runs a section's code in one language in a process of its own, and returns its origin. */
async function startPage(section: string, language: "js" | "ts"): Promise<string> {
  const origin = `http://127.0.0.1:${await freePort()}`;
  const code = blocksOf(section, language)
    .join("\n")
    .replace("listen(3000)", `listen(${new URL(origin).port}, "127.0.0.1")`);
  const path = tempFile(code, join(import.meta.dirname, `libraries-${process.pid}.m${language}`));
  const options = '{ "compilerOptions": { "experimentalDecorators": true } }';
  const config = tempFile(options, `${path}.json`);
  const args = ["--conditions=session-mesh-source", "--import", "tsx", path];
  const env = { ...process.env, TSX_TSCONFIG_PATH: config };
  await runNode(args, { env }).untilAnswers(origin);
  return origin;
}

test("Passport, flash messages, CSRF tokens, Socket.IO and ws share a session", async () => {
  const origin = await startPage(sectionOf("docs/guides/EXPRESS-RECIPES.md", "Libraries"), "js");
  const [browser, other] = [new Browser(), new Browser()];
  const post = async (path: string, form: Record<string, string>, user = browser) =>
    (await user.post(origin + path, new URLSearchParams(form))).status;
  expect(await post("/login", { username: "bob", password: "secret" }, other)).toBe(302);
  expect(await post("/login", { username: "ada", password: "wrong" })).toBe(401);
  expect(await post("/login", { username: "ada", password: "secret" })).toBe(302);
  const { token } = (await browser.json(origin)) as { token: string };
  expect(await post("/note", { text: "refused", token: "guessed" })).toBe(403);
  expect(await post("/note", { text: "refused", token }, other)).toBe(403);
  expect(await post("/note", { text: "welcome", token })).toBe(302);
  expect(await other.json(origin)).toMatchObject({ user: { name: "bob" }, notes: [] });
  expect(await browser.json(origin)).toEqual({ user: { name: "ada" }, notes: ["welcome"], token });
  expect(await browser.json(origin)).toMatchObject({ notes: [] });

  const uses = [
    [browser, "polling", 1, "ada"],
    [other, "websocket", 1, "bob"],
    [browser, "websocket", 2, "ada"],
  ] as const;
  for (const [{ cookieHeader: cookie }, transport, count, name] of uses) {
    const options = { extraHeaders: { cookie }, transports: [transport], forceNew: true };
    const client = closedLater(connect(origin, options));
    expect(await client.timeout(10_000).emitWithAck("seen")).toBe(count);
    const socket = new WebSocket(`${origin.replace("http", "ws")}/live`, { headers: { cookie } });
    whenOver(() => socket.terminate());
    const [message] = (await once(socket, "message")) as [Buffer];
    expect(JSON.parse(message.toString())).toEqual({ name });
  }

  const { cookieHeader: cookie } = browser;
  const before = closedLater(connect(origin, { extraHeaders: { cookie }, forceNew: true }));
  expect(await before.timeout(10_000).emitWithAck("seen")).toBe(3);
  expect((await fetch(`${origin}/note`, { method: "POST" })).status).toBe(403);
  expect(await post("/logout", {})).toBe(302);
  await expect(before.timeout(10_000).emitWithAck("seen")).rejects.toThrow("disconnected");
  expect(await browser.json(origin)).not.toHaveProperty("user");
  expect(await other.json(origin)).toHaveProperty("user");
});

/** Routes for each way to log out, and an account that is gone. */
const LOGOUTS = `
\`\`\`js
passport._deserializers.unshift((name, done) => (name === "deleted" ? done(null, false) : done("pass")));
app.post("/keep", (req, res) => req.logout({ keepSessionInfo: true }, () => res.end()));
app.post("/destroy", (req, res) => req.session.destroy(() => res.end()));
\`\`\`
`;

test.each(["with", "without"])(
  "%s Socket.IO, ws serves only users, and survives any client",
  async (kind) => {
    const section = sectionOf("docs/guides/EXPRESS-RECIPES.md", "Libraries") + LOGOUTS;
    const own =
      kind === "with"
        ? section
        : section.replace("new Server(server)", "new Server(createServer())");
    const origin = await startPage(own, "js");
    const logIn = async (username: string) => {
      const browser = new Browser();
      await browser.post(`${origin}/login`, new URLSearchParams({ username, password: "secret" }));
      return browser;
    };
    const open = ({ cookieHeader: cookie }: Browser, path = "/live?x=1") => {
      const socket = new WebSocket(origin.replace("http", "ws") + path, { headers: { cookie } });
      whenOver(() => socket.terminate());
      return once(socket, "message").then(
        () => socket,
        () => undefined,
      );
    };
    const bob = await logIn("bob");
    const staying = await open(bob);
    expect([
      await open(new Browser()),
      await open(await logIn("deleted")),
      await open(bob, "/other"),
    ]).toEqual([undefined, undefined, undefined]);
    for (const path of ["/logout", "/keep", "/destroy"]) {
      const ada = await logIn("ada");
      const before = ada.copy();
      const closed = once((await open(ada))!, "close");
      await ada.post(origin + path, new URLSearchParams());
      await closed;
      expect([await open(ada), await open(before)]).toEqual([undefined, undefined]);
    }

    for (const path of ["/other", "/live"]) {
      for (const cookie of ["", bob.cookieHeader]) {
        const client = connectTcp(Number(new URL(origin).port), "127.0.0.1").on("error", () => {});
        const head = `Host: site\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nCookie: ${cookie}`;
        client.write(`GET ${path} HTTP/1.1\r\n${head}\r\n\r\n`);
        await new Browser().get(origin);
        if (!client.destroyed) client.resetAndDestroy();
      }
    }
    const faulty = (await open(bob))!;
    faulty.send("a client must mask its frames", { mask: false });
    await once(faulty, "close");
    expect(await bob.json(origin)).toMatchObject({ user: { name: "bob" } });
    expect(staying?.readyState).toBe(WebSocket.OPEN);
  },
);

test("a controller of NestJS is given the session", async () => {
  const origin = await startPage(sectionOf("docs/guides/NODE-FRAMEWORKS.md", "NestJS"), "ts");
  const browser = new Browser();
  expect(await browser.json(origin)).toEqual({ views: 1 });
  expect(await browser.json(origin)).toEqual({ views: 2 });
});
