/** Plays a row on simulated nodes. Its users carry no version cookie, so writes wait for all peers. */
import { isSafeEnd, type Scenario } from "@session-mesh/sim";
import type { Script } from "../script.js";
import {
  type Driver,
  type Edit,
  failureText,
  IDLE_MS,
  mismatchOf,
  type Row,
} from "../../../kit/scenarios/steps.js";
import { applyEdit } from "../../../kit/scenarios/drivers/edits.js";

export function scriptOf(row: Row): Script {
  return {
    name: row.name,
    play(begin) {
      const options = { nodes: row.nodes.length, limits: { idleMs: IDLE_MS } };
      const mesh = begin(row.hasStorage ? { ...options, disks: {} } : options);
      const driver = driverOf(mesh);
      const steps = row.steps.flat();
      for (const [index, step] of steps.entries()) {
        const mismatch = mismatchOf(step, step.run(driver));
        if (mismatch) mesh.that(`all steps pass. ${failureText(steps, index, mismatch)}`, false);
      }
    },
  };
}

function driverOf(mesh: Scenario): Driver {
  const running = () => mesh.cluster.names.filter((node) => mesh.cluster.runOn(node));
  const users = new Set<string>();
  let finish: () => void;

  function respond(node: string): void {
    if (mesh.last.status === "committed") mesh.acks(node, "all");
  }

  /** Reads the session, and returns the rest of the request. */
  function begin(node: string, user: string, edit: Edit): () => void {
    // A returning user's session is fetched, or gets a provisional session.
    if (users.has(user)) mesh.visit(node, user, {});
    users.add(user);
    const draft = mesh.draft(node, user);
    return () => {
      if (edit.kind === "increment") mesh.increment(node, user, edit.path, edit.by);
      else mesh.commit(draft, (value) => applyEdit(value, edit));
      respond(node);
    };
  }

  return {
    read(node, user) {
      if (mesh.read(node, user).status !== "found") mesh.pull(node, user);
      const result = mesh.read(node, user);
      if (result.status !== "found") return {};
      mesh.touch(node, user);
      return result.value;
    },
    edit: (node, user, edit) => begin(node, user, edit)(),
    beginEdit: (node, user, edit) => void (finish = begin(node, user, edit)),
    finishEdit: () => finish(),
    logOut(node, user) {
      mesh.destroy(node, user);
      respond(node);
    },
    regenerate(node, user, successor) {
      users.add(successor);
      mesh.regenerate(node, user, successor);
      respond(node);
    },
    start(node) {
      if (!mesh.cluster.names.includes(node)) mesh.cluster.add(node, {});
      mesh.restart(node);
    },
    stop: (node) => mesh.stop(node).every(isSafeEnd),
    crash: (nodes) => nodes.forEach((node) => mesh.crash(node, { silent: true, lossy: true })),
    partition: () => void mesh.partition(...running().map((node) => [node])).run("20s"),
    converge: () => void mesh.heal().run("1s").settle({ within: "15s", among: running() }),
    wait: (ms) => void mesh.run(`${ms}ms`),
  };
}
