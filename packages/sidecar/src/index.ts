/** All that the command uses of the server. It imports no other module of this package. */

// Running the server.
export { startDaemon } from "./daemon/start.js";
export { ERRORS as SERVER_ERRORS } from "./errors.js";

// Its configuration.
export type { Config, RedisConfig } from "./config/config.js";
export { ConfigError } from "./config/config-error.js";
export { CONFIG_KEYS } from "./config/keys.js";
export { loadConfig, settingsIn } from "./config/load.js";
export { guessablePasswordProblems, readSecretFile } from "./config/secrets.js";
export { isLoopbackAddress, isLoopbackHost } from "./runtime/loopback.js";

// What a start would do, for the commands that check or prepare one.
export { memoryWarning } from "./daemon/memory.js";
export { becomeUser } from "./daemon/run-as.js";
export { meshOptions } from "./daemon/serve.js";
export { requireLmdb } from "./daemon/storage.js";

// What it remembers on the disk.
export {
  addressesToCheck,
  isSameAddress,
  knownPeersOf,
  machinesFileOf,
} from "./daemon/known-peers.js";
export { confirmOrigin, originOf } from "./daemon/origin.js";

// What Tomcats tell it, and store in it.
export {
  BALANCER_VERDICTS,
  readTraffic,
  type TomcatFacts,
  tomcatFactsOf,
} from "./tomcat/tomcat-facts.js";
export { userInSealed } from "./tomcat/user-names.js";

// Its machine.
export { type Access, accessOf, writeWhole } from "./host/files.js";
export { KEY_FOLDER, STATE_FOLDER, TOKEN_FILE } from "./host/paths.js";
export { type Account, findAccount, query, spawnProgram } from "./host/programs.js";
