/** A site that follows "Run the site" in the recipes: php-fpm and gunicorn, behind HAProxy and nginx. */
import { chmodSync, existsSync, readFileSync } from "node:fs";
import {
  freePort,
  nginxCommand,
  Program,
  stoppedLater,
  tempFolder,
  until,
  whenOver,
  writeFiles,
} from "../../../kit/index.js";
import { BUILT, SidecarProcess } from "../../../kit/sidecars/sidecars.js";
import { serveNginx, startHaproxy } from "../../../kit/sites/proxies.js";
import { PROGRAMS } from "./apps.js";
import { aimedAt, RECIPE_ADMIN_PORT, recipeBlocks } from "./recipe.js";

export const APPS = ["php", "django"] as const;
export type App = (typeof APPS)[number];

const HEALTH_PAGES = { php: "/ready.php", django: "/ready" };

export const hasServers: boolean = Object.values(PROGRAMS).every((path) => existsSync(path));

const block = (language: string, index = 0): string =>
  recipeBlocks("Run the site", language)[index]!;
const source = (name: string): string =>
  readFileSync(new URL(`apps/${name}`, import.meta.url), "utf8");

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = tempFolder();
  chmodSync(folder, 0o755);
  writeFiles(folder, files);
  return folder;
}

function start(name: keyof typeof PROGRAMS, cwd: string, ...args: string[]): Program {
  return stoppedLater(new Program(PROGRAMS[name], args, { cwd, detached: true }));
}

function startNginx(http: string): Program {
  const folder = folderWith({});
  return start("nginx", folder, ...nginxCommand(folder, http).slice(1));
}

const PORTS = [...APPS, "mesh", "redis", "admin", "fpm", "gunicorn"] as const;
type Ports = Record<(typeof PORTS)[number], number>;

/** A sidecar and both apps. Their responses have the machine's name in the header `Machine`. */
export class Machine {
  sidecar!: SidecarProcess;
  fpm!: Program;
  readonly #directory = tempFolder();

  constructor(
    readonly name: string,
    readonly ports: Ports,
  ) {}

  static async reserve(name: string): Promise<Machine> {
    const ports = {} as Ports;
    for (const each of PORTS) ports[each] = await freePort();
    return new Machine(name, ports);
  }

  origin(app: App): string {
    return `http://127.0.0.1:${this.ports[app]}`;
  }

  async startSidecar(peer: Machine): Promise<void> {
    const { mesh, redis, admin } = this.ports;
    const config = {
      node: this.name,
      listen: { port: mesh },
      seeds: [`127.0.0.1:${peer.ports.mesh}`],
      requirePeers: true,
      redis: { listen: `127.0.0.1:${redis}` },
      admin: { port: admin },
      // On a busy machine, a slow peer must not look like a cut.
      ackDeadlineMs: 10_000,
      limits: { suspectFloorMs: 20_000 },
    };
    const sidecar = new SidecarProcess({ config, directory: this.#directory, program: BUILT });
    this.sidecar = sidecar;
    whenOver(() => sidecar.stop());
    await sidecar.untilAnswers(`http://127.0.0.1:${admin}/readyz`, 200);
  }

  async startApps(): Promise<void> {
    const { ports } = this;
    const [redis, admin] = [{ port: ports.redis }, { port: ports.admin }];
    const folder = folderWith({
      "index.php": source("index.php"),
      "ready.php": aimedAt(admin, block("php"), RECIPE_ADMIN_PORT),
      "guard.php": aimedAt(redis, block("php", 1)),
      "php.ini": `${aimedAt(redis, recipeBlocks("PHP", "ini")[0]!)}${recipeBlocks("PHP", "ini locking")[0]}
session.use_strict_mode = 1\nmax_execution_time = 0\nauto_prepend_file = guard.php\n`,
      "fpm.conf": `[global]\nerror_log = fpm.log\n${block("ini")}
[www]\nlisten = 127.0.0.1:${ports.fpm}\npm = static\npm.max_children = 6\n`,
      "django_app.py": source("django_app.py"),
      "mesh.py": aimedAt(admin, block("python"), RECIPE_ADMIN_PORT),
      "recipe.py": `${aimedAt(redis, recipeBlocks("Django", "python")[0]!)}SESSION_ENGINE = "mesh"\n`,
      "wsgi.py": source("wsgi.py"),
    });
    this.fpm = start("fpm", folder, "-FR", "-p", folder, "-y", `${folder}/fpm.conf`, "-c", folder);
    const gunicorn = start(
      "gunicorn",
      folder,
      "--threads=6",
      `--bind=127.0.0.1:${ports.gunicorn}`,
      "wsgi",
    );
    startNginx(`add_header Machine ${this.name};
      map $uri $script { /ready.php ready.php; default index.php; }
      server { listen 127.0.0.1:${ports.php}; location / {
        include /etc/nginx/fastcgi_params;
        fastcgi_param SCRIPT_FILENAME ${folder}/$script;
        fastcgi_pass 127.0.0.1:${ports.fpm}; } }
      server { listen 127.0.0.1:${ports.django};
        location / { proxy_pass http://127.0.0.1:${ports.gunicorn}; } }`);
    await this.fpm.untilAnswers(this.origin("php") + HEALTH_PAGES.php, 200);
    await gunicorn.untilAnswers(this.origin("django") + HEALTH_PAGES.django, 200);
  }

  async untilUsedBy(balancer: string): Promise<void> {
    await until(`${balancer} uses machine ${this.name}`, async () => {
      const response = await fetch(balancer, { method: "HEAD" });
      return response.headers.get("machine") === this.name;
    });
  }
}

/** Resolves to its URL. */
export function startBalancer(
  kind: "haproxy" | "nginx",
  app: App,
  [one, two]: readonly [Machine, Machine],
): Promise<string> {
  const ports = [one.ports[app], two.ports[app]];
  const recipe = block(kind)
    .replaceAll(/[\d.]{7,}:\d+/g, () => `127.0.0.1:${ports.shift()}`)
    .replaceAll(HEALTH_PAGES.php, HEALTH_PAGES[app]);
  if (kind === "haproxy") return startHaproxy(recipe, "/");
  return serveNginx((address) => recipe.replace(/listen \d+/, `listen ${address}`), "/");
}
