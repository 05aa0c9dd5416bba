// A node with a data directory, told over the channel to the test what to write and read.
import { createMesh } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";

process.on("disconnect", () => process.exit(1));

const { dataDir, ...options } = JSON.parse(process.argv[2] ?? "{}");
// Slow machines are slow at writing too: a commit waits longer before it is called degraded.
const settings = { ...options, storage: createLmdbStorage({ dataDir }), ackDeadlineMs: 5_000 };
const mesh = await createMesh(settings).catch((error) => {
  process.send({ refused: error.message });
  return process.exit(2);
});

async function write({ id, key, acks }) {
  const opened = id === undefined ? undefined : await mesh.sessions.load(id);
  const session = opened?.status === "found" ? opened.session : mesh.sessions.create();
  session.value[key] = true;
  const outcome = await session.commit(acks === undefined ? {} : { acks });
  return { id: session.id, ...outcome };
}

async function read({ id }) {
  const opened = await mesh.sessions.load(id);
  return opened.status === "found" ? Object.keys(opened.session.value) : opened.status;
}

function destroy({ id }) {
  return mesh.sessions.destroy(id);
}

process.on("message", async ({ ask, ...question }) => {
  const act = question.isLogout ? destroy : question.key === undefined ? read : write;
  const answer = await act(question);
  process.send({ ask, answer });
});
process.send({ address: mesh.address });
