/** A site whose sessions are in the mesh, set up as the guide says. */
import { type Sidecar, startSidecars } from "../../kit/sidecars.js";
import { portOf } from "../cluster.js";
import type { Sharing } from "./site.js";

export const KEY = "a key that only the Tomcats know";
export const SIDECAR_PASSWORD = "the password of the sidecar";

export function startTwoSidecars(): Promise<Sidecar[]> {
  const redis = { listen: "127.0.0.1:0", password: SIDECAR_PASSWORD };
  return startSidecars(2, { redis });
}

/** Its files are as editors save them. */
export function meshManager(sidecar: Sidecar, files: Sharing["files"] = {}): Sharing {
  return {
    manager: managerLine(sidecar, 'allow="*" keyFile="conf/key.txt"'),
    signOnValve: "sessionmesh.tomcat.MeshSingleSignOn",
    files: {
      "conf/key.txt": `${KEY}\n`,
      "conf/password.txt": `\ufeff${SIDECAR_PASSWORD}\r\n\r\n`,
      ...files,
    },
  };
}

export function managerLine(sidecar: Sidecar, attributes: string): string {
  return `<Manager className="sessionmesh.tomcat.MeshManager" port="${portOf(sidecar)}"
    timeoutMs="10000" passwordFile="conf/password.txt" ${attributes}/>`;
}
