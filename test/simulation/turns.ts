/**
 * Tries every short order of clicks and faults on three real nodes, whose recalls carry the
 * questions of scripted Tomcats. `TurnSearchTest` in the jar searches the Tomcats' own rules.
 */
import type * as Sim from "@session-mesh/sim";

export const TWO_TURNS = "two Tomcats keep the turn after the recovery";
export const LATE_WAIT = "a wait outlasts its deadline";
export const STICKY_ASKS = "a sticky user has to ask";

const MACHINES = ["n1", "n2", "n3"] as const;
const WAIT_MS = 5_000;

/** A deadline is noticed at the next tick. */
const WAIT_MS_MAX = WAIT_MS + 250;

/** Enough for lost links to open again, and for every deadline. */
const RECOVERY_MS = 15_000;

const MOVING_USER = Uint8Array.of(1);

type Machine = (typeof MACHINES)[number];
type Run = ReturnType<Sim.Scenario["cluster"]["runs"]>[number];

/** A Tomcat has a sticky user of its own, and shares one user who moves. */
interface Tomcat {
  hasStickyTurn: boolean;
  hasMovingTurn: boolean;
  /** Whether a request holds the moving user's session for good, so no recall is answered. */
  isStuck: boolean;
  question?: { readonly askedAtMs: number; isOvertaken: boolean } | undefined;
}

class Site {
  /** The first rule that was broken. */
  broken: string | undefined;
  readonly mesh: Sim.Scenario;
  readonly #tomcats: Record<Machine, Tomcat>;

  constructor({ scenario }: typeof Sim) {
    this.mesh = scenario({ nodes: MACHINES.length });
    const idle = { hasStickyTurn: true, hasMovingTurn: false, isStuck: false };
    this.#tomcats = { n1: { ...idle, hasMovingTurn: true }, n2: { ...idle }, n3: { ...idle } };
    for (const machine of MACHINES) this.#listen(machine);
  }

  click(machine: Machine): void {
    const { hasMovingTurn, question } = this.#tomcats[machine];
    if (!hasMovingTurn && !question) this.#ask(machine);
  }

  getStuck(machine: Machine): void {
    this.#tomcats[machine].isStuck = true;
  }

  /** The Tomcat loses its turns, and repeats its open question before the new node has a link. */
  restart(machine: Machine): void {
    this.mesh.crash(machine).restart(machine);
    this.#listen(machine);
    const tomcat = this.#tomcats[machine];
    tomcat.hasStickyTurn = tomcat.hasMovingTurn = false;
    if (tomcat.question) this.#ask(machine);
  }

  wait(durationMs: number): void {
    this.mesh.run(`${durationMs}ms`);
    for (const { question } of Object.values(this.#tomcats)) if (question) this.#checkAge(question);
  }

  recover(): void {
    this.mesh.heal();
    this.wait(RECOVERY_MS);
    const holders = Object.values(this.#tomcats).filter((each) => each.hasMovingTurn);
    if (holders.length > 1) this.broken ??= TWO_TURNS;
  }

  #checkAge({ askedAtMs }: { readonly askedAtMs: number }): void {
    if (this.mesh.nowMs - askedAtMs > WAIT_MS_MAX) this.broken ??= LATE_WAIT;
  }

  #runOn(machine: Machine): Run {
    return this.mesh.cluster.runOn(machine)!;
  }

  #ask(machine: Machine): void {
    const [tomcat, run] = [this.#tomcats[machine], this.#runOn(machine)];
    const question = { askedAtMs: this.mesh.nowMs, isOvertaken: false };
    tomcat.question = question;
    const onAnswer = (): void => {
      if (tomcat.question !== question) return;
      this.#checkAge(question);
      tomcat.question = undefined;
      tomcat.hasMovingTurn = !question.isOvertaken;
    };
    const ticket = run.ticket(onAnswer, Infinity);
    run.input((replica) => replica.recall(ticket, MOVING_USER, WAIT_MS));
  }

  #listen(machine: Machine): void {
    const [tomcat, run] = [this.#tomcats[machine], this.#runOn(machine)];
    run.onRecall = (link, request, subject) => {
      const namesEverything = subject.length === 0;
      if (namesEverything && tomcat.hasStickyTurn) this.broken ??= STICKY_ASKS;
      tomcat.hasMovingTurn = false;
      if (tomcat.question) tomcat.question.isOvertaken = true;
      if (tomcat.isStuck && !namesEverything) return;
      run.later(0, () => run.input((replica) => replica.release(link, request, "unused")));
    };
  }
}

interface Step {
  readonly name: string;
  readonly act: (site: Site) => void;
}

/** No time passes between two steps, unless a step is a wait. */
const STEPS: readonly Step[] = [
  ...MACHINES.flatMap((machine, at): Step[] => {
    const others = MACHINES.filter((each) => each !== machine);
    const next = MACHINES[(at + 1) % MACHINES.length]!;
    return [
      { name: `click on ${machine}`, act: (site) => site.click(machine) },
      { name: `${machine} gets stuck`, act: (site) => site.getStuck(machine) },
      { name: `${machine} restarts`, act: (site) => site.restart(machine) },
      { name: `${machine} is cut off`, act: (site) => void site.mesh.partition([machine], others) },
      { name: `${machine} loses ${next}`, act: (site) => void site.mesh.reset(machine, next) },
    ];
  }),
  { name: "the network heals", act: (site) => void site.mesh.heal() },
  { name: "a moment passes", act: (site) => site.wait(100) },
  { name: "a deadline passes", act: (site) => site.wait(WAIT_MS_MAX + 50) },
];

function* ordersOf(length: number): Generator<Step[]> {
  if (length === 0) return yield [];
  for (const before of ordersOf(length - 1)) for (const step of STEPS) yield [...before, step];
}

/**
 * Without a click, no recall is sent. n2 and n3 begin alike, so of an order and its mirror image,
 * only the one with its first click on n2 is needed.
 */
function isNeeded(order: readonly Step[]): boolean {
  const clicks = order.map(({ name }) => name).filter((name) => name.startsWith("click"));
  return clicks.length > 0 && clicks.find((name) => name !== "click on n1") !== "click on n3";
}

export interface TurnsVerdict {
  readonly orderCount: number;
  /** The broken rule, and a shortest order of steps that breaks it. */
  readonly failure?: string;
}

/** Plays each order of up to `depth` steps, and then lets the cluster recover. */
export function searchTurns(simulation: typeof Sim, depth: number): TurnsVerdict {
  let orderCount = 0;
  for (let length = 1; length <= depth; length++) {
    for (const order of ordersOf(length)) {
      if (!isNeeded(order)) continue;
      const site = new Site(simulation);
      for (const { act } of order) act(site);
      site.recover();
      orderCount++;
      if (site.broken === undefined) continue;
      const steps = order.map(({ name }) => name).join(", ");
      return { orderCount, failure: `${site.broken}, after: ${steps}` };
    }
  }
  return { orderCount };
}
