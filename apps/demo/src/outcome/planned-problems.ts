/** The problems that the storyline causes on purpose. An operator's advice would mislead there. */
import type { Stage, Step } from "./progress.js";

const REMARK = "The demo has caused this on purpose.";

const LATENESS = ["stale-reads", "acks-degraded"];
const CRASH = ["node-down", "node-not-ready", ...LATENESS];
const PARTITION = ["node-down", "link-cut", "peer-behind", ...LATENESS];

/** An alarm about late answers stands for a while after its cause. */
const PROBLEMS: Readonly<Record<Step, readonly string[]>> = {
  "Warm-up": [],
  Deploy: ["node-not-ready"],
  Crash: CRASH,
  "New server": CRASH,
  Partition: PARTITION,
  Heal: PARTITION,
  Check: LATENESS,
};

/** A node's warning: one sentence for the problem, then the remedy and the code. */
const WARNING = /^(.*?\.) .* \(SM_(\w+)\)$/;

/** After the storyline, and with `--play`, no problem is planned. */
export function plannedIn(stage: Stage | undefined): {
  problems: readonly string[];
  remark: string;
} {
  return { problems: stage && !stage.end ? PROBLEMS[stage.step] : [], remark: REMARK };
}

/** Replaces the remedy in a node's log line, if the problem is planned. */
export function withoutAdvice(line: string, stage: Stage | undefined): string {
  const [, problem, code = ""] = WARNING.exec(line) ?? [];
  const id = code.toLowerCase().replaceAll("_", "-");
  return plannedIn(stage).problems.includes(id) ? `${problem} ${REMARK}` : line;
}
