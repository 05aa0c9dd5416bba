/** Fetches the one jar that the Manager is compiled against, so that a build needs no Tomcat. */
import { createHash } from "node:crypto";
import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { jarMessage } from "./errors.js";
import { TomcatJarError } from "./compile-jar.js";

/** The same as `tomcat.version` in pom.xml. */
const VERSION = "9.0.125";
const SHA_256 = "24142b46b2111a1b4470ffb4ddf3515798113bd41873fc2ee977a25c23455302";
const NAME = `tomcat-embed-core-${VERSION}.jar`;
const CENTRAL = "https://repo.maven.apache.org/maven2";
const DOWNLOAD_MS_MAX = 60_000;

/** Resolves to the jar in the user's cache. Rejects with a TomcatJarError. */
export async function fetchTomcatApi(
  repository: string = CENTRAL,
  cache: string = join(homedir(), ".cache/session-mesh"),
): Promise<string> {
  const file = join(cache, NAME);
  if (await readFile(file).then(isPinned, () => false)) return file;
  const url = `${repository}/org/apache/tomcat/embed/tomcat-embed-core/${VERSION}/${NAME}`;
  const refuse = (reason: unknown): never => {
    throw new TomcatJarError(jarMessage("SM_JAR_DOWNLOAD", { url, reason: String(reason), file }));
  };
  const response = await fetch(url, { signal: AbortSignal.timeout(DOWNLOAD_MS_MAX) }).catch(refuse);
  const jar = Buffer.from(await response.arrayBuffer().catch(refuse));
  if (!isPinned(jar)) refuse(response.ok ? "wrong checksum" : `status ${response.status}`);
  await save(file, jar).catch(refuse);
  return file;
}

/** Another build may be reading the file, so it appears whole or not at all. */
async function save(file: string, jar: Buffer): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(`${file}.${process.pid}`, jar);
  await rename(`${file}.${process.pid}`, file);
}

function isPinned(jar: Buffer): boolean {
  return createHash("sha256").update(jar).digest("hex") === SHA_256;
}
