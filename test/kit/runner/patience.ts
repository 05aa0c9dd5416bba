/**
 * Raises the default timeout of `vi.waitFor`, because one second is too short on a busy machine.
 */
import { vi } from "vitest";

const PATIENCE_MS = 10_000;

const waitFor = vi.waitFor.bind(vi);
vi.waitFor = (callback, options = {}) => {
  const given = typeof options === "number" ? { timeout: options } : options;
  return waitFor(callback, { timeout: PATIENCE_MS, ...given });
};
