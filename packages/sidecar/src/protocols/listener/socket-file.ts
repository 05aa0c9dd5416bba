/** Listens on a Unix socket. Its file never has too open a mode, and a stale file is replaced. */
import { chmodSync, existsSync, statSync, unlinkSync } from "node:fs";
import { connect, type ListenOptions, type Server } from "node:net";

/** Listens, or rejects with Node's error. */
export function bind(server: Server, options: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(options, () => {
      server.off("error", reject);
      // Out of descriptors, say: the client will try again.
      server.on("error", () => {});
      resolve();
    });
  });
}

/** Listens on a path; `mode` as for chmod. Rejects where another process listens there. */
export async function listenOnPath(server: Server, path: string, mode: number): Promise<void> {
  await removeIfDead(path);
  // Only the owner can connect until the file has its final mode.
  const before = process.umask(0o177);
  const listening = bind(server, { path });
  process.umask(before);
  await listening;
  try {
    chmodSync(path, mode);
  } catch (error) {
    server.close();
    throw error;
  }
}

/** Removes the socket of a process that is gone; anything else there is left alone. */
async function removeIfDead(path: string): Promise<void> {
  if (!existsSync(path) || !statSync(path).isSocket()) return;
  const isAlive = await new Promise<boolean>((resolve) => {
    const probe = connect(path);
    probe.once("connect", () => {
      probe.destroy();
      resolve(true);
    });
    probe.once("error", () => resolve(false));
  });
  if (!isAlive) unlinkSync(path);
}
