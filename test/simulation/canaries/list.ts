/**
 * The canaries: deliberate defects that the checkers must catch, or they prove nothing. Pure data.
 */
import { APP_CANARIES } from "./apps.js";
import { CRAWLER_CANARIES } from "./crawlers.js";
import { EXISTENCE_CANARIES } from "./existence.js";
import { KEY_CANARIES } from "./keys.js";
import type { Canary } from "./patch.js";
import { PROTOCOL_CANARIES } from "./protocol.js";
import { RETURN_CANARIES } from "./returns.js";
import { SESSION_CANARIES } from "./sessions.js";

export const CANARIES: readonly Canary[] = [
  ...PROTOCOL_CANARIES,
  ...EXISTENCE_CANARIES,
  ...SESSION_CANARIES,
  ...APP_CANARIES,
  ...KEY_CANARIES,
  ...RETURN_CANARIES,
  ...CRAWLER_CANARIES,
];
