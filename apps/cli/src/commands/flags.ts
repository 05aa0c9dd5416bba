/** The syntax of each flag of this binary. It is the same in every command that takes the flag. */
import { CommandError, EXIT, LIBRARY_FLAGS } from "session-mesh/command";
import { amountOf } from "session-mesh/internal";
import { errorMessage } from "../errors.js";

const HEAP_MEGABYTES_MIN = 10;

/** The key `adminPort` is the flag `--admin-port`. */
const OWN_FLAGS = {
  address: { value: "IP" },
  adminPort: { value: "PORT" },
  all: {},
  alone: {},
  balancer: { value: "NETWORK" },
  discardSessions: {},
  dryRun: {},
  force: {},
  fromToken: {},
  held: {},
  hold: { isNegated: true },
  hosts: { value: "HOSTS" },
  keepSessions: {},
  memory: {
    value: "SIZE",
    read: (text: string): number => heapMegabytesOf(text),
    note: "A SIZE is a number of megabytes, or has a unit: 512, 2GB.",
  },
  notice: { value: "DURATION" },
  page: { value: "PATH" },
  passwordFile: { value: "FILE" },
  path: { value: "PATH" },
  pause: { value: "SECONDS" },
  port: { value: "PORT" },
  proxy: { value: "UNIT" },
  reboots: {},
  redisPort: { value: "PORT" },
  releases: {},
  restart: {},
  rollback: { isNegated: true },
  shareLogins: {},
  sidecar: { value: "ADDRESS" },
  site: { value: "NAME" },
  start: { isNegated: true },
  sticky: { isNegated: true },
  sudo: {},
  timeout: { value: "DURATION" },
  tomcat: { value: "DIRECTORY" },
  tomcatLib: { value: "DIRECTORY" },
} as const;

export const FLAGS: typeof LIBRARY_FLAGS & typeof OWN_FLAGS = { ...LIBRARY_FLAGS, ...OWN_FLAGS };

function heapMegabytesOf(text: string): number {
  const megabytes = amountOf(text, "heapBytes", 2 ** 20);
  if (Number.isInteger(megabytes) && megabytes >= HEAP_MEGABYTES_MIN) return megabytes;
  throw new CommandError(EXIT.usage, errorMessage("SM_RELEASE_MEMORY", {}));
}
