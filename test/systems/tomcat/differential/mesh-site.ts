/** A site whose sessions are in the mesh, set up as the guide says. */
import {
  type Sidecar,
  type SidecarConfig,
  startPatientSidecars,
} from "../../../kit/sidecars/sidecars.js";
import { portOf } from "../cluster.js";
import { realmOf, type Sharing } from "./site.js";

export const KEY = "a key that only the Tomcats know";
export const SIDECAR_PASSWORD = "the password of the sidecar";

export function startTwoSidecars(config: SidecarConfig = {}): Promise<Sidecar[]> {
  const redis = { listen: "127.0.0.1:0", password: SIDECAR_PASSWORD };
  return startPatientSidecars(2, { ...config, redis });
}

/** Its files are as editors save them. */
export function meshManager(sidecar: Sidecar, files: Sharing["files"] = {}): Sharing {
  const signing = 'allow="*" keyFile="conf/key.txt"';
  // Tests can read and change the stored bytes of these.
  const unsealed = (attributes = ""): string =>
    `<Context docBase="@PROBE@" ${attributes}>${managerLine(sidecar, `${signing} sealed="false"`)}${realmOf("ada")}</Context>`;
  return {
    manager: managerLine(sidecar, `${signing} sealed="true"`),
    signOnValve: "sessionmesh.tomcat.MeshSingleSignOn",
    files: {
      "conf/key.txt": `${KEY}\n`,
      "conf/password.txt": `\ufeff${SIDECAR_PASSWORD}\r\n\r\n`,
      "conf/Catalina/main/unsealed.xml": unsealed(),
      "conf/Catalina/main/privileged.xml": unsealed('privileged="true"'),
      ...files,
    },
  };
}

export function managerLine(sidecar: Sidecar, attributes: string): string {
  return `<Manager className="sessionmesh.tomcat.MeshManager" port="${portOf(sidecar)}"
    timeoutMs="10000" passwordFile="conf/password.txt" ${attributes}/>`;
}
