/** Tells a deployed app from a developer's machine, a test and a build. */
import { type CheckedOptions, placeBeyondLoopback } from "./options.js";

/** Whether this process belongs to `next build`. */
export function isNextBuild(): boolean {
  return process.env["NEXT_PHASE"] === "phase-production-build";
}

/** The command of a build tool, as npm links it or as pnpm and Yarn start it. */
const BUILD_TOOL = new RegExp(
  "/node_modules/(\\.bin/)?(vite|astro|nux[ti]|nitro(pack)?|vinxi|remix|react-router|" +
    "@nuxt/cli|@(remix-run|react-router)/dev)(/|$)",
);

/**
 * A build runs the app's modules with NODE_ENV=production, to prerender pages. Next and SvelteKit do
 * that in other processes and threads. The rest do it in their command, such as `vite build`.
 * The argument alone is no sign: `remix-serve build` serves the folder of that name.
 */
export function isBuild(): boolean {
  if (isNextBuild() || process.env["SVELTEKIT_FORK"] !== undefined) return true;
  const [, script = "", command] = process.argv;
  return command === "build" && BUILD_TOOL.test(script.replaceAll("\\", "/"));
}

/** Says what shows that a node runs in production. Undefined if it does not. */
export function signOfProduction(options: CheckedOptions, isWorker: boolean): string | undefined {
  const { env } = process;
  if (env["NODE_ENV"] === "production") return "NODE_ENV says so";
  // `node --watch` and `node --test` do not set NODE_ENV.
  const isTool = env["WATCH_REPORT_DEPENDENCIES"] ?? env["NODE_TEST_CONTEXT"];
  if (isTool || env["NODE_ENV"] === "development" || env["NODE_ENV"] === "test") return undefined;
  if (isWorker) return "this is a worker of PM2 or node:cluster";
  const place = placeBeyondLoopback(options);
  return place && `${place} is not loopback`;
}
