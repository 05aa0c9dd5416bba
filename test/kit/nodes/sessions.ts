/** Sessions as tests write and read them without an app. */
import type { CommitOptions, Mesh, SessionHandle } from "session-mesh";

/** Commits a new session with this value, waits for its acknowledgements, and returns its id. */
export async function stored(
  mesh: Mesh,
  value: Record<string, unknown>,
  options: CommitOptions = { deadlineMs: 5_000 },
): Promise<string> {
  const handle = mesh.sessions.create();
  Object.assign(handle.value, value);
  const { status } = await handle.commit(options);
  if (status !== "committed") throw new Error(`${mesh.node} did not store the session: ${status}`);
  return handle.id;
}

/** A session that the node must hold. */
export function opened(mesh: Mesh, id: string): SessionHandle {
  const result = mesh.sessions.open(id);
  if (result.status !== "found")
    throw new Error(`The session is ${result.status} on ${mesh.node}.`);
  return result.session;
}

/** The value of a session on a node, or why it has none. */
export function valueOn(mesh: Mesh, id: string): unknown {
  const result = mesh.sessions.open(id);
  return result.status === "found" ? result.session.value : result.status;
}

/** What `open` says of a session on each of these nodes. */
export function statusesOf(nodes: readonly Mesh[], id: string): string[] {
  return nodes.map(({ sessions }) => sessions.open(id).status);
}
