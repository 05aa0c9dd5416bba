/** `runAs`: a sidecar that root starts gives up its rights, and leaves no files that belong to root. */
import { configError } from "../config/config-error.js";
import { findAccount } from "../host/programs.js";

/** Does nothing unless this process is root's. */
export function becomeUser(user: string): void {
  if (process.getuid?.() !== 0) return;
  const account = findAccount(user);
  if (!account) throw configError("SM_SETUP_USER", { user });
  // Node's types lack initgroups(3).
  (process as unknown as { initgroups(user: string, gid: number): void }).initgroups(
    user,
    account.gid,
  );
  process.setgid?.(account.gid);
  process.setuid?.(account.uid);
}
