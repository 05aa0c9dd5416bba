/** Every JavaScript sample of the Node guides has a test that runs it from the guide's text. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { blocksOf } from "../../../kit/manual.js";
import { ROOT } from "../../../kit/sources.js";

const APPS = "processes/repo/readme.test.ts";
const PARTS = "quick/session-mesh/guides/samples.test.ts";
const LOGIN = "quick/session-mesh/guides/login.test.ts";
const YJS = "processes/session-mesh/express/yjs-guide.test.ts";

/** For each main section, the number of its samples and the test that runs them. */
const TESTED: Record<string, Record<string, [number, string]>> = {
  EXPRESS: { "1. Add the middleware": [1, APPS], "3. Use the session": [2, LOGIN] },
  "../reference/EXPRESS-MIDDLEWARE": { "What belongs together": [1, PARTS] },
  "EXPRESS-RECIPES": {
    Libraries: [6, "processes/session-mesh/express/libraries.test.ts"],
    "When a session expires": [1, PARTS],
    "A session id in a header": [1, PARTS],
    "Poll without keeping the session alive": [1, PARTS],
  },
  YJS: {
    "1. Edit on the server": [2, YJS],
    "2. Serve the browser": [1, YJS],
    "3. Connect the page": [1, YJS],
    "Post an update": [1, YJS],
  },
  "EXPRESS-SESSION": {
    "Change the store": [1, PARTS],
    "Turn merging on": [1, LOGIN],
    "With CommonJS": [1, APPS],
    "If your app already calls listen": [1, APPS],
    "End a user's sessions": [1, PARTS],
    "Options of connect-redis": [2, PARTS],
    "@fastify/session and koa-session": [1, PARTS],
  },
  "NODE-FRAMEWORKS": {
    Fastify: [1, APPS],
    Koa: [1, APPS],
    Hono: [1, APPS],
    "Fetch handlers": [1, APPS],
    "React Router and h3": [1, "quick/session-mesh/fetch/guide.test.ts"],
    "Any other framework": [1, APPS],
  },
  MIGRATING: {
    "express-session in two deploys": [3, PARTS],
    "From MeshStore to meshSession": [1, PARTS],
  },
};

test.each(Object.entries(TESTED))("every sample of %s has its test", (guide, tested) => {
  const page = readFileSync(join(ROOT, `docs/guides/${guide}.md`), "utf8");
  const found = page.split(/^## /m).flatMap((section) => {
    const count = blocksOf(section, "(?:m?js|cjs|javascript)").length;
    return count === 0 ? [] : [[section.split("\n")[0], count]];
  });
  expect(found).toEqual(Object.entries(tested).map(([heading, [count]]) => [heading, count]));
  for (const [heading, [, file]] of Object.entries(tested)) {
    const text = readFileSync(join(ROOT, "test", file), "utf8");
    expect(text.includes(heading), `${file} names "${heading}"`).toBe(true);
  }
});
