/** The Unix socket by which the command reaches a local node. Its folder's mode is the only guard. */
import { randomBytes } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readdirSync, unlinkSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import { connect } from "node:net";
import { basename, dirname, join, resolve } from "node:path";
import { errorMessage } from "../messages/errors.js";
import { Variables } from "../settings/variables.js";
import { ownServer } from "../servers/framework-servers.js";

/** Systems cut longer socket paths short. */
const PATH_BYTES_MAX = 103;
const CONNECTIONS_MAX = 64;
const SOCKET_NAME = /^node-(\d+)-[0-9a-f]{8}\.sock$/;

/** The folder of the sidecar's service, whose /tmp is private. Only its user and root can open it. */
const SERVICE_FOLDER = "/var/lib/session-mesh/control";

const openPaths = new Set<string>();
let isSwept = false;

const namedFolder = (): string | undefined => new Variables(process.env).written("controlDir");

/** Ignores TMPDIR, which differs between a service and its operator's shell. */
export function controlFolder(): string {
  const uid = process.getuid?.();
  const isService = uid !== undefined && serviceUid() === uid;
  const own = isService ? SERVICE_FOLDER : `/tmp/session-mesh-${uid}`;
  return resolve(namedFolder() || own);
}

function serviceUid(): number | undefined {
  return existsSync(SERVICE_FOLDER) ? lstatSync(SERVICE_FOLDER).uid : undefined;
}

/** Whether this user can ask the sidecar's service; undefined if the machine has none. */
export function serviceAccess(): "granted" | "denied" | undefined {
  if (namedFolder() || !existsSync(dirname(SERVICE_FOLDER))) return undefined;
  if (existsSync(SERVICE_FOLDER)) return "granted";
  return process.getuid?.() === 0 ? undefined : "denied";
}

/** The sockets of this user's nodes. Root also gets the socket of the sidecar's service. */
export function reachableSockets(): string[] {
  if (!process.getuid) return [];
  const isRoot = process.getuid() === 0 && !namedFolder();
  return [...controlSockets(), ...(isRoot && serviceUid() ? socketsIn(SERVICE_FOLDER) : [])];
}

/** The sockets in the folder. Throws if another user could have put one there. */
function controlSockets(): string[] {
  const folder = controlFolder();
  const stats = lstatSync(folder, { throwIfNoEntry: false });
  if (!stats) return [];
  if (!stats.isDirectory() || stats.uid !== process.getuid?.() || (stats.mode & 0o077) !== 0) {
    throw new Error(errorMessage("SM_CLI_CONTROL_FOLDER", { folder }));
  }
  return socketsIn(folder);
}

function socketsIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => SOCKET_NAME.test(name))
    .map((name) => join(folder, name));
}

/** The id of the process that opened a socket. */
export function processOf(socketPath: string): number {
  return Number(SOCKET_NAME.exec(basename(socketPath))?.[1]);
}

/** Never keeps the process alive, and never fails. */
export class ControlSocket {
  #server: Server | undefined;
  #path = "";

  open(handler: RequestListener): void {
    if (!process.getuid) return;
    try {
      if (namedFolder() === "off") return;
      const path = join(
        controlFolder(),
        `node-${process.pid}-${randomBytes(4).toString("hex")}.sock`,
      );
      if (Buffer.byteLength(path) > PATH_BYTES_MAX) return;
      mkdirSync(controlFolder(), { recursive: true, mode: 0o700 });
      sweepOnce(controlSockets());
      const server = ownServer(createServer({ requestTimeout: 0 }, handler)).on("error", () => {});
      server.maxConnections = CONNECTIONS_MAX;
      server.on("connection", (socket) => socket.unref());
      // Without `exclusive`, a worker's socket would belong to the primary process.
      this.#server = server.listen({ path, exclusive: true }).unref();
      this.#path = path;
      if (openPaths.size === 0) process.on("exit", removeAll);
      openPaths.add(path);
    } catch {
      // A read-only file system is common. The command explains a missing socket.
    }
  }

  /** Closing the server removes its file. */
  close(): void {
    this.#server?.close();
    openPaths.delete(this.#path);
    if (openPaths.size === 0) process.off("exit", removeAll);
  }
}

/** Removes the sockets of killed processes. */
function sweepOnce(paths: readonly string[]): void {
  if (isSwept) return;
  isSwept = true;
  for (const path of paths) {
    const socket = connect(path, () => socket.destroy()).unref();
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") remove(path);
    });
  }
}

function removeAll(): void {
  for (const path of openPaths) remove(path);
}

function remove(path: string): void {
  try {
    unlinkSync(path);
  } catch {
    // Another process removed it first.
  }
}
