/** The configuration that `init` and `join` write. */
import { ID_KEY_FILE, PASSWORD_FILE, SECRET_FILE, SERVICE, STATE_FOLDER } from "../host/layout.js";

/** What differs between machines and clusters. */
export interface MachineSettings {
  readonly node: string;
  readonly cluster: string;
  readonly host: string;
  readonly port: number;
  readonly redisPort: number;
  readonly adminPort: number;
  readonly seeds: readonly string[];
}

export function configText(settings: MachineSettings): string {
  const { node, cluster, host, port, redisPort, adminPort, seeds } = settings;
  const json = JSON.stringify;
  return `// The sidecar of this machine, in JSON with comments. Restart it after a change.
// \`session-mesh serve --help\` lists all keys, and \`session-mesh doctor\` checks this file.
{
  // Each machine has its own name. All have the same cluster.
  "node": ${json(node)},
  "cluster": ${json(cluster)},

  // Where the other machines reach this one. Open this TCP port to them, and only to them.
  "listen": { "host": ${json(host)}, "port": ${port} },

  // The machines to contact first. Those met later are kept in peersFile, so adding a machine
  // needs no change here. Retire a machine with \`session-mesh leave\`, or \`forget\` if it is dead.
  "seeds": ${json(seeds)},
  "peersFile": "${STATE_FOLDER}/peers.json",

  // The same on all machines. Never change the id key: the sessions are stored under it.
  "secretFile": "${SECRET_FILE}",
  "idKeyFile": "${ID_KEY_FILE}",

  // Where this machine's app server connects, with a password that only this machine has.
  "redis": { "listen": "127.0.0.1:${redisPort}", "passwordFile": "${PASSWORD_FILE}" },

  // With storage, sessions survive a restart of all machines.
  "storage": { "dataDir": "${STATE_FOLDER}/data" },

  // /readyz, /metrics and the live page /visualizer/#live, for this machine only.
  // To let Prometheus in, add "host" and "tokenFile": see "Prometheus" in MONITORING.md.
  "admin": { "port": ${adminPort} },

  // The user that the sidecar becomes if root starts it.
  "runAs": "${SERVICE}"
}
`;
}
