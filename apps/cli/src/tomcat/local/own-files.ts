/** What tells an application from others, as the jar reads it at the application's start. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { parseXml, XmlElement } from "@rgrove/parse-xml";
import { unzipSync } from "fflate";
import { zipIn } from "./archive.js";

/** The jar selects the same files, in OwnFiles.java. */
const OWN = /^WEB-INF\/classes\/.*\.class$|\.(jsp[xf]?|xhtml)$/;
const ENTRIES_MAX = 100_000;
const DESCRIPTOR = "WEB-INF/web.xml";

/** An application's `display-name`, and the names of its own classes and pages. */
export interface OwnFiles {
  readonly displayName: string;
  readonly files: readonly string[];
}

/** Reads a directory or a WAR. Throws if it is damaged. */
export function ownFilesOf(place: string): OwnFiles {
  const { paths, descriptor } = statSync(place).isDirectory() ? inFolder(place) : inWar(place);
  const own = paths.length < ENTRIES_MAX ? paths.filter((path) => OWN.test(path)) : [];
  return {
    displayName: descriptor ? displayNameIn(Buffer.from(descriptor).toString("latin1")) : "",
    files: own.map((path) => basename(path)),
  };
}

interface Listing {
  readonly paths: readonly string[];
  readonly descriptor: Uint8Array | undefined;
}

/** It follows no links, and stops at the bound. */
function inFolder(folder: string): Listing {
  const paths: string[] = [];
  const folders = [""];
  for (const each of folders) {
    if (paths.length >= ENTRIES_MAX) break;
    for (const entry of readdirSync(join(folder, each), { withFileTypes: true })) {
      paths.push(each + entry.name);
      if (entry.isDirectory()) folders.push(`${each}${entry.name}/`);
    }
  }
  const file = join(folder, DESCRIPTOR);
  return { paths, descriptor: existsSync(file) ? readFileSync(file) : undefined };
}

function inWar(war: string): Listing {
  const paths: string[] = [];
  const entries = unzipSync(zipIn(readFileSync(war)), {
    filter: ({ name }) => paths.push(name) > 0 && name === DESCRIPTOR,
  });
  return { paths, descriptor: entries[DESCRIPTOR] };
}

/** Empty if the name has a property or an entity, which only Tomcat can replace. */
function displayNameIn(text: string): string {
  const { root } = parseXml(text.slice(text.indexOf("<")), { ignoreUndefinedEntities: true });
  const element = root?.children.findLast(
    (child): child is XmlElement => child instanceof XmlElement && child.name === "display-name",
  );
  return element && !/\$\{|&\S+;/.test(element.text) ? element.text : "";
}
