/** Redisson's session manager for Tomcat 10, from Maven Central. */
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fetchLibraries } from "../kit/sites/maven.js";

/** Benchmarks names it. */
export const REDISSON_VERSION = "3.52.0";

/** The manager, and the libraries that it depends on. */
export async function redissonJars(folder: string): Promise<string[]> {
  const lib = join(folder, "lib");
  if (!existsSync(join(folder, "complete"))) {
    await fetchLibraries(folder, [`org.redisson:redisson-tomcat-10:${REDISSON_VERSION}`]);
    writeFileSync(join(folder, "complete"), "");
  }
  return readdirSync(lib).map((name) => join(lib, name));
}
