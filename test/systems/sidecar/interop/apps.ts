/** Starts the test application of each language with the code of a recipe. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type AppCommand, type AppProcess, startApp } from "../../../kit/app-process.js";
import { ROOT } from "../../../kit/sources.js";

const APPS = join(ROOT, "test/systems/sidecar/interop/apps");

export function startPhp(ini: string): Promise<AppProcess> {
  return startWithFile("sessions.ini", ini, (path) => ({
    program: "php",
    args: (port) => ["-S", `127.0.0.1:${port}`, join(APPS, "index.php")],
    // An empty first part stands for the directory that PHP itself would read.
    env: { PHP_INI_SCAN_DIR: `:${dirname(path)}`, PHP_CLI_SERVER_WORKERS: "3" },
  }));
}

export function startPython(app: string, code: string): Promise<AppProcess> {
  return startWithFile("recipe.py", code, (path) => ({
    program: "/usr/bin/python3",
    args: (port) => [join(APPS, app), path, String(port)],
    env: { PYTHONDONTWRITEBYTECODE: "1", PYTHONUNBUFFERED: "1" },
  }));
}

export function startRails(code: string): Promise<AppProcess> {
  return startWithFile("session_store.rb", code, (path) => ({
    program: "/usr/bin/ruby",
    args: (port) => [join(APPS, "rails_app.rb"), path, String(port)],
    env: { RUBYOPT: "-W0" },
  }));
}

export function startExpress(code: string): Promise<AppProcess> {
  const routes = JSON.stringify(join(APPS, "express-routes.js"));
  const app = `${code}\nimport { serve } from ${routes};\nserve(app);\n`;
  return startWithFile("app.mjs", app, (path) => ({
    program: "env",
    args: (port) => [`PORT=${port}`, "node", path],
  }));
}

/** The file exists while the application starts, in a place where it can import test packages. */
async function startWithFile(
  name: string,
  content: string,
  commandOf: (path: string) => AppCommand,
): Promise<AppProcess> {
  const directory = mkdtempSync(join(ROOT, "test/node_modules/.interop-"));
  try {
    writeFileSync(join(directory, name), content);
    return await startApp(commandOf(join(directory, name)));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
