/** Apache, HAProxy and nginx on loopback, until the running test is over. Each resolves to its URL. */
import { chmodSync, existsSync } from "node:fs";
import {
  APACHE_MODULES,
  apacheCommand,
  freePort,
  haproxyCommand,
  haproxyDefaults,
  nginxCommand,
  Program,
} from "@session-mesh/rig";
import { whenOver, tempFolder } from "../cleanup.js";

/** Why the proxies cannot run here; undefined if they can. */
export const missingProxy: string | undefined = [
  `${APACHE_MODULES}/mod_jk.so`,
  "/usr/sbin/nginx",
  "/usr/sbin/haproxy",
].every((file) => existsSync(file))
  ? undefined
  : "install apache2, libapache2-mod-jk, nginx and haproxy";

const restarts = new Map<string, () => Promise<void>>();

/** Stops the proxy at that URL, which cuts off its running requests, and starts it again. */
export const restartProxy = (url: string): Promise<void> => restarts.get(url)!();

/** Waits until `page` answers 200, or without one for any answer. */
async function serve(
  commandOf: (folder: string, address: string) => string[],
  page?: string,
): Promise<string> {
  const [folder, address] = [tempFolder(), `127.0.0.1:${await freePort()}`];
  const url = `http://${address}`;
  chmodSync(folder, 0o755);
  const [program = "", ...words] = commandOf(folder, address);
  const start = async (): Promise<void> => {
    const proxy = new Program(program, words, { detached: true });
    whenOver(() => proxy.stop("SIGTERM"));
    restarts.set(url, () => proxy.stop("SIGTERM").then(start));
    await proxy.untilAnswers(url + (page ?? "/META-INF/session-mesh/"), page ? 200 : undefined);
  };
  await start();
  return url;
}

export function startApache(modules: string, lines: string, page?: string): Promise<string> {
  return serve((folder, address) => apacheCommand(folder, { address, modules, lines }), page);
}

/** The backend's name is `shop`. */
export function startHaproxy(backend: string, page?: string): Promise<string> {
  const lines = (address: string): string => `global\nmaxconn 200\n${haproxyDefaults()}
    frontend site\nbind ${address}\ndefault_backend shop\n${backend}`;
  return serve((folder, address) => haproxyCommand(folder, lines(address)), page);
}

/** `lines` go into its `http` block. */
export function serveNginx(lines: (address: string) => string, page?: string): Promise<string> {
  return serve((folder, address) => nginxCommand(folder, lines(address)), page);
}
