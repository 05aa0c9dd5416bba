/**
 * Serves the visualizer's built page. The directory is listed once at the start, and only those
 * files are ever opened, so no path in a request can lead elsewhere. A rebuilt page is served after
 * a restart.
 */
import { createReadStream, existsSync, readdirSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { dirname, extname, join, relative, resolve, sep } from "node:path";
import { pipeline } from "node:stream";
import { fileURLToPath } from "node:url";
import { meshError } from "../messages/mesh-error.js";

const INDEX = "index.html";

/** Files of other kinds are not the page's, and are not served. */
const TYPES: Readonly<Record<string, string>> = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".ico": "image/x-icon",
  ".js": "text/javascript; charset=utf-8",
  ".json": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".webmanifest": "application/manifest+json",
  ".woff2": "font/woff2",
};

/** The page runs its own scripts only, reads any node that lets it, and cannot be framed. */
const HEADERS = {
  "content-security-policy":
    "default-src 'self'; connect-src http: https: ws: wss:; img-src 'self' data: blob:; " +
    "style-src 'self' 'unsafe-inline'; worker-src 'self' blob:; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

/** The directory of the page that came with this package, or that was built in this clone. */
export function packagedPage(): string | undefined {
  // A bundle in CommonJS has no URL.
  if (!import.meta.url) return undefined;
  const here = dirname(fileURLToPath(import.meta.url));
  const places = [join(here, "../visualizer"), join(here, "../../../../apps/visualizer/dist")];
  return places.find((place) => existsSync(join(place, INDEX)));
}

/** Serves the static files of the visualizer's page. */
export class PageFiles {
  readonly #files: ReadonlyMap<string, string>;

  /** Throws a MeshError if `directory` holds no page. */
  constructor(directory: string) {
    try {
      this.#files = filesIn(resolve(directory));
    } catch (cause) {
      throw meshError("SM_VISUALIZER_NOT_FOUND", { directory, file: INDEX }, { cause });
    }
    if (this.#files.has(INDEX)) return;
    throw meshError("SM_VISUALIZER_NOT_FOUND", { directory, file: INDEX });
  }

  /** Answers with the file of that name, relative to the directory; false if there is none. */
  answer(name: string, request: IncomingMessage, response: ServerResponse): boolean {
    const file = this.#files.get(name === "" ? INDEX : name);
    if (file === undefined) return false;
    response.writeHead(200, {
      ...HEADERS,
      "content-type": TYPES[extname(file)],
      // Asset names contain a hash of their content.
      "cache-control": name.startsWith("assets/") ? "max-age=31536000, immutable" : "no-cache",
    });
    if (request.method === "HEAD") response.end();
    else pipeline(createReadStream(file), response, () => {});
    return true;
  }
}

function filesIn(directory: string): ReadonlyMap<string, string> {
  // A wrong directory can be large, and listing it would block the process.
  if (!existsSync(join(directory, INDEX))) return new Map();
  const found = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && Object.hasOwn(TYPES, extname(entry.name)))
    .map((entry) => join(entry.parentPath, entry.name));
  return new Map(found.map((file) => [relative(directory, file).split(sep).join("/"), file]));
}
