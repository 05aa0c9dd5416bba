/** What the supervisor of `npm run demo` says of its storyline. */
export interface DemoProgress {
  readonly type: "demo-progress";
  readonly steps: readonly string[];
  readonly step: string;
  readonly sentence: string;
  /** What the users have got so far. A harm must stay at zero. */
  readonly figures: readonly { title: string; count: number; isHarm?: boolean }[];
  readonly end?: {
    readonly verdicts: readonly { promise: string; isKept: boolean; counted: string }[];
    /** Whether the servers keep running, as with `--keep`. */
    readonly staysUp: boolean;
  };
}
