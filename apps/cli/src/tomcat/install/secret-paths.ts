/** How the Manager names its key and its password. An update of Tomcat moves `conf` elsewhere. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import { hasContent } from "../../host/changes.js";
import { isReadable } from "../../host/system.js";
import { managerLine } from "../local/context-xml.js";

/** The Manager resolves them against CATALINA_BASE. */
export const SECRET_PATHS = {
  keyFile: "conf/session-mesh-key",
  passwordFile: "conf/session-mesh-password",
} as const;

/** The packages of Debian and Red Hat are updated in place. */
const PACKAGED = /^\/(var\/lib|usr\/share)\/tomcat(\d*|s\/[^/]+)$/;

export function isSameFile(base: string, written: string | undefined, wanted: string): boolean {
  const real = (path: string): string => {
    const file = resolve(base, path.replace("${catalina.base}", base));
    return existsSync(file) ? realpathSync(file) : file;
  };
  return written !== undefined && real(written) === real(wanted);
}

/** For an installed Manager line whose absolute paths name the folder of one version of Tomcat. */
export function pathWarnings(base: string, options: Readonly<Record<string, string>>): string[] {
  const fixed = Object.entries(SECRET_PATHS).flatMap(([name, path]) => {
    const written = options[name] ?? "";
    if (!isAbsolute(written) || !written.endsWith(`/${path}`)) return [];
    const folder = written.slice(0, -path.length - 1);
    const isLink = folder !== base && isSameFile(base, folder, base);
    return isLink || PACKAGED.test(folder) ? [] : [{ name, path, written, folder }];
  });
  const [first] = fixed;
  if (!first) return [];
  const cautions = fixed.map(({ path, written }) => {
    const own = join(base, path);
    if (!existsSync(own)) return `First copy ${written} to ${own}, with its owner and mode. `;
    const differs = [written, own].every(isReadable) && !hasContent(own, readFileSync(written));
    return differs
      ? `${own} differs from ${written}, so first make sure that it is the current one. `
      : "";
  });
  const line = managerLine({
    ...options,
    ...Object.fromEntries(fixed.map(({ name, path }) => [name, path])),
    ...("password" in options && { password: "(as before)" }),
  });
  return [
    `The Manager in ${base}/conf/context.xml needs files in ${first.folder}, so no application starts once an update of Tomcat has removed that folder. ` +
      `${cautions.join("")}While Tomcat is stopped, change its line to: ${line}`,
  ];
}
