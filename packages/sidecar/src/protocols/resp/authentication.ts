/**
 * Compares a user and a password with the configured ones, in constant time.
 *
 * Clients send bytes, so the configured text is encoded as UTF-8 for the comparison.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import type { RedisSettings } from "./redis-settings.js";

/** Whether a client may log in. Without a configured password, the default user needs none. */
export function isAdmitted(settings: RedisSettings, user: Buffer, password: Buffer): boolean {
  const isUser = isSame(settings.user, user);
  if (settings.password === undefined) return isUser;
  const spellings = [settings.password, ...(settings.otherPasswords ?? [])];
  return spellings.map((each) => isSame(each, password)).includes(true) && isUser;
}

function isSame(expected: string, given: Buffer): boolean {
  return timingSafeEqual(passwordDigestOf(Buffer.from(expected, "utf8")), passwordDigestOf(given));
}

function passwordDigestOf(bytes: Buffer): Buffer {
  return createHash("sha256").update(bytes).digest();
}
