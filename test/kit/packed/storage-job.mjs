/** The installed library with lmdb beside it: a session outlasts its node. */
import { createMesh } from "session-mesh";
import { createLmdbStorage } from "session-mesh/lmdb";

const start = () => createMesh({ storage: createLmdbStorage({ dataDir: "data" }), log() {} });
const before = await start();
const session = before.sessions.create();
session.value.user = "ada";
await session.commit();
await before.close();
const after = await start();
console.log((await after.sessions.load(session.id)).status);
await after.close();
