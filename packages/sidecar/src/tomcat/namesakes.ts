/** Collects the fingerprints of the running applications that share their sessions with one. */
import type { Mesh } from "session-mesh";
import type { NamedFacts } from "./tomcat-facts.js";

/** So many of one machine fit into a signal. */
const TOMCATS_MAX = 8;

/** A running application. */
export interface Namesake {
  readonly node: string;
  /** Only if its machine has several Tomcats. */
  readonly tomcat?: string;
  readonly fingerprint: string;
}

/** Fingerprints are too long for the report of a whole machine, so a peer is asked for them. */
export interface NamesakeQuestion {
  readonly scope: string;
}

/** Those among one node's applications whose fingerprints begin with `scope`. */
export function namesakesIn(facts: readonly NamedFacts[], node: string, scope: string): Namesake[] {
  return facts
    .flatMap(({ tomcat, fingerprint }) =>
      fingerprint?.startsWith(scope) ? { node, ...(tomcat && { tomcat }), fingerprint } : [],
    )
    .slice(0, TOMCATS_MAX);
}

/** Those of the other nodes. A peer that does not answer has none. */
export async function namesakesOfPeers(mesh: Mesh, scope: string): Promise<Namesake[]> {
  const peers = mesh.health().members.filter(({ isAnswering }) => isAnswering);
  const question: NamesakeQuestion = { scope };
  const asked = peers.map(({ node }) => mesh.inspector.askSidecar<Namesake>(node, question));
  return (await Promise.all(asked)).flatMap((answer) => answer ?? []);
}
