/** Releases of one shop, built from a first version and the classes that differ. */
import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { jarsOf, type TomcatVersion } from "../../../kit/sites/tomcats.js";

const run = promisify(execFile);
const QUICK = ["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"];
const IN_LIBRARY = "shop/Declared.class";

/** A class in two releases. `@` stands for its name. */
interface Change {
  readonly before: string;
  readonly after: string;
  /** What the check says; undefined if the change is harmless. */
  readonly reason?: string;
}

const plain = (body: string): string =>
  `class @ implements Serializable { String text = "private-value"; ${body} }`;
const METHOD = "public int more() { return 1; }";
const WRITES =
  "private void writeObject(ObjectOutputStream out) throws IOException { out.defaultWriteObject(); }";
const numbered = (number: string, body = ""): string =>
  plain(`static final long serialVersionUID = ${number}L; ${body}`);

export const CHANGES: Readonly<Record<string, Change>> = {
  Method: { before: plain(""), after: plain(METHOD) },
  Child: {
    before: "class @ extends Method { Object other = new Sibling(); }",
    after: `class @ extends Method { Object other = new Sibling(); ${METHOD} }`,
  },
  Sibling: { before: "class @ extends Method {}", after: `class @ extends Method { ${METHOD} }` },
  Pinned: { before: numbered("1"), after: numbered("1", "int discount;") },
  Field: {
    before: plain(""),
    after: plain("int discount;"),
    reason: 'Field has a new field "discount"',
  },
  Lock: {
    before: plain("boolean locked = true;"),
    after: plain("boolean isLocked;"),
    reason: 'has lost the field "locked"',
  },
  Type: {
    before: plain("int count;"),
    after: plain("long count;"),
    reason: 'type of "count" from int to long',
  },
  PinnedType: {
    before: numbered("1", "Integer count = 1;"),
    after: numbered("1", "Long count;"),
    reason: "PinnedType.count",
  },
  Renamed: {
    before: plain(""),
    after: plain("").replace("@", "NewName"),
    reason: "class shop.Renamed is missing",
  },
  Constant: {
    before: "enum @ { GOLD, IRON }",
    after: "enum @ { IRON }",
    reason: "GOLD does not exist",
  },
  Declared: {
    before: plain(""),
    after: numbered("-6203948571203948571"),
    reason: "declares serialVersionUID",
  },
  Undeclared: { before: numbered("2"), after: plain(""), reason: "the other version declares" },
  Cache: {
    before: plain(""),
    after: plain("transient Object cache = 1;"),
    reason: 'transient field "cache"',
  },
  Wrote: { before: plain(WRITES), after: plain(METHOD), reason: "own way of writing" },
  Writes: { before: plain(""), after: plain(WRITES + METHOD), reason: "own way of writing" },
  Heir: {
    before: plain(""),
    after: plain(METHOD).replace("@", "@ extends Pinned"),
    reason: "superclasses [shop.Pinned] instead of []",
  },
  Throws: {
    before: plain(""),
    after: plain(`private void readObject(ObjectInputStream in) throws Exception {
      in.defaultReadObject(); System.out.println(text); throw new IllegalStateException(text); }`),
    reason: "shop.Throws.readObject throws java.lang.IllegalStateException",
  },
};

/** The first release, except for the classes that are named, or given with their source. */
export function classesWith(
  changed: readonly string[],
  sources: Record<string, string> = {},
): string {
  return Object.entries(CHANGES)
    .map(([name, { before, after }]) =>
      (sources[name] ?? (changed.includes(name) ? after : before)).replace("@", name),
    )
    .join("\n");
}

/** Builds WARs in a folder. */
export class Wars {
  readonly #folder: string;
  readonly #version: TomcatVersion;
  readonly #compiled = new Map<string, string>();
  #count = 0;

  constructor(folder: string, version: TomcatVersion) {
    this.#folder = folder;
    this.#version = version;
  }

  /** The shop answers with its `name`. Shop.java lists the names that make it misbehave. */
  async build(name: string, classes = classesWith([]), context = "<Context/>"): Promise<string> {
    const code = this.#compiled.get(classes) ?? (await this.#compile(classes));
    writeFileSync(join(code, "name.txt"), name);
    mkdirSync(join(code, "META-INF"), { recursive: true });
    writeFileSync(join(code, "META-INF/context.xml"), context);
    const war = join(this.#newFolder(), "shop.war");
    await run("jar", [...QUICK, "cf", war, ...readdirSync(code)], { cwd: code });
    return war;
  }

  async #compile(classes: string): Promise<string> {
    const code = this.#newFolder();
    const source = join(this.#newFolder(), "Shop.java");
    const shop = readFileSync(new URL("../java/release/shop/Shop.java", import.meta.url), "utf8");
    writeFileSync(source, this.#version === "9" ? shop.replaceAll("jakarta.", "javax.") : shop);
    const values = join(source, "../Values.java");
    writeFileSync(values, `package shop; import java.io.*;\n${classes}`);
    const path = jarsOf(this.#version).join(":");
    await run("javac", [
      ...QUICK,
      "-cp",
      path,
      "-d",
      join(code, "WEB-INF/classes"),
      source,
      values,
    ]);
    const library = join(code, "WEB-INF/classes", IN_LIBRARY);
    mkdirSync(join(code, "WEB-INF/lib"));
    await run("jar", [...QUICK, "cf", "../lib/vendor.jar", IN_LIBRARY], {
      cwd: join(code, "WEB-INF/classes"),
    });
    rmSync(library);
    this.#compiled.set(classes, code);
    return code;
  }

  #newFolder(): string {
    const folder = join(this.#folder, String((this.#count += 1)));
    mkdirSync(folder, { recursive: true });
    return folder;
  }
}
