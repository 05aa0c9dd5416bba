/** P7: one SIGTERM ends in a handover, whatever the other listeners of the signal do. */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { Program, runNode, startNode } from "../../kit/index.js";

const APP = fileURLToPath(new URL("hooked-app.js", import.meta.url));

test.each([
  ["only closes its server", 0],
  ["exits at once", 0],
  ["sends the signal again", 0],
  ["exits with a failure", 3],
  ["throws", 0],
])("a hook that %s", async (hook, code) => {
  const peer = await startNode();
  const program = runNode([APP, peer.address, hook]);
  await program.untilPrinted(/ready/);
  expect(await program.stop("SIGTERM"), program.output).toBe(code);
  expect(program.stdout).toBe("ready\nhook, port open: true\nlater hook\ndrained: true\n");
  expect(program.stderr).toEqual(
    hook === "throws" ? expect.stringContaining("SM_SIGNAL_LISTENER_FAILED") : "",
  );
  expect(peer.sessions.names()).toHaveLength(1);
});

test.each([
  ["works for three seconds", /work done/, /^$/],
  ["works after its server has closed", /work done/, /^$/],
  ["works with a callback", /work done/, /^$/],
  ["delays before it closes its server", /work done/, /^$/],
  ["saves a session later", /work done/, /^$/],
  ["saves a session after older work", /work done/, /^$/],
  ["leaves a promise that nothing settles", /^(?!.*work done)/s, /^$/],
  ["waits for the handover", /work done/, /^$/],
  ["leaves an older interval running", /^(?!.*work done)/s, /^$/],
  ["never finishes", /^(?!.*work done)/s, /SM_SHUTDOWN_WORK_CUT_OFF/],
])("a hook that %s gets the time that it needs, within the deadline", async (hook, out, error) => {
  const peer = await startNode();
  const program = runNode([APP, peer.address, hook]);
  await program.untilPrinted(/ready/);
  expect(await program.stop("SIGTERM"), program.output).toBe(0);
  expect(program.stdout).toMatch(out);
  expect(program.stderr).toMatch(error);
});

const hasBun = spawnSync("bun", ["--version"]).status === 0;

// `.ci/run` installs Bun.
test.runIf(hasBun).each([
  ["works for three seconds", true],
  ["works after its server has closed", true],
  ["saves a session after older work", true],
  ["delays before it closes its server", true],
  ["only closes its server", false],
  ["leaves a watchdog and an older interval", false],
])("under Bun, the process ends when a hook that %s is done", async (hook, hasWork) => {
  const peer = await startNode();
  const program = new Program("bun", [APP, peer.address, hook]);
  await program.untilPrinted(/ready/);
  expect(await program.stop("SIGTERM"), program.output).toBe(0);
  expect(program.stdout.includes("work done")).toBe(hasWork);
});
