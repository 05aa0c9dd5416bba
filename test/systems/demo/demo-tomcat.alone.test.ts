/**
 * The demo with Apache, Tomcat and sidecars as its command line runs it: a rolling deploy to changed
 * classes, kills and a cut lose nothing, and however it ends, nothing of it is left.
 */
import { type ChildProcess, execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdtemp, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { Program, stopChild, until } from "../../kit/index.js";
import { sharedFolder } from "../../kit/runner/shared-setup.js";

const MAIN = fileURLToPath(new URL("../../../apps/demo/dist/tomcat/main.js", import.meta.url));
const SLOW_MACHINE_MS = 600_000;

/** Debian's packages, by a file of each. */
const NEEDED = {
  tomcat10: "/usr/share/tomcat10/bin/bootstrap.jar",
  "default-jdk-headless": "/usr/bin/javac",
  apache2: "/usr/sbin/apache2",
  haproxy: "/usr/sbin/haproxy",
  // The two machines are network namespaces where this is root.
  ...(process.getuid?.() === 0 && { iproute2: "/usr/sbin/tc", nftables: "/usr/sbin/nft" }),
};
const missing = Object.entries(NEEDED).filter(([, file]) => !existsSync(file));
const whyNot = `needs the Debian packages ${missing.map(([name]) => name).join(", ")}`;

const folder = sharedFolder();

/** Everything that the demo starts has a path below `temp` in its command line. */
function start(args: readonly string[], temp = folder, env: NodeJS.ProcessEnv = {}): Program {
  return new Program(process.execPath, [MAIN, ...args], {
    env: { ...process.env, TMPDIR: temp, ...env },
  });
}

function processesOf(temp: string): string[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => commandLineOf(pid))
    .filter((line) => line.includes(temp));
}

function commandLineOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}

function namespacesOf(demo: ChildProcess): string[] {
  if (process.getuid?.() !== 0) return [];
  const list = execFileSync("ip", ["netns", "list"], { stdio: ["ignore", "pipe", "ignore"] });
  return String(list)
    .split("\n")
    .filter((name) => name.startsWith(`sm-${demo.pid}-`));
}

describe.skipIf(missing.length > 0)(
  missing.length > 0 ? `left out: ${whyNot}` : "the demo with Tomcats",
  () => {
    test(
      "P1, P2, P3, P5, P7, P8: a rolling deploy, kills and a cut lose nothing behind Apache and Tomcat",
      async () => {
        const file = join(folder, "report.json");
        const size = ["--seconds", "1"];
        const demo = start(["--headless", ...size, "--report", file]);
        const code = await demo.exited;
        expect(demo.output).not.toContain("FAIL");
        expect(demo.output).toContain("starting Tomcat and Apache");
        expect(code, demo.output).toBe(0);
        const report = JSON.parse(await readFile(file, "utf8"));
        expect(report).toMatchObject({
          failedRequests: 0,
          sessionsLost: 0,
          writesLost: 0,
          resurrected: 0,
          staleReads: 0,
          deploys: 2,
          kills: 2,
          partitions: 1,
        });
        expect(report.acknowledgedWrites).toBeGreaterThan(200);
        expect(report.logouts).toBeGreaterThan(5);
        expect(report.convergenceMs.max).toBeGreaterThan(0);
      },
      SLOW_MACHINE_MS,
    );

    test.concurrent.each(["SIGINT", "SIGKILL"] as const)(
      "%s leaves no process, network or file behind",
      async (signal) => {
        const temp = await mkdtemp(join(folder, "ends-"));
        const demo = start(["--headless", "--manager", "filestore", "--users", "4"], temp);
        await demo.untilPrinted(/warm-up/, SLOW_MACHINE_MS);
        expect(processesOf(temp).length).toBeGreaterThan(4);
        const code = await stopChild(demo.child, signal);
        await until("no process is left", () => processesOf(temp).length === 0, 120_000);
        await until("no namespace is left", () => namespacesOf(demo.child).length === 0, 120_000);
        await until("no file is left", async () => (await readdir(temp)).length === 0, 120_000);
        expect(code).toBe(signal === "SIGKILL" ? null : 130);
      },
      SLOW_MACHINE_MS,
    );
  },
);

test("the demo names the packages to install when programs are missing", async () => {
  const demo = start(["--headless"], folder, { PATH: "/nonexistent" });
  const code = await demo.exited;
  expect(code, demo.output).toBe(2);
  expect(demo.output).toMatch(/^this demo needs: apt-get install .*default-jdk-headless.*\n$/);
});

test.each([
  [
    ["--manager", "redis"],
    "--manager must be one of mesh, delta, delta-sync, filestore, all, not redis",
  ],
  [["--users", "0"], "--users must be a whole number from 1 to 500, not 0"],
])("the invalid command line %j exits 2 with the correct usage", async (args, said) => {
  const demo = start(args);
  const code = await demo.exited;
  expect(code, demo.output).toBe(2);
  expect(demo.output).toContain(said);
  expect(demo.output).toContain("--report FILE");
});
