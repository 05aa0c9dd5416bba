/** What the supervisor of `npm run demo` says of its storyline. */
export interface DemoProgress {
  readonly type: "demo-progress";
  readonly steps: readonly string[];
  readonly step: string;
  readonly sentence: string;
  /** What the users have got so far. An anomaly must stay at zero. */
  readonly figures: readonly { title: string; count: number; isAnomaly?: boolean }[];
  /** The ids of the problems that this step causes, and what to say in place of their remedies. */
  readonly planned?: { readonly problems: readonly string[]; readonly remark: string };
  readonly end?: {
    readonly verdicts: readonly { promise: string; isKept: boolean; counted: string }[];
    /** Whether the servers keep running, as with `--keep`. */
    readonly staysUp: boolean;
  };
}
