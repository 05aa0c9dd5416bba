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
import { subjectOf, TITLES } from "./promises.js";

const NOT_SHOWN =
  "Not shown: real networks and disks, Tomcat's Java code, or any order of events that these seeds did not draw. Other tests cover the promises that are not checked here.";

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
        : `Allowed cases: ${numberText(total)}. These are known exceptions to the promises, such as a write that is lost because all nodes that held it crashed. --allowed lists them.`;
    return [
      paragraph(this.#faultsText()),
      "",
      row("", "promise", "checks"),
      ...Object.entries(TITLES).map(([subject, title]) => this.#row(subject as Subject, title)),
      "",
      paragraph(exceptions),
      paragraph(NOT_SHOWN),
      paragraph(this.#result(missingCount)),
    ].join("\n");
  }

  #faultsText(): string {
    const { faults } = this.#evidence;
    const kinds = FAULT_KINDS.map((kind) => `${kind} (${numberText(faults[kind] ?? 0)})`);
    return `Faults injected: ${kinds.join(", ")}.`;
  }

  #statusOf(subject: Subject): "FAIL" | "PASS" | "not checked" {
    if (this.#failures.includes(subject)) return "FAIL";
    return this.#evidence.checks[subject] ? "PASS" : "not checked";
  }

  #row(subject: Subject, title: string): string {
    return row(
      this.#statusOf(subject),
      `${(subject === "health" ? "" : subject).padEnd(4)}${title}`,
      numberText(this.#evidence.checks[subject] ?? 0),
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
    const promises = (Object.keys(TITLES) as Subject[]).filter((each) => each !== "health");
    const keptCount = promises.filter((each) => this.#statusOf(each) === "PASS").length;
    if (keptCount === 0) {
      return `INCONCLUSIVE: no promise was checked in ${runs}. Run more seeds, with users and faults.`;
    }
    const known = `, apart from ${this.#expectedCount} that expected-failures.ts lists`;
    return `Passed: ${keptCount} of ${promises.length} promises were checked and kept, in ${runs} without a failure${this.#expectedCount > 0 ? known : ""}.`;
  }
}

const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);

function row(status: string, promise: string, checks: string): string {
  return `${status.padEnd(13)}${promise.padEnd(45)}${checks.padStart(12)}`;
}
