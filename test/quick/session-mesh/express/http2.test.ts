/** Sessions over HTTP/2, through the compatibility API of node:http2. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { connect, createServer, type IncomingHttpHeaders } from "node:http2";
import { meshSession, type MeshSessionOptions } from "session-mesh/express";
import { expect, test } from "vitest";
import { dataOf, listenOnLoopback, SECRET, startCluster, whenOver } from "../../../kit/index.js";

async function start(options: Partial<MeshSessionOptions> = {}) {
  const { nodes } = await startCluster();
  const origins: string[] = [];
  for (const mesh of nodes) {
    const middleware = meshSession(mesh, { secret: SECRET, acks: "all", ...options });
    const server = createServer((req, res) => {
      middleware(req as never, res as never, () => {
        const session = dataOf(req as never);
        if (req.url !== "/read") session.views = (session.views ?? 0) + 1;
        if (req.url === "/flush") (res as unknown as ServerResponse).flushHeaders();
        if (req.url === "/parts") res.writeHead(201, { "x-part": "1" }).write("in parts, ");
        res.end(`views ${session.views}`);
      });
    });
    whenOver(() => server.close());
    origins.push(`http://127.0.0.1:${await listenOnLoopback(server)}`);
  }
  let cookie = "";
  const get = async (node: number, path: string): Promise<string> => {
    const client = connect(origins[node]!);
    const request = client.request({ ":path": path, cookie });
    const [headers] = (await once(request, "response")) as [IncomingHttpHeaders];
    const text = Buffer.concat(await request.toArray()).toString();
    client.close();
    cookie ||= headers["set-cookie"]?.[0]?.split(";")[0] ?? "";
    return `${headers[":status"]} ${text}`;
  };
  return { nodes, get };
}

test("HTTP/2: a response that waits for its acknowledgement arrives whole, with its cookie", async () => {
  const { get } = await start();
  expect(await get(0, "/")).toBe("200 views 1");
  expect(await get(1, "/parts")).toBe("201 in parts, views 2");
  expect(await get(0, "/flush")).toBe("200 views 3");
  expect(await get(1, "/read")).toBe("200 views 3");
});

test("HTTP/2: a write that fails is answered with 503", async () => {
  const { nodes, get } = await start({ acks: 5, onDegraded: "fail" });
  expect(nodes).toHaveLength(2);
  expect(await get(0, "/parts")).toBe("503 Service Unavailable\n");
});
