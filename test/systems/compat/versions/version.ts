/** What the tests use of a version. The previous one is built from this file too. */
export * as core from "../../../../packages/core/src/index.js";
export { meshSession } from "../../../../packages/session-mesh/src/adapters/express.js";
export { MeshStore } from "../../../../packages/session-mesh/src/express-session/mesh-store.js";
export * from "../../../../packages/session-mesh/src/index.js";
export { createMeshOn } from "../../../../packages/session-mesh/src/node/create-mesh.js";
export { createAdmin } from "../../../../packages/session-mesh/src/observe/admin.js";
export { createLmdbStorage } from "../../../../packages/session-mesh/src/storage/lmdb.js";
export { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
export { createCommandTable } from "../../../../packages/sidecar/src/protocols/resp/commands/table.js";
export { RedisServer } from "../../../../packages/sidecar/src/protocols/resp/server.js";
