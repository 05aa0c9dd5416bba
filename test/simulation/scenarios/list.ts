/** The shared table, and the scenarios that need the simulator's faults or a look inside a node. */
import { scriptOf } from "./drivers/simulator.js";
import { TABLE } from "../../kit/scenarios/table.js";
import { CLOCKS } from "./clocks.js";
import { COOKIES } from "./cookies.js";
import { DEPLOYS } from "./deploys.js";
import { DISKS } from "./disks.js";
import { LIFETIMES } from "./lifetimes.js";
import { OVERLAPS } from "./overlaps.js";
import { PARTITIONS } from "./partitions.js";
import { QUEUES } from "./queues.js";
import type { Script } from "./script.js";
import { VISITORS } from "./visitors.js";

/** The scenarios by chapter. */
export const SCENARIOS: Readonly<Record<string, readonly Script[]>> = {
  "The shared table": TABLE.map(scriptOf),
  Partitions: PARTITIONS,
  "Overlapping requests": OVERLAPS,
  "Crashes and deploys": DEPLOYS,
  "Users and their cookies": VISITORS,
  "Version cookies": COOKIES,
  "Queues that overflow": QUEUES,
  Disks: DISKS,
  Clocks: CLOCKS,
  Lifetimes: LIFETIMES,
};
