/** Defects in how a full node ends unused sessions. */
import type { Override } from "@session-mesh/sim";
import type { AppsOptions } from "../apps/draw.js";
import type { Canary } from "./patch.js";

const CRAWLERS_ONLY: Override<AppsOptions> = { crawlers: "only" };

const CORE = "packages/core/src";
const SESSIONS = "packages/session-mesh/src/sessions";

function canary(
  name: string,
  says: string,
  [file, find, replace]: [file: string, find: string, replace: string],
): Canary {
  const run = { seedsMax: 20, isInApps: true, override: CRAWLERS_ONLY };
  return { name, says, checkers: ["P14 unused"], ...run, file, find, replace };
}

export const CRAWLER_CANARIES: readonly Canary[] = [
  canary("unnoticed-return", "a read does not count as a use of an empty session", [
    `${SESSIONS}/read-session.ts`,
    "if (copy.isUnused)",
    "if (false)",
  ]),
  canary("unused-with-data", "a session that began with data counts as unused", [
    `${SESSIONS}/write-session.ts`,
    "!isEmpty(content)",
    "false",
  ]),
  canary("impatient-room", "a full node ends an unused session within its first day", [
    `${CORE}/budgets/unused-search.ts`,
    "nowMs - RETURN_MS_MIN",
    "nowMs",
  ]),
  canary("kept-crawlers", "a full node ends no unused session", [
    `${CORE}/budgets/capacity.ts`,
    "if (needed <= 0) return this.#ended.size > 0;",
    "return false;",
  ]),
];
