/** What one step of the lesson shows. */
import type { Copy, Entry } from "./copy.js";

export interface Slide {
  /** At most two sentences. Terms stand between asterisks. */
  readonly says: string;
  readonly figure: Exchange | Merge | Orders | Exercise | Summary;
  readonly links?: readonly Link[];
}

export interface Link {
  readonly text: string;
  readonly page: "tomcat-application" | "promises" | "convergence";
  readonly anchor?: string;
}

/** A message in a sequence diagram. */
export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly text: string;
  readonly entries?: readonly Entry[];
  readonly isLost?: boolean;
}

/** What nodes conclude at one moment, by node. */
export interface Notes {
  readonly notes: Readonly<Record<string, string>>;
}

export type Row = Arrow | Notes;

/** Messages from top to bottom, and the copies after them. */
export interface Exchange {
  readonly kind: "exchange";
  readonly rows: readonly Row[];
  readonly copies: readonly Copy[];
  readonly isCut?: boolean;
  /** An entry whose parts are named. */
  readonly explained?: Entry;
  /** What the lesson is going to answer. */
  readonly questions?: readonly string[];
  /** How to read the picture. */
  readonly key?: string;
}

/** What one side did during a partition. */
export interface Side {
  readonly did: string;
  /** Undefined for a logout or a deletion, which leave no visible entry. */
  readonly entry?: Entry;
  /** What stands in place of the entry. */
  readonly left?: string;
  /** The merged copies do not show it. */
  readonly hasLost: boolean;
}

/** Two concurrent changes, the rule that merges them, and the copies afterwards. */
export interface Merge {
  readonly kind: "merge";
  readonly sides: readonly Side[];
  /** The parts of the entries that the rule looks at. */
  readonly decidedBy: readonly ("field" | "value" | "writer" | "clock" | "position" | "id")[];
  readonly rule: string;
  /** The rule, applied to these values. */
  readonly working: string;
  readonly copies: readonly Copy[];
  /** The two writers' clocks, at the moment of each side's write. */
  readonly clocks?: readonly Readings[];
  /** A remark below the picture. */
  readonly key?: string;
}

/** What the clocks show when one node writes. */
export interface Readings {
  readonly when: string;
  readonly entry: Entry;
  readonly times: readonly { readonly node: string; readonly timeMs: number }[];
}

/** The same entries, arriving in each possible order. */
export interface Orders {
  readonly kind: "orders";
  readonly orders: readonly {
    readonly node: string;
    readonly arrivals: readonly { readonly entry: Entry; readonly isTaken: boolean }[];
    readonly result: Entry;
  }[];
}

/** A message of the exercise. */
export interface Letter {
  readonly from: string;
  readonly to: string;
  readonly entries: readonly Entry[];
  readonly state: "waiting" | "delivered" | "repeated" | "dropped";
}

/** Messages that the visitor delivers, repeats or drops. */
export interface Exercise {
  readonly kind: "exercise";
  /** The valid moves so far, as in the address. */
  readonly moves: readonly string[];
  readonly letters: readonly Letter[];
  /** No message waits, and the copies differ. */
  readonly needsRepair: boolean;
  /** The messages of the repair, once it has run. */
  readonly repair: readonly Row[] | undefined;
  readonly copies: readonly Copy[];
  /** What each kind of attempt has shown. The result is undefined until it was tried. */
  readonly findings: readonly { readonly attempt: string; readonly result: string | undefined }[];
}

export interface Summary {
  readonly kind: "summary";
  readonly answers: readonly {
    readonly question: string;
    readonly answer: string;
    /** The step that shows it. */
    readonly step: string;
  }[];
}
