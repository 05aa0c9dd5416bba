/** `session-mesh grant USER`: writes what the starter for Spring Boot needs to use the sidecar. */
import { join } from "node:path";
import { Changes, say } from "../host/changes.js";
import { USERS_FOLDER } from "../host/layout.js";
import { readMachineConfig } from "../machine/machine.js";
import { setupError } from "../host/setup-error.js";
import { findAccount, requireRoot, run } from "../host/system.js";
import { placeOf } from "./install/install.js";
import { KeyCopy } from "./install/key-copy.js";

export function grant(user: string): void {
  requireRoot("grant");
  const { redis } = readMachineConfig();
  const account = findAccount(user);
  if (!account) throw setupError("SM_SETUP_USER", { user });
  // Java's `user.name` is the name that belongs to the number.
  const folder = join(USERS_FOLDER, run("id", "-un", "--", String(account.uid)));
  const [keyFile, passwordFile] = [join(folder, "key"), join(folder, "password")];
  const key = new KeyCopy(keyFile);
  const options = {
    ...placeOf(redis),
    "key-file": keyFile,
    ...(redis.password !== undefined && { "password-file": passwordFile }),
    sealed: "true",
  };
  const lines = Object.entries(options).map(
    ([name, value]) => `session-mesh.${name}=${value.replaceAll("\\", "\\\\")}\n`,
  );

  const changes = new Changes();
  // The folders belong to root, so the user cannot put links where root writes.
  for (const each of [USERS_FOLDER, folder]) changes.folder(each, { uid: 0, gid: 0, mode: 0o755 });
  const secret = { ...account, mode: 0o400 };
  key.write(changes, secret);
  if (redis.password === undefined) changes.remove(passwordFile);
  else changes.write(passwordFile, `${redis.password}\n`, secret);
  const open = { uid: 0, gid: 0, mode: 0o644 };
  changes.write(join(folder, "session-mesh.properties"), lines.join(""), open);
  changes.sayIfNone();
  for (const line of key.warnings()) say(line);
}
