/** Defects between nodes: in auditing, pushing, acknowledging, draining, asking and suspecting. */
import type { Canary } from "./patch.js";

const CORE = "packages/core/src";

export const PROTOCOL_CANARIES: readonly Canary[] = [
  {
    name: "no-audit",
    says: "differences are never looked for",
    checkers: ["P8"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/replication/anti-entropy/round.ts`,
        find: "return this.#requestComparison(INITIAL_CELL_COUNT);",
        replace: "return;",
      },
    ],
  },
  {
    name: "hasty-scrubber",
    says: "copies are compared although their digests differ",
    checkers: ["copies differ"],
    seedsMax: 40,
    edits: [
      {
        file: `${CORE}/replication/anti-entropy/scrubber.ts`,
        find: " || !isSameDigest(own.digest, entry)",
        replace: "",
      },
    ],
  },
  {
    name: "early-ack",
    says: "a change is confirmed though it could not be applied",
    checkers: ["P1", "M8", "P8"],
    seedsMax: 80,
    edits: [
      {
        file: `${CORE}/replication/push-receiver.ts`,
        find: "    const seq = mergedSeqOf(stream);\n",
        replace: "    const seq = stream.receivedSeq;\n",
      },
    ],
  },
  {
    name: "unstored-ack",
    says: "a change is confirmed before it is on the disk",
    checkers: ["P1", "P3", "P10", "M8"],
    seedsMax: 120,
    override: {
      disks: { durability: "disk", latencyMs: 10, jitterMs: 50, failureRate: 0 },
      nodes: 2,
      nemesis: {
        weights: { "slow-disk": 4, "power-loss": 4, "power-cut": 2, "empty-disk": 4 },
        pauseMs: 200,
        durationMsMax: 500,
      },
      workload: { pauseMs: 100, acks: 1 },
    },
    edits: [
      {
        file: `${CORE}/replication/push-receiver.ts`,
        find: " && this.#diskQueue.isDurable(unacked[0].point)",
        replace: "",
      },
    ],
  },
  {
    name: "journal-gap",
    says: "a change goes to the journal without the whole record that it builds on",
    checkers: ["P10 disks", "P1", "P10"],
    seedsMax: 60,
    override: { disks: { durability: "disk", latencyMs: 10, jitterMs: 50, failureRate: 0.05 } },
    edits: [
      {
        file: `${CORE}/disk/disk-queue.ts`,
        find: "else if (this.has(name)) return;",
        replace: "",
      },
    ],
  },
  {
    name: "forgotten-members",
    says: "a node that restarts from its disk expects none of its former members",
    checkers: ["P9"],
    seedsMax: 120,
    override: {
      disks: { durability: "disk", latencyMs: 2, jitterMs: 0, failureRate: 0 },
      nodes: 4,
      seedsMax: 1,
      seeding: "first",
      isReadinessIgnored: true,
      limits: { goneAfterMs: 600_000 },
      faultsMs: 9_000,
      nemesis: {
        sequence: ["isolation", "power-cut"],
        pauseMs: 1_000,
        durationMsMax: 6_000,
      },
      workload: { pauseMs: 100, logoutRate: 0.1, datedIdRate: 0, idleMs: 86_400_000 },
    },
    edits: [
      {
        file: `${CORE}/disk/persister.ts`,
        find: "this.#membership.roster.remember(this.#restoredMembers);",
        replace: "",
      },
    ],
  },
  {
    name: "late-apply",
    says: "every tenth push is confirmed, and what it says is dropped",
    checkers: ["P1", "P4", "M8", "P8"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/replica.ts`,
        find: "of push.items)",
        replace: "of push.toSeqInclusive % 10 === 0 ? [] : push.items)",
      },
    ],
  },
  {
    name: "impatient-drain",
    says: "a drain says that everything is confirmed without having waited",
    checkers: ["P1", "P3", "P7", "P8", "M8"],
    seedsMax: 120,
    edits: [
      {
        file: `${CORE}/replication/drain.ts`,
        find: "if (!staying.every((member) => this.#hasEverything(member))) return;",
        replace: "if (staying.length === 0) return;",
      },
      {
        file: `${CORE}/replication/drain.ts`,
        find: "peers > 0 && complete === peers",
        replace: "peers > 0",
      },
    ],
  },
  {
    name: "forgotten-overflow",
    says: "changes that fell out of the log are neither audited nor told from confirmed ones",
    checkers: ["P1", "P3", "P4", "M8", "P8"],
    seedsMax: 80,
    override: {
      workload: { burstRate: 0.2, burstCommits: 20, pauseMs: 150 },
      limits: { changeLogEntriesMax: 4, pushWindowBytesMax: 200, auditIntervalMs: 20_000 },
    },
    edits: [
      {
        file: `${CORE}/replication/pusher.ts`,
        find: "this.#leaveToAntiEntropy(peer, sentSeq, floorSeq);",
        replace: "",
      },
    ],
  },
  {
    name: "no-pull",
    says: "a missing session is called absent without asking the peers",
    checkers: ["P9", "P5"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/reads/pulls.ts`,
        find: "const running = ",
        replace:
          'if (!options.thorough) {\nthis.#context.emit({ type: "pull-finished", session, outcome: "absent", asked: 0, tookMs: 0 });\nreturn this.#context.settle(ticket, { kind: "pull", status: "absent", isCertain: true });\n}\nconst running = ',
      },
    ],
  },
  {
    name: "no-refutation",
    says: "a suspected node is never trusted again",
    checkers: ["P8"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/members/failure-detector.ts`,
        find: 'if (isRevived) this.#roster.setState(member, "alive", "heard again");',
        replace: "",
      },
      {
        file: `${CORE}/members/roster.ts`,
        find: "info.incarnation < this.self.incarnation ||",
        replace: "accuser ||",
      },
      {
        file: `${CORE}/members/connector.ts`,
        find: 'roster.setState(member, "alive", "said hello");',
        replace: "",
      },
    ],
  },
  {
    name: "hearsay-gap",
    says: "a change is shown although what its author saw is missing",
    checkers: ["M4", "M5", "M7", "M8", "P1", "P2", "P5", "P8"],
    seedsMax: 120,
    override: {
      nodes: 4,
      nemesis: { weights: { hole: 4, "one-way": 3, stall: 3 }, pauseMs: 300, durationMsMax: 3_000 },
      workload: { users: 2, tabs: 3, pauseMs: 150, roamRate: 1, modelRate: 1 },
    },
    edits: [
      {
        file: `${CORE}/session/table/held-session.ts`,
        find: "const isGap = !isNext || !dominates(revisions, commit.seen);",
        replace: "const isGap = !isNext && !dominates(revisions, commit.seen);",
      },
    ],
  },
  {
    name: "draining-acks",
    says: "what a node that leaves has confirmed counts as kept",
    checkers: ["P1", "P3", "P7", "M8"],
    seedsMax: 200,
    edits: [
      {
        file: `${CORE}/replication/pusher.ts`,
        find: "member !== undefined && this.#membership.links.isLeaving(member)",
        replace: "false",
      },
    ],
  },
  {
    name: "sibling-acks",
    says: "a worker of the same machine counts although another machine is there",
    checkers: ["P1 acks"],
    seedsMax: 20,
    override: { nodes: 4, workers: 2, workload: { acks: 1 } },
    edits: [
      {
        file: `${CORE}/replication/pusher.ts`,
        find: "isInOtherZone: this.#membership.links.isInOtherZone(stream.peer)",
        replace: "isInOtherZone: true",
      },
    ],
  },
  {
    name: "short-batch",
    says: "the last session of a full batch is left out, and confirmed",
    checkers: ["P1", "M8", "P8"],
    seedsMax: 150,
    override: {
      limits: { changeLogBytesMax: 500, syncChunkBytesMax: 300, auditIntervalMs: 20_000 },
      nemesis: { weights: { halves: 4, reset: 3 }, pauseMs: 400, durationMsMax: 1_500 },
      workload: { users: 6, companionRate: 0, pauseMs: 200 },
    },
    edits: [
      {
        file: `${CORE}/replication/pusher.ts`,
        find: "      sentCopies.set(session, this.log.headSeq);\n",
        replace: `      sentCopies.set(session, this.log.headSeq);
      if (bytes + itemBytes(item) >= this.#context.limits.syncChunkBytesMax) continue;
`,
      },
    ],
  },
  {
    name: "forgotten-readers",
    says: "what others wrote goes into no version cookie",
    checkers: ["P5 monotonic reads", "P5 read your writes"],
    seedsMax: 60,
    override: {
      nodes: 4,
      nemesis: {
        weights: { hole: 4, "one-way": 3, stall: 3, bridge: 2 },
        pauseMs: 300,
        durationMsMax: 3_000,
      },
      workload: {
        users: 4,
        tabs: 1,
        companionRate: 1,
        pauseMs: 150,
        roamRate: 1,
        viewRate: 0.5,
        logoutRate: 0,
        accounts: 0,
        idleMs: 86_400_000,
        absoluteMs: 2_592_000_000,
      },
    },
    edits: [
      {
        file: `${CORE}/reads/unshared-revisions.ts`,
        find: "if (lacking?.length === 0) continue;",
        replace: "if (lacking?.length === 0 || author !== own) continue;",
      },
    ],
  },
  {
    name: "restless-repair",
    says: "each periodic audit sends a session that the peer has",
    checkers: ["quiet"],
    seedsMax: 20,
    edits: [
      {
        file: `${CORE}/replication/anti-entropy/anti-entropy.ts`,
        find: "const peer = this.#cycle.shift();",
        replace: `const peer = this.#cycle.shift();
    if (peer) this.#parts.outboxes.offer(peer, [...this.#parts.sessions.table.ids()].slice(0, 1));`,
      },
    ],
  },
  {
    name: "wasted-repair",
    says: "an audit also sends sessions that both nodes have",
    checkers: ["repair in proportion"],
    seedsMax: 60,
    edits: [
      {
        file: `${CORE}/replication/anti-entropy/responder.ts`,
        find: "entry && entry.a === digest.a && entry.b === digest.b",
        replace: "entry && entry.a === digest.a && entry.b === digest.b && !isThorough",
      },
    ],
  },
  {
    name: "long-wait",
    says: "a request waits four times as long as it may for what its user has seen",
    checkers: ["waits end"],
    seedsMax: 60,
    override: {
      areDeadlinesFixed: true,
      nodes: 3,
      nemesis: { only: ["isolation"], pauseMs: 1_000, durationMsMax: 2_000 },
      workload: { pauseMs: 200, roamRate: 1, acks: 0, versionCookiesMax: 8 },
    },
    edits: [
      {
        file: `${CORE}/reads/freshness.ts`,
        find: "ticket }, delayMs)",
        replace: "ticket }, delayMs * 4)",
      },
    ],
  },
  {
    name: "grown-wait",
    says: "a deadline that is not set grows beyond its bound",
    checkers: ["waits end"],
    seedsMax: 60,
    override: {
      areDeadlinesFixed: false,
      nodes: 3,
      nemesis: { only: ["one-way"], pauseMs: 1_000, durationMsMax: 8_000 },
      limits: { suspectFloorMs: 5_000 },
      workload: { pauseMs: 200, roamRate: 1, acks: 0, versionCookiesMax: 8 },
    },
    edits: [
      {
        file: `${CORE}/members/deadlines.ts`,
        find: "Math.min(neededMs, ADAPTIVE_DEADLINE_MS_MAX)",
        replace: "neededMs + ADAPTIVE_DEADLINE_MS_MAX + 100",
      },
    ],
  },
  {
    name: "endless-pull",
    says: "a pull waits for a slow peer as long as its link is open",
    checkers: ["waits end"],
    seedsMax: 60,
    override: {
      areDeadlinesFixed: false,
      nodes: 3,
      faultsMs: 12_000,
      nemesis: { only: ["pause"], pauseMs: 2_000, pauseMsMax: 20_000 },
      limits: { suspectFloorMs: 5_000 },
      workload: { pauseMs: 200, logoutRate: 0.3, oldCookieRate: 0.5 },
    },
    edits: [
      {
        file: `${CORE}/reads/pulls.ts`,
        find: "if (leftMs >= 1 && this.#isWorthWaiting(pull, peersAhead)) {",
        replace:
          'if (!isSetByUser(this.#context, "pullDeadlineMs") && !pull.isSearch) {\n' +
          '      this.#context.schedule({ kind: "pull-deadline", request }, 100);\n' +
          "      return undefined;\n" +
          "    } else if (false) {",
      },
    ],
  },
  {
    name: "open-window",
    says: "changes are pushed however many bytes are unconfirmed",
    checkers: ["bounds"],
    seedsMax: 100,
    edits: [
      {
        file: `${CORE}/replication/pusher.ts`,
        find: "stream.inFlightBytes < pushWindowBytesMax",
        replace: "pushWindowBytesMax > 0",
      },
    ],
  },
];
