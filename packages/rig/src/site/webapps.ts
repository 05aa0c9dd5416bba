/**
 * Builds the shop's releases.
 */
import { execFile } from "node:child_process";
import { cp, mkdir, readdir, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { SERVLET_API } from "../servers/debian.js";
import { collectionsJar } from "./sidecar.js";

/** The WAR of each release. */
export interface Webapps {
  readonly v1: string;
  readonly v2: string;
  /** Version 2 with a listener whose class is missing, so that it fails to start. */
  readonly broken: string;
}

const SOURCES = fileURLToPath(new URL("../../tomcat-shop", import.meta.url));
const RELEASE = "17";
const QUICK_START = "-J-XX:TieredStopAtLevel=1";

const WEB_XML = `<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="5.0" metadata-complete="true">
  <distributable/>
  <servlet>
    <servlet-name>shop</servlet-name>
    <servlet-class>shop.Shop</servlet-class>
  </servlet>
  <servlet-mapping>
    <servlet-name>shop</servlet-name>
    <url-pattern>/</url-pattern>
  </servlet-mapping>
</web-app>
`;

const MISSING_LISTENER = "<listener><listener-class>shop.Payments</listener-class></listener>";

const run = promisify(execFile);

/** Builds the demo's releases into `folder`. Rejects with the output of javac. */
export async function buildWebapps(folder: string): Promise<Webapps> {
  return buildReleases(folder, ["both", "v2"]);
}

/** As {@link buildWebapps}, but version 2 only adds a method to the cart's class. */
export async function buildWebappsWithNewMethod(folder: string): Promise<Webapps> {
  return buildReleases(folder, ["both", "v1", "new-method"]);
}

/** Makes a copy of a WAR in `folder`, with this text in its own `<Context>`. */
export async function withContext(war: string, context: string, folder: string): Promise<string> {
  const copy = join(folder, basename(war));
  await mkdir(join(folder, "META-INF"), { recursive: true });
  await writeFile(join(folder, "META-INF/context.xml"), `<Context>\n${context}</Context>\n`);
  await cp(war, copy);
  await run("jar", ["--update", "--file", copy, "-C", folder, "META-INF/context.xml"]);
  return copy;
}

async function buildReleases(folder: string, partsOfV2: readonly string[]): Promise<Webapps> {
  const library = await collectionsJar(join(folder, "jars"));
  const [v1, v2] = await Promise.all([
    build(join(folder, "v1"), ["both", "v1"], library),
    build(join(folder, "v2"), partsOfV2, library),
  ]);
  const broken = WEB_XML.replace("<servlet>", `${MISSING_LISTENER}<servlet>`);
  return {
    v1: await archive(v1, "1.0", WEB_XML),
    v2: await archive(v2, "2.0", WEB_XML),
    broken: await archive(v2, "2.1", broken),
  };
}

/** A file of a later part replaces an earlier one of the same name. */
async function build(webapp: string, parts: readonly string[], library: string): Promise<string> {
  await cp(library, join(webapp, "WEB-INF/lib", basename(library)));
  const classes = join(webapp, "WEB-INF/classes");
  await mkdir(classes, { recursive: true });
  const paths = (await Promise.all(parts.map(javaFiles))).flat();
  const sources = new Map(paths.map((path) => [basename(path), path])).values();
  const options = [
    "-Xlint:all",
    "-Werror",
    "--release",
    RELEASE,
    "-cp",
    `${SERVLET_API}:${library}`,
  ];
  await run("javac", [QUICK_START, ...options, "-d", classes, ...sources]);
  return webapp;
}

async function archive(webapp: string, release: string, webXml: string): Promise<string> {
  const [war, manifest] = [join(webapp, `../shop-${release}.war`), join(webapp, "../MANIFEST.MF")];
  await writeFile(join(webapp, "WEB-INF/web.xml"), webXml);
  await writeFile(manifest, `Implementation-Version: ${release}\n`);
  await run("jar", ["--create", "--file", war, "--manifest", manifest, "-C", webapp, "."]);
  return war;
}

async function javaFiles(part: string): Promise<string[]> {
  const folder = join(SOURCES, part, "shop");
  return (await readdir(folder)).map((name) => join(folder, name));
}
