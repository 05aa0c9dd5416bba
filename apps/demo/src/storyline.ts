/**
 * The faults of a run, in order: a rolling deploy, a `kill -9`, a join, the return of the killed
 * server, and a partition that heals.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster, Slot } from "./cluster.js";
import type { ControlServer } from "./control/control-server.js";
import type { Step } from "./outcome/progress.js";
import type { Partition } from "./partition.js";
import type { Tally } from "./outcome/tally.js";

/** The dependencies of the storyline. */
interface StorylineOptions {
  readonly cluster: Cluster;
  readonly partition: Partition;
  readonly tally: Tally;
  /** Whether both sides of the partition had enough traffic. */
  readonly isEnoughApart: () => boolean;
  /** Prints a progress line. */
  readonly say: (line: string) => void;
  readonly page: ControlServer;
}

const WARM_UP_MS = 2_000;
/** The pause between two steps, in which traffic settles. */
const PAUSE_MS = 500;
/** The partition's duration. It is extended up to the maximum while there is too little traffic. */
const APART_MS = { min: 3_000, max: 60_000 };
const POLL_MS = 50;
/** How long a visitor gets to read a step, some of which take under a second. */
const READ_MS = 3_000;

/** Plays it from beginning to end. Rejects when a process does not come up. */
export async function playStoryline(options: StorylineOptions): Promise<void> {
  options.say("warm-up: users log in, shop in two tabs at once, log out");
  options.page.tell({
    step: "Warm-up",
    sentence: "Users log in, shop and log out. Each request goes to another server.",
  });
  await sleep(WARM_UP_MS);
  await deployAll(options);
  await sleep(PAUSE_MS);
  await killOne(options);
  await partAndHeal(options);
}

/** Shows a step, and waits if somebody is there to read it. */
export async function show(page: ControlServer, step: Step, sentence: string): Promise<void> {
  page.tell({ step, sentence });
  if (page.isWatched) await sleep(READ_MS);
}

async function deployAll({ cluster, tally, say, page }: StorylineOptions): Promise<void> {
  say("rolling deploy: each process gets a SIGTERM and is replaced by a new one");
  for (const slot of cluster.slots) {
    const sentence = `A rolling deploy restarts ${slot.name}. The other servers take its users.`;
    page.tell({ step: "Deploy", sentence });
    const exit = await cluster.terminate(slot);
    if (exit.code !== 0) {
      tally.badExits += 1;
      tally.note(`${slot.name} exited with ${exit.signal ?? `code ${exit.code}`} when deployed`);
    }
    say(`  ${slot.name} finished its requests and exited with ${exit.signal ?? exit.code}`);
    await cluster.launch(slot);
    tally.deploys += 1;
    say(`  ${slot.name} is ready again as process ${slot.process?.pid}`);
    await sleep(PAUSE_MS);
  }
}

async function killOne(options: StorylineOptions): Promise<void> {
  const { cluster, tally, say, page } = options;
  const slot = busiest(cluster);
  const inFlightCount = slot.upstream?.inFlightCount ?? 0;
  say(`kill -9 ${slot.process?.pid}: ${slot.name}, with ${inFlightCount} requests in flight`);
  await cluster.kill(slot);
  tally.kills += 1;
  await show(page, "Crash", `${slot.name} was killed without warning. Its users go to the others.`);
  await joinOne(options);
  await show(
    page,
    "New server",
    `The new server serves users. Now the crashed ${slot.name} restarts.`,
  );
  await cluster.launch(slot);
  say(`  ${slot.name} is ready again as process ${slot.process?.pid}`);
  await sleep(PAUSE_MS);
}

async function joinOne({ cluster, tally, say, page }: StorylineOptions): Promise<void> {
  const slot = cluster.addSlot();
  say(`${slot.name} joins as an additional app server, under load`);
  page.tell({
    step: "New server",
    sentence: `${slot.name} joins, and fetches the sessions from the others.`,
  });
  await cluster.launch(slot);
  tally.joins += 1;
  say(`  ${slot.name} is ready as process ${slot.process?.pid}, and connected to all others`);
}

async function partAndHeal(options: StorylineOptions): Promise<void> {
  const { partition, tally, say, page, isEnoughApart } = options;
  await show(page, "Partition", "All servers are connected. Next, the network splits in two.");
  say("network partition: the cluster is split in two, and each side has its own load balancer");
  const [here, there] = await partition.cut();
  say(
    `  no connection between ${here.join(", ")} and ${there.join(", ")}; some users change sides`,
  );
  const sides = `${here.join(", ")} cannot reach ${there.join(", ")}`;
  await show(page, "Partition", `${sides}. Both sides keep serving, so their copies differ.`);
  const startedAtMs = performance.now();
  const elapsedMs = (): number => performance.now() - startedAtMs;
  const isEnough = (): boolean => elapsedMs() >= APART_MS.min && isEnoughApart();
  while (!isEnough() && elapsedMs() < APART_MS.max) await sleep(POLL_MS);
  page.tell({ step: "Heal", sentence: "The network works again, and the servers reconnect." });
  await partition.heal();
  tally.partitions += 1;
  say(`  reconnected; ${tally.writtenOnBothSides} sessions were changed on both sides`);
  await show(
    page,
    "Heal",
    `The servers have reconnected, and merge the ${tally.writtenOnBothSides} sessions that both sides changed.`,
  );
  await sleep(PAUSE_MS);
}

function busiest(cluster: Cluster): Slot {
  const inFlight = (slot: Slot): number => slot.upstream?.inFlightCount ?? 0;
  return cluster.slots.reduce((a, b) => (inFlight(b) > inFlight(a) ? b : a));
}
