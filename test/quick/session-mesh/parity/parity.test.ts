/** Under our adapter, each documented member and default behaves the same, or the guide lists it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseSetCookie, type SetCookie } from "cookie";
import type { Mesh } from "session-mesh";
import { describe, expect, test } from "vitest";
import { freezeDate } from "../../../kit/frozen-date.js";
import { Browser, startCluster } from "../../../kit/index.js";
import { sectionOf } from "../../../kit/manual.js";
import { ROOT } from "../../../kit/sources.js";
import { EXPRESS_SESSION, FASTIFY_SESSION, KOA_SESSION, type Probe, REFUSED } from "./probes.js";
import { type Loose, type Serve, serveExpress, serveFastify, serveKoa } from "./sites.js";

const FRAMEWORKS = "docs/guides/NODE-FRAMEWORKS.md";
const OF_EXPRESS = sectionOf(
  "docs/reference/EXPRESS-MIDDLEWARE.md",
  "Differences from express-session",
);
const [OF_ALL = ""] = readFileSync(join(ROOT, FRAMEWORKS), "utf8").split("\n## ");

/** `documented` finds the names of options and members in the library's README. */
const LIBRARIES = [
  {
    library: "express-session",
    serve: serveExpress,
    probes: EXPRESS_SESSION,
    guide: OF_EXPRESS,
    documented: /^(?:##### |#### (?:Session|Cookie)\.|### req\.(?:session\.)?)([\w.]+)/gm,
  },
  {
    library: "@fastify/session",
    serve: serveFastify,
    probes: FASTIFY_SESSION,
    guide: OF_EXPRESS + OF_ALL + sectionOf(FRAMEWORKS, "Fastify"),
    documented: /^(?:##### |#### Session#|### fastify\.|\* `(?=\w+` ?-))(\w+)/gm,
  },
  {
    library: "koa-session",
    serve: serveKoa,
    probes: KOA_SESSION,
    guide: OF_EXPRESS + OF_ALL + sectionOf(FRAMEWORKS, "Koa"),
    documented: /(?:^### Session#|^ {2}(?=\w+: .*\/\*\*)|^ {2}(?=maxAge)|`opt(?:ion)?s\.)(\w+)/gm,
  },
];

async function observe(serve: Serve, mesh: Mesh | undefined, probe: Probe, date: Clock) {
  let code: (request: Loose) => unknown;
  let cookie: SetCookie | undefined;
  const handler = async (request: Loose) => JSON.stringify({ result: await code(request) });
  let origin: string;
  try {
    origin = await serve(mesh, copyOfOptions(probe), handler);
  } catch (error) {
    if (!mesh) throw error;
    return "refused";
  }
  const browser = new Browser();
  return probe.observe({
    async run(next, protocol) {
      code = next;
      const headers = { "x-forwarded-proto": protocol ?? "https" };
      const { status, text, setCookies } = await browser.get(origin, { headers });
      expect(status, text).toBe(200);
      cookie = setCookies[0] === undefined ? undefined : parseSetCookie(setCookies[0]);
      return JSON.parse(text).result;
    },
    get cookie() {
      return cookie;
    },
    wait: date.advance,
  });
}

type Clock = ReturnType<typeof freezeDate>;

/** @fastify/session writes its defaults into the options that it gets. */
function copyOfOptions({ options = {} }: Probe): object {
  const { cookie } = options as { cookie?: object };
  return typeof cookie === "object" ? { ...options, cookie: { ...cookie } } : options;
}

describe.each(LIBRARIES)("$library", ({ library, serve, probes, guide, documented }) => {
  test("has a probe for every option and member in its README", () => {
    const page = library === "koa-session" ? "Readme.md" : "README.md";
    const readme = readFileSync(join(ROOT, "test/node_modules", library, page), "utf8");
    const names = [...readme.matchAll(documented)].map(([, name = ""]) => name);
    const probed = Object.keys(probes).flatMap((title) => {
      const [name = ""] = title.split(" ");
      return [name, ...name.split(".")];
    });
    expect(names.length).toBeGreaterThan(15);
    expect(names.filter((name) => !probed.includes(name))).toEqual([]);
  });

  test.each(Object.entries(probes))("%s", async (_title, probe) => {
    const date = freezeDate();
    const theirs = await observe(serve, undefined, probe, date);
    const { nodes } = await startCluster({ nodes: 1 });
    const ours = await observe(serve, nodes[0], probe, date);
    if (probe.listed === undefined) expect(ours).toEqual(theirs);
    else {
      expect(ours).not.toEqual(theirs);
      if (probe.listed === REFUSED) expect(ours).toBe("refused");
      expect(guide.includes(probe.listed), `the guide says: ${probe.listed}`).toBe(true);
    }
  });
});
