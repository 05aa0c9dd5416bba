/** What the visualizer shows of a run: its steps, what the users have got so far, and the verdict. */
import type { Verdict } from "./promises.js";
import type { Report } from "./report.js";

const STEPS = ["Warm-up", "Deploy", "Crash", "New server", "Partition", "Heal", "Check"] as const;

export type Step = (typeof STEPS)[number];

/** Where a run stands. */
export interface Stage {
  readonly step: Step;
  readonly sentence: string;
  /** Only at the end. */
  readonly end?: { readonly verdicts: readonly Verdict[]; readonly staysUp: boolean };
}

export function finalStage(verdicts: readonly Verdict[], staysUp: boolean): Stage {
  const failed = verdicts.filter(({ isKept }) => !isKept).length;
  const result = failed === 0 ? "every promise was kept" : `${failed} of its checks failed`;
  return {
    step: "Check",
    sentence: `The demo is over, and ${result}.`,
    end: { verdicts, staysUp },
  };
}

/** The event that the visualizer reads as its `DemoProgress`. */
export function progressOf(stage: Stage, report: Report): object {
  const figures = [
    { title: "requests", count: report.requests },
    { title: "interrupted by the crash", count: report.interrupted },
    { title: "others failed", count: report.failedRequests, isAnomaly: true },
    { title: "sessions lost", count: report.sessionsLost, isAnomaly: true },
    { title: "changes lost", count: report.writesLost, isAnomaly: true },
    { title: "logouts undone", count: report.resurrected, isAnomaly: true },
  ];
  return { type: "demo-progress", steps: STEPS, ...stage, figures };
}
