/** Each function writes a proxy's configuration into `folder`, and returns the command that runs it. */
import { join } from "node:path";
import { writeFiles } from "../folders.js";
import { programPath } from "./debian.js";

export const APACHE_MODULES = "/usr/lib/apache2/modules";

interface Apache {
  readonly address: string;
  /** Their names, with spaces between them. */
  readonly modules: string;
  readonly lines: string;
  /** It has no workers, which would outlive a kill. */
  readonly isOneProcess?: boolean;
}

export function apacheCommand(
  folder: string,
  { address, modules, lines, isOneProcess }: Apache,
): string[] {
  const loaded = `mpm_event authz_core ${modules}`
    .split(" ")
    .map((name) => `LoadModule ${name}_module ${APACHE_MODULES}/mod_${name}.so`);
  writeFiles(folder, {
    "httpd.conf": `${loaded.join("\n")}
      ServerName shop\nListen ${address}\nDefaultRuntimeDir .\nPidFile pid\nErrorLog error.log
      ${process.getuid?.() === 0 ? "User www-data\nGroup www-data" : ""}
      ${lines}\n`,
  });
  const mode = isOneProcess ? "-X" : "-DFOREGROUND";
  return [programPath("apache2"), "-d", folder, "-f", "httpd.conf", mode];
}

export function haproxyCommand(folder: string, lines: string): string[] {
  writeFiles(folder, { "haproxy.cfg": `${lines}\n` });
  return [programPath("haproxy"), "-db", "-f", join(folder, "haproxy.cfg")];
}

/** HAProxy's section `defaults`. Debian's waits 50 s. */
export function haproxyDefaults(seconds: number = 50): string {
  return `defaults\nmode http\ntimeout connect 5s\ntimeout client ${seconds}s\ntimeout server ${seconds}s`;
}

/** `http` is the content of that block. */
export function nginxCommand(folder: string, http: string): string[] {
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFiles(folder, {
    "nginx.conf": `daemon off; master_process off; pid pid; events {}
      http { access_log off; ${paths.join(" ")}\n${http} }`,
  });
  return [programPath("nginx"), "-p", folder, "-c", "nginx.conf", "-e", "stderr"];
}
