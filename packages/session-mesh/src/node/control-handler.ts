/** What a node does for its control socket: the admin's reads, and the verbs that change it. */
import type { IncomingMessage, RequestListener } from "node:http";
import { pipeline } from "node:stream";
import { isSessionId, type SessionId } from "@session-mesh/core";
import { errorMessage } from "../messages/errors.js";
import type { Mesh } from "../node/mesh.js";
import { applicationOf, queryOf, type SessionQuery } from "../health/session-query.js";

/** Ending a sidecar's key can uncover its instance of an earlier period. */
const INSTANCES_MAX = 3;

/** The answer of `/logout`. */
export interface Logout {
  readonly ended: number;
  readonly unconfirmed: readonly string[];
}

/** Answers with JSON or a backup, and with status 400 and `error` for a failure. */
export function controlHandler(mesh: Mesh): RequestListener {
  return (request, response) => {
    void route(mesh, request)
      .then((body) => {
        // A stream that fails ends without its last chunk, which the command notices.
        if (Symbol.asyncIterator in body)
          pipeline(body as AsyncIterable<Buffer>, response, () => {});
        else response.end(JSON.stringify(body));
      })
      .catch(({ message }: Error) =>
        response.writeHead(400).end(JSON.stringify({ error: message })),
      );
  };
}

async function route(mesh: Mesh, request: IncomingMessage): Promise<object> {
  const { inspector } = mesh;
  const [path, query] = (request.url ?? "").split("?");
  switch (`${request.method} ${path}`) {
    case "GET /status":
      return { ...inspector.report(), tomcatFacts: inspector.applications?.facts() };
    case "GET /cluster":
      return inspector.cluster();
    case "GET /census":
      return inspector.census();
    case "GET /lookup":
      return inspector.lookup(queryOf(request), inspector.isRevealing);
    case "GET /users":
      return inspector.users(applicationOf(request));
    case "POST /logout": {
      const name = request.headers["x-session-name"];
      if (!isSessionId(name)) return logOut(mesh, queryOf(request));
      return { ended: await endByName(mesh, name), unconfirmed: await unconfirmedMembers(mesh) };
    }
    case "GET /backup":
      return mesh.backups.write();
    case "POST /restore":
      return mesh.backups.restore(request).finally(() => discardRest(request));
    case "POST /forget":
      return forget(mesh, new URLSearchParams(query).get("name") ?? "");
    case "POST /leave":
      if (!mesh.problems.machines.isKept)
        throw new Error(errorMessage("SM_CLI_LEAVE_NO_MACHINE", { node: mesh.node }));
      await mesh.problems.machines.leave();
      return {};
    case "POST /drain": {
      const deadlineMs = Number(new URLSearchParams(query).get("deadlineMs"));
      return mesh.drain(Number.isSafeInteger(deadlineMs) && deadlineMs > 0 ? { deadlineMs } : {});
    }
    default:
      throw new Error(errorMessage("SM_CLI_UNKNOWN_REQUEST", {}));
  }
}

function forget(mesh: Mesh, name: string): { forgotten: string } {
  const outcome = mesh.problems.forget(name);
  if (outcome === "forgotten") return { forgotten: name };
  const id = outcome === "running" ? "SM_CLI_FORGET_RUNNING" : "SM_CLI_FORGET_UNKNOWN";
  throw new Error(errorMessage(id, { name }));
}

async function logOut(mesh: Mesh, query: SessionQuery): Promise<Logout> {
  const { user, application } = query;
  const ended =
    user === undefined
      ? await endByCookie(mesh, query)
      : (await mesh.sessions.revoke({ user: mesh.inspector.userOf(user, application) }))
          .destroyedCount;
  return { ended, unconfirmed: await unconfirmedMembers(mesh) };
}

/** Waits for the peers, and names the members that may still lack a change of this node. */
export async function unconfirmedMembers(mesh: Mesh): Promise<string[]> {
  const { seq } = mesh.health();
  await mesh.records.awaitAcks({ seq, acks: "all" });
  const behind = mesh.health().members.filter(({ node, isSelf, state, ackedSeq = -1 }) => {
    const isForgotten = state === "gone" && mesh.problems.machines.get(node)?.state === "retired";
    return !isSelf && state !== "left" && !isForgotten && ackedSeq < seq;
  });
  return [...new Set([...behind.map(({ node }) => node), ...mesh.problems.missing()])];
}

async function endByCookie({ inspector, records }: Mesh, query: SessionQuery): Promise<number> {
  const ended = new Set<SessionId>();
  for (let round = 0; round < INSTANCES_MAX; round++) {
    const found = await inspector.lookup({ ...query, isEverywhere: round === 0 }, false);
    const replaced = found.background.subjects.filter(({ isReplaced }) => isReplaced);
    for (const copy of [found, ...found.peers].flatMap((each) => each.sessions ?? [])) {
      const name = copy.name as SessionId;
      if (replaced.some(({ names }) => names.includes(name))) continue;
      // A copy that has expired here may be live on an unreachable node.
      if (copy.status === "destroyed" || ended.has(name)) continue;
      if (records.get(name, "envelope").status === "absent") await records.pull(name);
      records.destroy(name);
      const isEnded = records.get(name, "envelope").status === "destroyed";
      if (isEnded && copy.mark !== "deleted") ended.add(name);
    }
  }
  return ended.size;
}

async function endByName({ inspector, records, users }: Mesh, name: SessionId): Promise<number> {
  if (records.get(name, "envelope").status === "absent") await records.pull(name);
  // The record of a user's logout must stay, and is no session.
  if (records.get(name, "envelope").status !== "held" || users?.isHolder(name)) return 0;
  const uncovered = inspector.behind(name);
  let next: SessionId | undefined = name;
  for (let round = 0; next && round < INSTANCES_MAX; round++, next = uncovered()) {
    records.destroy(next);
  }
  return 1;
}

/** An answer closes the connection, and a client that is still sending would not read it. */
async function discardRest(request: IncomingMessage): Promise<void> {
  try {
    for await (const _ of request);
  } catch {
    // The client has gone.
  }
}
