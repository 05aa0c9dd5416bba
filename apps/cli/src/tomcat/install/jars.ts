/** Whether a Tomcat has the jar of this version of session-mesh. */
import { join } from "node:path";
import type { Check } from "session-mesh/command";
import { VERSION } from "session-mesh/internal";
import { readEntry } from "../local/archive.js";
import { entriesOf } from "../local/overrides.js";

const jarsIn = (base: string): string[] =>
  entriesOf(join(base, "lib")).filter((file) => /session-mesh-tomcat\d+\.jar$/.test(file));

/** None if all is current. `loaded` has the versions that the running Tomcat reports. */
export function jarChecks(base: string, loaded: readonly string[]): Check[] {
  const install = `\`session-mesh tomcat install --restart ${base}\``;
  const jars = jarsIn(base);
  const texts = jars.flatMap((jar) => fileProblem(jar, install) ?? []);
  const other = loaded.find((version) => isVersion(version) && version !== VERSION);
  if (texts.length === 0 && other) {
    texts.push(
      jars.length > 0
        ? `The Tomcat in ${base} still runs the jar of version ${other}, although ${VERSION} is installed. Restart Tomcat.`
        : difference(`The jar of the Tomcat in ${base}`, other, install),
    );
  }
  if (texts.length > 0 || jars.length > 0)
    return texts.map((text) => ({ result: "warning", text }));
  return [{ result: "untested", text: `The current jar is not in ${base}/lib. Run ${install}.` }];
}

function fileProblem(jar: string, install: string): string | undefined {
  let manifest: string;
  try {
    manifest = readEntry(jar, "META-INF/MANIFEST.MF") ?? "";
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return `Cannot read ${jar} (${typeof code === "string" ? code : message}). Run ${install}.`;
  }
  const version = /^Implementation-Version: (\S+)/m.exec(manifest)?.[1] ?? "";
  if (!isVersion(version)) return `${jar} names no version. Run ${install}.`;
  return version === VERSION ? undefined : difference(jar, version, install);
}

function difference(jar: string, version: string, install: string): string {
  return isOlder(version, VERSION)
    ? `${jar} has version ${version}, older than session-mesh ${VERSION} on this machine. Run ${install}.`
    : `${jar} has version ${version}, newer than session-mesh ${VERSION} on this machine. Upgrade session-mesh, or go back to its jar with ${install}.`;
}

const isVersion = (text: string): boolean => /^\d+\.\d+\.\d+[\w.+-]*$/.test(text);

/** A version comes after its prereleases, such as 1.0.0-rc.1. */
function isOlder(version: string, than: string): boolean {
  const sortable = (text: string): string => (text.includes("-") ? text : `${text}-zz`);
  return sortable(version).localeCompare(sortable(than), "en", { numeric: true }) < 0;
}
