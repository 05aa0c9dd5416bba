/** The Debian programs of a Tomcat site, and where they are. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** Tomcat's own files. */
export const TOMCAT_HOME = "/usr/share/tomcat10";
/** The class path for compiling a webapp. */
export const SERVLET_API = "/usr/share/java/tomcat10-servlet-api.jar";

const SBIN = ["/usr/sbin", "/sbin"];

interface Need {
  readonly package: string;
  readonly isThere: () => boolean;
}

const NEEDS: readonly Need[] = [
  { package: "tomcat10", isThere: () => existsSync(join(TOMCAT_HOME, "bin/bootstrap.jar")) },
  { package: "default-jdk-headless", isThere: () => hasProgram("javac") },
  { package: "apache2", isThere: () => hasProgram("apache2") },
  { package: "haproxy", isThere: () => hasProgram("haproxy") },
];

/** Additional packages for network namespaces, which are used when running as root. */
const ROOT_NEEDS: readonly Need[] = [
  { package: "iproute2", isThere: () => hasProgram("ip") },
  { package: "nftables", isThere: () => hasProgram("nft") },
];

/** The packages that are not installed. */
export function missingPackages(): string[] {
  const needs = process.getuid?.() === 0 ? [...NEEDS, ...ROOT_NEEDS] : NEEDS;
  return needs.filter(({ isThere }) => !isThere()).map((need) => need.package);
}

/** A program's path, or its bare name if it is not found. Debian's daemons are not in PATH. */
export function programPath(name: string): string {
  const folders = [...(process.env.PATH ?? "").split(delimiter), ...SBIN];
  const paths = folders.filter((folder) => folder !== "").map((folder) => join(folder, name));
  return paths.find((path) => existsSync(path)) ?? name;
}

function hasProgram(name: string): boolean {
  return programPath(name) !== name;
}
