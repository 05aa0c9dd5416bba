/**
 * What the visualizer's visitor does to the app servers: cuts, kills, pauses, deploys.
 */
import type { Cluster, Slot } from "../cluster.js";

/** The body of the page's request. */
export type Action =
  | { readonly do: "cut" | "mend"; readonly a: string; readonly b: string }
  | { readonly do: "heal" | "add" }
  | { readonly do: "part"; readonly groups: readonly (readonly string[])[] }
  | { readonly do: "kill" | "start" | "pause" | "resume" | "deploy"; readonly node: string };

/** An action that is unknown or not possible now. The page shows the message. */
export class ActionRefused extends Error {
  override readonly name = "ActionRefused";
}

/** More app servers would overload one machine. */
const SLOTS_MAX = 9;

/** Begins an action; resolves when it is done. Throws {@link ActionRefused}. */
export async function doAction(cluster: Cluster, action: Action): Promise<void> {
  const { cuts } = cluster;
  switch (action.do) {
    case "cut":
    case "mend":
      return cuts.set(
        slotOf(cluster, action.a).name,
        slotOf(cluster, action.b).name,
        action.do === "cut",
      );
    case "part":
      return cuts.part(
        action.groups.map((group) => group.map((name) => slotOf(cluster, name).name)),
      );
    case "heal":
      return cuts.heal();
    case "add":
      if (cluster.slots.length >= SLOTS_MAX) refuse(`there are ${SLOTS_MAX} app servers already`);
      return cluster.launch(cluster.addSlot());
    case "kill":
    case "start":
    case "pause":
    case "resume":
    case "deploy":
      return doToOne(cluster, slotOf(cluster, action.node), action.do);
    default:
      return refuse("unknown action");
  }
}

async function doToOne(
  cluster: Cluster,
  slot: Slot,
  what: "kill" | "start" | "pause" | "resume" | "deploy",
): Promise<void> {
  const { process, name } = slot;
  const isBusy = slot.doing !== "" && slot.doing !== "killed" && slot.doing !== "paused";
  if (isBusy && what !== "kill") refuse(`${name} is ${slot.doing}; wait a moment`);
  if (what === "start") {
    if (process) refuse(`${name} runs`);
    return cluster.launch(slot);
  }
  if (!process) return refuse(`${name} is not running`);
  if (what === "kill") return void (await cluster.kill(slot));
  cluster.pause(slot, what === "pause");
  if (what !== "deploy") return;
  await cluster.terminate(slot);
  return cluster.launch(slot);
}

function slotOf({ slots }: Cluster, name: unknown): Slot {
  return (
    slots.find((slot) => slot.name === name) ?? refuse(`there is no app server ${String(name)}`)
  );
}

function refuse(problem: string): never {
  throw new ActionRefused(problem);
}
