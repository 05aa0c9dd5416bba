import { expect, test, vi } from "vitest";
import { whenOver } from "../../../../test/kit/index.js";
import { checkOptions } from "./options.js";
import { isBuild, signOfProduction } from "./production.js";

const REMOTE = { seeds: ["10.0.0.4:7946"] };

test.each([
  [{ NODE_ENV: "production" }, {}, false, "NODE_ENV says so"],
  [{}, REMOTE, false, "ws://10.0.0.4:7946 is not loopback"],
  [{ NODE_ENV: "staging" }, { listen: { host: "10.0.0.5" } }, false, "10.0.0.5 is not loopback"],
  [{}, {}, true, "this is a worker of PM2 or node:cluster"],
  [{}, {}, false, undefined],
  [{}, { seeds: ["localhost:7946"] }, false, undefined],
  [{ NODE_ENV: "development" }, REMOTE, true, undefined],
  [{ NODE_ENV: "test" }, REMOTE, true, undefined],
  [{ NODE_TEST_CONTEXT: "child-v8" }, REMOTE, true, undefined],
  [{ WATCH_REPORT_DEPENDENCIES: "1" }, REMOTE, true, undefined],
])("with %j, %j and isWorker %s, the sign of production is %s", (env, options, isWorker, sign) => {
  for (const [name, value] of Object.entries({ NODE_ENV: undefined, ...env })) {
    vi.stubEnv(name, value);
  }
  expect(signOfProduction(checkOptions(options), isWorker)).toBe(sign);
});

test.each([
  ["/app/node_modules/.bin/vite build", true],
  ["/app/node_modules/.pnpm/astro@5.0.0/node_modules/astro/astro.js build", true],
  ["C:\\app\\node_modules\\@react-router\\dev\\bin.js build", true],
  ["/app/node_modules/.bin/vite preview", false],
  ["/app/node_modules/.bin/remix-serve build", false],
  ["/app/server.js build", false],
])("for `node %s`, isBuild is %s", (command, expected) => {
  const { argv } = process;
  whenOver(() => void (process.argv = argv));
  process.argv = ["node", ...command.split(" ")];
  expect(isBuild()).toBe(expected);
});
