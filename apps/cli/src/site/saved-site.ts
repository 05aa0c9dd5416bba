/** Writes the site file for `setup`, and deletes it for `remove`. */
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { decodeText } from "session-mesh/internal";
import { accessOf, Changes, say } from "../host/changes.js";
import { SITE_FILE } from "../host/layout.js";
import { loadSite, type Site } from "../rollout/site-file.js";
import { quoted } from "../rollout/ssh.js";

/** Begins the file in every version, so that `remove` knows which files it may delete. */
const MARK = "# From `session-mesh setup`.";
const HEADER = `${MARK} Its names are in docs/guides/TOMCAT-DEPLOYS.md#the-site-file\n`;

const NAMES = ["hosts", "app", "site", "port", "proxy", "sudo", "tomcat", "wait"] as const;

function valuesOf(site: Site): [name: string, value: string][] {
  const texts = { ...site, hosts: site.hosts.join(" "), sudo: site.sudo ? "yes" : undefined };
  return NAMES.flatMap((name) => (texts[name] ? [[name, String(texts[name])] as const] : [])).map(
    ([name, value]) => [name, value],
  );
}

export function savedHosts(): readonly string[] {
  const hasHosts = existsSync(SITE_FILE) && /^\s*(export\s+)?hosts\s*=\s*\S/m.test(savedText());
  return hasHosts ? loadSite(SITE_FILE, {}).hosts : [];
}

const savedText = (): string => decodeText(readFileSync(SITE_FILE));

/** Keeps the other lines, and the comments. */
export function withSite(text: string, site: Site): string {
  return valuesOf(site).reduce(
    (all, [name, value]) => {
      const line = `${name}=${value.includes(" ") ? `"${value}"` : value}`;
      const old = new RegExp(
        `^[ \\t]*(export\\s+)?${name}\\s*=[^#\\r\\n]*?(?=[ \\t]*(#|\\r|$))`,
        "m",
      );
      return old.test(all) ? all.replace(old, () => line) : `${all}${line}\n`;
    },
    // `page` and `app` exclude each other.
    text.replace(/^[ \t]*(export\s+)?page\s*=/m, "# $&").replace(/(?<=[^\n])$/, "\n"),
  );
}

/** Returns the flags that later commands need instead, if this account cannot write the file. */
export function saveSite(site: Site): string {
  if (process.getuid?.() !== 0) {
    say(`Only root can write ${SITE_FILE}, so give the later commands the flags below.`);
    const flagOf = ([name, value]: [string, string]): string =>
      name === "sudo" ? " --sudo" : ` --${name} ${quoted(value)}`;
    return valuesOf(site).map(flagOf).join("");
  }
  const exists = existsSync(SITE_FILE);
  // A sidecar that this machine gets later must be able to enter the folder.
  if (mkdirSync(dirname(SITE_FILE), { recursive: true })) chmodSync(dirname(SITE_FILE), 0o755);
  const access = exists ? accessOf(SITE_FILE) : { uid: 0, gid: 0, mode: 0o644 };
  new Changes().write(SITE_FILE, withSite(exists ? savedText() : HEADER, site), access);
  return "";
}

/** A file that the administrator has written stays. */
export function forgetSite(): void {
  if (process.getuid?.() === 0 && existsSync(SITE_FILE) && savedText().startsWith(MARK))
    rmSync(SITE_FILE);
}
