import { createMesh, type Mesh } from "session-mesh";
import { meshSession } from "session-mesh/fetch";

declare module "session-mesh/fetch" {
  interface SessionData {
    user: string;
    views: number;
    campaign: string;
    returnTo: string;
  }
}

// This file may be loaded several times in one process, which must have only one node.
const shared = globalThis as { mesh?: Promise<Mesh> };

export const getMesh = () =>
  (shared.mesh ??= createMesh({
    listen: { host: process.env.MESH_HOST, port: process.env.MESH_PORT ?? 7946 },
    seeds: process.env.MESH_SEEDS?.split(","),
    secret: process.env.MESH_SECRET,
  }));

export const withSession = meshSession(getMesh, { secret: process.env.SESSION_SECRET ?? "" });
