/** Names a WAR's release as `status` does. The jar's ReleaseName has the same rule, in Java. */
import { crc32 } from "node:zlib";
import { unzipSync } from "fflate";
import { zipIn } from "../local/archive.js";
import { asJavaReads, type War } from "./war.js";

const MANIFEST = "META-INF/MANIFEST.MF";
const POM = /^META-INF\/maven\/.*\/pom\.properties$/;

/** The version in the manifest or from Maven. Without one, and for a snapshot, it has a checksum. */
export function releaseNameOf({ bytes }: Pick<War, "bytes">): string {
  const zip = zipIn(bytes);
  const files = unzipSync(zip, { filter: ({ name }) => name === MANIFEST || POM.test(name) });
  const textOf = (name = ""): string => Buffer.from(files[name] ?? []).toString();
  const poms = Object.keys(files).filter((name) => POM.test(name));
  const [mainSection = ""] = textOf(MANIFEST)
    .replace(/\r?\n /g, "")
    .split(/\r?\n\r?\n/);
  const version =
    /^Implementation-Version:(.*)/im.exec(mainSection)?.[1]?.trim() ||
    (poms.length === 1 && /^\s*version\s*[=:]\s*(.*)/m.exec(textOf(poms[0]))?.[1]);
  if (!version) return checksumOf(zip);
  return version.endsWith("SNAPSHOT") ? `${version}+${checksumOf(zip)}` : version;
}

/** It depends only on the names and the contents of the entries. */
export function checksumOf(zip: Buffer): string {
  const sum = Object.entries(unzipSync(zip))
    .map(([name, content]) => ({ name: asJavaReads(name), crc: crc32(content) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .reduce((total, { name, crc }) => crc32(name + crc, total), 0);
  return sum.toString(16).padStart(8, "0");
}
