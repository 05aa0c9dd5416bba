/** Defects in one session: its lifetimes, clocks, fingerprint and merges. */
import type { Canary } from "./patch.js";

const CORE = "packages/core/src";

const FULL_WITH_CUTOFFS = {
  limits: { sessionsMax: 2 },
  workload: { users: 6, revokeRate: 0.05 },
};

export const SESSION_CANARIES: readonly Canary[] = [
  {
    name: "early-oblivion",
    says: "a logout is forgotten three seconds after its session began",
    checkers: ["P3", "P8"],
    seedsMax: 120,
    edits: [
      {
        file: `${CORE}/session/life/expiry.ts`,
        find: "return absoluteExpiresAtMs + 2 * clockMarginMs;",
        replace: "return absoluteExpiresAtMs - 30 * 86_400_000 + 3_000 + 0 * clockMarginMs;",
      },
    ],
  },
  {
    name: "generous-touch",
    says: "a touch is rounded up one step too far",
    checkers: ["P4 late"],
    seedsMax: 10,
    edits: [
      {
        file: `${CORE}/session/life/expiry.ts`,
        find: "return Math.ceil(nowMs / stepMs) * stepMs;",
        replace: "return Math.ceil(nowMs / stepMs + 1) * stepMs;",
      },
    ],
  },
  {
    name: "room-from-live",
    says: "a full node drops live sessions to make room",
    checkers: ["P4 early"],
    seedsMax: 60,
    override: { limits: { sessionsMax: 2 }, workload: { users: 4 } },
    edits: [
      {
        file: `${CORE}/budgets/capacity.ts`,
        find: "table.expiredIn(partition, nowMs)",
        replace: "table.expiredIn(partition, Infinity)",
      },
    ],
  },
  {
    name: "false-cutoffs",
    says: "sessions with a login pass for cutoffs, and escape the limit",
    checkers: ["P14"],
    seedsMax: 60,
    override: FULL_WITH_CUTOFFS,
    edits: [
      {
        file: `${CORE}/session/table/held-session.ts`,
        find: 'fields.has(CUTOFF) ? "cutoffs"',
        replace: 'fields.size > 0 ? "cutoffs"',
      },
    ],
  },
  {
    name: "counted-cutoffs",
    says: "cutoffs take the room of sessions",
    checkers: ["P14"],
    seedsMax: 60,
    override: FULL_WITH_CUTOFFS,
    edits: [{ file: `${CORE}/budgets/capacity.ts`, find: " - cutoffs.count", replace: "" }],
  },
  {
    name: "untold-logout",
    says: "a logout is confirmed and not told",
    checkers: ["P1", "P3", "P8"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/local/local-sessions.ts`,
        find: 'const seq = this.#push({ kind: "tombstone", session, ...tombstone });',
        replace:
          'const seq = this.#push({ kind: "delta", session, fields: {}, commit: undefined });',
      },
    ],
  },
  {
    name: "last-touch",
    says: "of two touches the one that arrives last counts, not the later one",
    checkers: ["P4", "P8", "M10"],
    seedsMax: 80,
    edits: [
      {
        file: `${CORE}/session/life/envelope.ts`,
        find: "touchedAtMs: Math.max(a.touchedAtMs, b.touchedAtMs),",
        replace: "touchedAtMs: b.touchedAtMs,",
      },
    ],
  },
  {
    name: "reused-writer",
    says: "a node that comes back writes under the same writer as before",
    checkers: ["P1", "P8", "M8", "M11", "no exception escapes", "clocks are monotone"],
    seedsMax: 100,
    edits: [
      {
        file: `${CORE}/replica.ts`,
        find: "    const context = createContext(config, runtime);\n",
        replace: `    config = {
      ...config,
      writer: [...config.node].reduce((sum, letter) => sum * 31 + letter.charCodeAt(0), 7) as never,
    };
    const context = createContext(config, runtime);
`,
      },
    ],
  },
  {
    name: "bare-fingerprint",
    says: "the fingerprint leaves out what surrounds the document",
    checkers: ["P4", "P5", "P7", "P8", "M10", "equal digests"],
    seedsMax: 200,
    override: {
      // A touch reaches one peer before its node crashes, so only an audit brings it to the other.
      nodes: 3,
      faultsMs: 7_000,
      disks: null,
      nemesis: { only: ["hole", "crash"], durationMsMax: 8_000, pauseMs: 1_500 },
      workload: {
        users: 8,
        pauseMs: 500,
        logoutRate: 0,
        regenerateRate: 0,
        touchRate: 1,
        idleMs: 100_000,
        absoluteMs: 86_400_000,
      },
    },
    edits: [
      {
        file: `${CORE}/session/table/digests.ts`,
        find: `    mixer.word(2).number(envelope.createdAtMs).number(envelope.absoluteExpiresAtMs);
    mixer.number(envelope.idleMs).number(envelope.idleStamp.hlc).number(envelope.idleStamp.writer);
    mixer.number(envelope.touchedAtMs);
    for (const value of envelope.revisions) mixer.number(value);
`,
        replace: "",
      },
    ],
  },
  {
    name: "low-clock",
    says: "a commit's clock is above the node's own, and not above the document's",
    checkers: ["M1-M12", "M2", "P5", "clocks are monotone"],
    seedsMax: 100,
    override: {
      nemesis: {
        weights: { "clock-ahead": 4, "clock-leap": 4 },
        areClocksFarOff: true,
        pauseMs: 500,
      },
      workload: { pauseMs: 150, roamRate: 1, idleMs: 86_400_000 },
    },
    edits: [
      {
        file: `${CORE}/local/id-reuse.ts`,
        find: "nextHlc(seen, isNewLife);",
        replace: "nextHlc();",
      },
      {
        file: `${CORE}/session/document/document.ts`,
        find: `    assert(hlc > this.documentHlcMax, "a commit is not above the clocks that it saw", hlc);\n`,
        replace: "",
      },
    ],
  },
  {
    name: "no-clock",
    says: "of two writes the higher writer's counts, not the later one",
    checkers: ["M1-M12", "M2", "P5"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/session/document/view.ts`,
        find: "return a.hlc - b.hlc || a.writer - b.writer || a.index - b.index;",
        replace: "return a.writer - b.writer || a.index - b.index;",
      },
    ],
  },
  {
    name: "double-count",
    says: "an increment that arrives again counts again",
    checkers: ["M8", "M11", "M1-M12", "P5", "P8"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/session/document/document.ts`,
        find: "        if (entry.index < known) continue;\n",
        replace:
          '        if (entry.index < known && !String((entry.raw as unknown[])[0]).includes("+")) continue;\n',
      },
      {
        file: `${CORE}/session/document/entries.ts`,
        find: "      const cells = (counter.cells ??= new Map<WriterId, Entry>());\n",
        replace: `        const cells = (counter.cells ??= new Map<WriterId, Entry>());
        const again = cells.get(step.writer);
        if (again?.index === entry.index) {
          const leaf = { ...entry.leaf, plus: (again.leaf as never)["plus"] + (entry.leaf as never)["plus"] };
          cells.set(step.writer, { ...entry, raw: entry.raw, leaf: leaf as never });
          return true;
        }
`,
      },
    ],
  },
  {
    name: "hasty-collection",
    says: "what has expired here is dropped without asking whether someone touched it elsewhere",
    checkers: ["P4", "P1", "P8"],
    seedsMax: 250,
    // A session has users on both sides of a cut. One side is idle, and alone holds its writes.
    override: {
      nodes: 4,
      faultsMs: 14_000,
      clockErrorMsMax: 0,
      driftMax: 0,
      limits: { clockMarginMs: 200, collectIntervalMs: 200, goneAfterMs: 60_000 },
      nemesis: {
        weights: { halves: 4, isolation: 4 },
        pauseMs: 600,
        durationMsMax: 8_000,
        jumpMsMax: 0,
        areClocksFarOff: false,
      },
      workload: {
        idleMs: 2_500,
        absoluteMs: 86_400_000,
        boundaryRate: 0,
        idleChangeRate: 0,
        absenceRate: 0.3,
        users: 4,
        tabs: 1,
        companionRate: 1,
        accounts: 0,
        revokeRate: 0,
        roamRate: 0.1,
        ...{
          pauseMs: 1_000,
          viewRate: 0.1,
          logoutRate: 0,
          regenerateRate: 0,
          burstRate: 0,
          acks: 1,
        },
      },
    },
    edits: [
      {
        file: `${CORE}/replication/anti-entropy/retention.ts`,
        find: "members?.every((member) => ",
        replace: "members?.every((member) => true || ",
      },
    ],
  },
  {
    name: "wrong-join",
    says: "a field that is a minimum is joined as a maximum",
    checkers: ["fields join", "P13", "P11", "P8"],
    seedsMax: 60,
    override: {
      nemesis: { weights: { halves: 3, hole: 3 }, pauseMs: 400 },
      workload: { fieldsRate: 0.5, draftsRate: 0.3, pauseMs: 200, companionRate: 0.7 },
    },
    edits: [
      {
        file: `${CORE}/session/life/named-fields.ts`,
        find: 'compareValues(a.value, b.value) * (a.join === "min" ? -1 : 1);',
        replace: "compareValues(a.value, b.value);",
      },
    ],
  },
  {
    name: "undone-removal",
    says: "a list element that was removed comes back when it is moved later",
    checkers: ["M1-M12", "M7", "P8", "P5"],
    seedsMax: 600,
    override: {
      nodes: 3,
      nemesis: { weights: { halves: 4, isolation: 4 }, pauseMs: 300, durationMsMax: 2_000 },
      workload: {
        users: 3,
        tabs: 2,
        companionRate: 1,
        draftsRate: 0.3,
        pauseMs: 200,
        roamRate: 1,
        accounts: 0,
        logoutRate: 0,
        viewRate: 0.1,
        idleMs: 86_400_000,
        modelRate: 1,
        activities: { mark: 0, thing: 4, push: 0, increment: 0, scratch: 0, visit: 0, shape: 0 },
      },
    },
    edits: [
      {
        file: `${CORE}/session/document/entries.ts`,
        find: "element.isRemoved === isRemoval ? isLater : isRemoval",
        replace: "element.isRemoved === isRemoval ? isLater : isRemoval || isLater",
      },
    ],
  },
  {
    name: "orphaned-parts",
    says: "the fields of an assigned object outlive its marker",
    checkers: ["M1-M12"],
    seedsMax: 60,
    override: { nodes: 3, workload: { modelRate: 1, activities: { scratch: 8, whole: 8 } } },
    edits: [
      {
        file: `${CORE}/session/document/assignments.ts`,
        find: "role === PART && ",
        replace: "false && ",
      },
    ],
  },
  {
    name: "revived-field",
    says: "a change to a field of a deleted object brings that field back",
    checkers: ["M1-M12"],
    seedsMax: 60,
    override: { nodes: 3, workload: { modelRate: 1, activities: { scratch: 8, tree: 8 } } },
    edits: [
      {
        file: `${CORE}/session/document/entries.ts`,
        find: "if (!note) return fields;",
        replace: "return fields;",
      },
    ],
  },
  {
    name: "lost-new-field",
    says: "a deletion also hides the fields that it never saw",
    checkers: ["M1-M12"],
    seedsMax: 60,
    override: { nodes: 3, workload: { modelRate: 1, activities: { scratch: 8, tree: 8 } } },
    edits: [
      {
        file: `${CORE}/session/document/entries.ts`,
        find: " && seen.has(view.key.slice(key.length))",
        replace: "",
      },
    ],
  },
  {
    name: "restarted-list",
    says: "a commit adds the list that its node already shows",
    checkers: ["M1-M12"],
    seedsMax: 60,
    override: { nodes: 3, workload: { modelRate: 1, activities: { same: 30 } } },
    edits: [
      {
        file: `${CORE}/session/document/overlaps.ts`,
        find: "listAlreadyExists(operation, operations, entries, current)",
        replace: "false",
      },
    ],
  },
  {
    name: "doubled-list",
    says: "equal lists that two nodes begin both show",
    checkers: ["M1-M12"],
    seedsMax: 60,
    override: { nodes: 3, workload: { modelRate: 1, activities: { same: 30 } } },
    edits: [
      {
        file: `${CORE}/session/document/assignments.ts`,
        find: "isNote(element.role) && ",
        replace: "false && ",
      },
    ],
  },
  {
    name: "greedy-range",
    says: "a range of removals also covers the live elements between them",
    checkers: ["M1-M12", "M7", "P1", "P5"],
    seedsMax: 60,
    override: {
      nodes: 2,
      limits: { listRemovalsMax: 1 },
      workload: {
        users: 3,
        pauseMs: 100,
        accounts: 0,
        logoutRate: 0,
        idleMs: 86_400_000,
        modelRate: 1,
        activities: { mark: 0, thing: 4, push: 0, increment: 0, scratch: 0, visit: 0, shape: 0 },
      },
    },
    edits: [
      {
        file: `${CORE}/session/document/keys.ts`,
        find: "previous && !afterKept.has(i)",
        replace: "previous",
      },
    ],
  },
];
