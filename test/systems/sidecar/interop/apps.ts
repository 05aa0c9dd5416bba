/** Starts the test application of each language with the code of a recipe, in its usual server. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { freePort, nginxCommand, Program, writeFiles } from "@session-mesh/rig";
import { type AppCommand, type AppProcess, startApp } from "../../../kit/processes/app-process.js";
import { ROOT } from "../../../kit/sources.js";

const APPS = join(ROOT, "test/systems/sidecar/interop/apps");
const THREADS = "4";

export const PROGRAMS = {
  fpm: `/usr/sbin/${readdirSync("/usr/sbin").find((name) => name.startsWith("php-fpm")) ?? "php-fpm"}`,
  gunicorn: "/usr/bin/gunicorn",
  haproxy: "/usr/sbin/haproxy",
  nginx: "/usr/sbin/nginx",
};

/** php-fpm behind nginx. */
export async function startPhp(ini: string): Promise<AppProcess> {
  const [fpmAddress, port] = [`127.0.0.1:${await freePort()}`, await freePort()];
  const cwd = folderWith({
    "php.ini": ini,
    "fpm.conf": `[global]\nerror_log = fpm.log
[www]\nlisten = ${fpmAddress}\npm = static\npm.max_children = ${THREADS}\n`,
  });
  const [nginxPath = "", ...nginxArgs] = nginxCommand(
    cwd,
    `server { listen 127.0.0.1:${port}; location / {
      include /etc/nginx/fastcgi_params;
      fastcgi_param SCRIPT_FILENAME "${APPS}/index.php";
      fastcgi_pass ${fpmAddress}; } }`,
  );
  const fpmArgs = ["-FR", "-p", cwd, "-y", join(cwd, "fpm.conf"), "-c", cwd];
  const fpm = new Program(PROGRAMS.fpm, fpmArgs, { cwd, detached: true });
  const nginx = new Program(nginxPath, nginxArgs);
  const origin = `http://127.0.0.1:${port}`;
  const stop = () => Promise.all([fpm.stop(), nginx.stop()]).then(() => remove(cwd));
  await fpm.untilAnswers(origin, 200).catch(async (failure: unknown) => {
    await stop();
    throw failure;
  });
  return { origin, stop };
}

export function startPython(module: string, code: string): Promise<AppProcess> {
  return startIn(folderWith({ "recipe.py": code }), {
    program: PROGRAMS.gunicorn,
    args: (port) => [
      "--threads",
      THREADS,
      "--pythonpath",
      APPS,
      `--bind=127.0.0.1:${port}`,
      module,
    ],
    // gunicorn closes an idle connection after 2 s, which races with the next request on it.
    env: {
      GUNICORN_CMD_ARGS: "--keep-alive=0",
      PYTHONDONTWRITEBYTECODE: "1",
      PYTHONUNBUFFERED: "1",
    },
  });
}

export function startRails(initializer: string): Promise<AppProcess> {
  return startIn(folderWith({ "config/initializers/recipe.rb": initializer }), {
    program: "/usr/bin/puma",
    args: (port) => ["-t", THREADS, "-b", `tcp://127.0.0.1:${port}`, join(APPS, "rails_app.ru")],
    env: { RAILS_ENV: "production", RUBYOPT: "-W0" },
  });
}

export function startExpress(code: string): Promise<AppProcess> {
  const routes = JSON.stringify(join(APPS, "express-routes.js"));
  const app = `${code}\nimport { serve } from ${routes};\nserve(app);\n`;
  return startIn(folderWith({ "app.mjs": app }), {
    program: "env",
    args: (port) => [`PORT=${port}`, "node", "app.mjs"],
  });
}

/** The folder is in a place where its files can import test packages. */
function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(ROOT, "test/node_modules/.interop-"));
  writeFiles(folder, files);
  return folder;
}

function remove(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
}

/** Removes the folder when the application ends. */
async function startIn(cwd: string, command: AppCommand): Promise<AppProcess> {
  try {
    const { origin, stop } = await startApp({ ...command, cwd });
    return { origin, stop: () => stop().then(() => remove(cwd)) };
  } catch (failure) {
    remove(cwd);
    throw failure;
  }
}
