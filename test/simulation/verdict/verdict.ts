/** What a run of many seeds has shown, and what it has not, on one screen. */
import {
  addEvidence,
  FAULT_KINDS,
  noEvidence,
  type SeedResult,
  type Subject,
} from "@session-mesh/sim";
import { amount, numberText, paragraph } from "../words.js";
import { type AllowedCase, allowedIn } from "./allowed.js";
import { subjectOf, TITLES, UNCHECKABLE } from "./promises.js";

const NOT_SHOWN =
  "Not shown: real networks and disks, real memory and processor time, Tomcat's Java code, or any order of events that these seeds did not draw.";

type Status = "FAIL" | "PASS" | "missed" | "cannot check";

const SUBJECTS = Object.keys(TITLES) as Subject[];

export class Verdict {
  readonly #evidence = noEvidence();
  readonly #counts: Record<string, number> = {};
  readonly #failures: Subject[] = [];
  readonly #canary: string | undefined;
  #runCount = 0;
  #expectedCount = 0;

  /** `canary`: the name of the defect that is built into the runs. */
  constructor(canary?: string) {
    this.#canary = canary;
  }

  /** `isExpected`: the run failed as `expected-failures.ts` says. */
  add({ evidence, checks, failure }: SeedResult, isExpected = false): void {
    this.#runCount += 1;
    addEvidence(this.#evidence, evidence);
    for (const [name, count] of Object.entries(checks)) {
      this.#counts[name] = (this.#counts[name] ?? 0) + count;
    }
    if (failure) this.#failures.push(subjectOf(failure.checker));
    if (isExpected) this.#expectedCount += 1;
  }

  get allowed(): AllowedCase[] {
    return allowedIn(this.#counts);
  }

  /** `missingCount`: how many faults and paths never occurred, although enough seeds ran. */
  text(missingCount = 0): string {
    const total = sum(this.allowed.map(({ count }) => count));
    const exceptions =
      total === 0
        ? "Allowed cases: none. No check had to accept an exception."
        : `Allowed cases: ${numberText(total)}. PASS does not cover these known exceptions. Some are harmless, and some are losses, such as a write whose nodes all crashed. --allowed lists them.`;
    const isMissed = SUBJECTS.some((subject) => this.#statusOf(subject) === "missed");
    const missed = "Missed: these runs had no case to check, but other runs can. ";
    return [
      paragraph(this.#faultsText()),
      "",
      row("", "promise", "checks", "allowed"),
      ...SUBJECTS.map((subject) => this.#row(subject)),
      "",
      paragraph(exceptions),
      paragraph(
        `${isMissed ? missed : ""}Cannot check: no run of the simulator checks this promise, but other tests do.`,
      ),
      paragraph(NOT_SHOWN),
      paragraph(this.#result(missingCount)),
    ].join("\n");
  }

  #faultsText(): string {
    const { faults } = this.#evidence;
    const kinds = FAULT_KINDS.map((kind) => `${kind} (${numberText(faults[kind] ?? 0)})`);
    return `Faults injected: ${kinds.join(", ")}.`;
  }

  #statusOf(subject: Subject): Status {
    if (this.#failures.includes(subject)) return "FAIL";
    if (this.#evidence.checks[subject]) return "PASS";
    return (UNCHECKABLE as readonly string[]).includes(subject) ? "cannot check" : "missed";
  }

  #row(subject: Subject): string {
    const status = this.#statusOf(subject);
    const promise = `${(subject === "health" ? "" : subject).padEnd(4)}${TITLES[subject]}`;
    if (status === "cannot check") return row(status, promise, "-", "-");
    const allowed = this.allowed.filter((each) => each.subject === subject);
    return row(
      status,
      promise,
      numberText(this.#evidence.checks[subject] ?? 0),
      numberText(sum(allowed.map(({ count }) => count))),
    );
  }

  #result(missingCount: number): string {
    const runs = amount(this.#runCount, "run");
    const failedCount = this.#failures.length - this.#expectedCount;
    if (failedCount > 0) {
      return `FAILED: a check failed in ${failedCount} of ${runs}. Each is reported above, with the command that repeats it.`;
    }
    if (missingCount > 0) {
      return `FAILED: no check failed in ${runs}, but ${missingCount} of the required faults and paths never occurred. They are listed above.`;
    }
    if (this.#canary !== undefined) {
      return `INCONCLUSIVE: the defect ${this.#canary} was not found in ${runs}. Run more seeds.`;
    }
    const promises = SUBJECTS.filter((each) => each !== "health");
    const keptCount = promises.filter((each) => this.#statusOf(each) === "PASS").length;
    if (keptCount === 0) {
      return `INCONCLUSIVE: no promise was checked in ${runs}. Run more seeds, with users and faults.`;
    }
    const known = `, apart from ${this.#expectedCount} that expected-failures.ts lists`;
    const apart = this.allowed.length > 0 ? " except in the allowed cases" : "";
    return `Passed: ${keptCount} of ${promises.length} promises were checked and kept${apart}, in ${runs} without a failure${this.#expectedCount > 0 ? known : ""}.`;
  }
}

const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);

function row(status: string, promise: string, checks: string, allowed: string): string {
  return `${status.padEnd(13)}${promise.padEnd(44)}${checks.padStart(13)} ${allowed.padStart(9)}`;
}
