/** The cases that a checker accepted as exceptions, in plain words. */
import { CIRCUMSTANCES, type Circumstance, type Excuse, type Subject } from "@session-mesh/sim";
import { numberText, paragraph } from "../words.js";
import { subjectOf, TITLES } from "./promises.js";

export interface AllowedCase {
  readonly subject: Subject;
  readonly text: string;
  readonly count: number;
}

const ONE_NAME = "because two processes had the same node name";

const EXCUSE_TEXTS: Readonly<Record<Excuse, readonly [Subject, string]>> = {
  "readiness: no ready peer could be reached": [
    "P9",
    "A starting node reported ready without its sessions being checked, because it reached no ready node in time",
  ],
  "readiness: the peer inherited the session after the start": [
    "P9",
    "A ready node lacked a session that its peer had received only after that node's start",
  ],
  "absent: the id is old enough to prove it, and a holder was given up": [
    "P9",
    "A node took a live session for ended by the age of its id, after a node that held it had been given up",
  ],
  "absent: no reachable peer had heard of the holder": [
    "P9",
    "A user got a new session, because no reachable node knew of the node that held the old one",
  ],
  "absent: the holder had left": [
    "P9",
    "A user got a new session, because the node that held the old one had left the cluster",
  ],
  "absent: the holder was silent for goneAfterMs": [
    "P9",
    "A user got a new session, because the node that held the old one had been out of reach for longer than `goneAfterMs`",
  ],
  "unknown: the holder had fallen silent, and was not waited for": [
    "P9",
    "A request did not wait for the silent node that held its session, and kept its id without the data",
  ],
  "dropped: a node that was given up holds the session": [
    "P4",
    "A node dropped a session as expired, while a node that it had given up still held it",
  ],
  "dropped: a full node could not reach a holder": [
    "P14",
    "A full node dropped a session as expired, while a node out of its reach still held it",
  ],
  "dropped: the write is on the disk of a node that left": [
    "P4",
    "A node dropped a session as expired, while a copy was on the disk of a node that had left",
  ],
  "full: only cutoffs take the node above sessionsMax": [
    "P14",
    'A node exceeded `sessionsMax`, but only by its records of "log out everywhere"',
  ],
  "full: an empty session was a day old, and nobody had come back for it": [
    "P14",
    "A full node ended an empty session that was a day old, and that nobody had come back for",
  ],
  "acknowledged: the session may have ended": [
    "P1",
    "A node confirmed a write without keeping it, because the session had expired",
  ],
  "older read: no member has the write": [
    "P5",
    "A user saw older data, because no remaining node had the newer write",
  ],
  "older read: a full jar, and a holder was given up": [
    "P5",
    "A user at the limit of version cookies saw older data, because a node with the newer write had been given up",
  ],
  "older read: two processes had one name": ["P5", `A user saw older data, ${ONE_NAME}`],
  "older read: the node was no member when the write was shared": [
    "P5",
    "A user saw older data on a node that had joined after all others had confirmed the write",
  ],
  "older read: a cookie has run out": [
    "P5",
    "A user saw older data, because the cookie that names the newer write had expired",
  ],
  "fingerprints: expired copies are kept for a missing member": [
    "P8",
    "Only live sessions were compared, because nodes keep expired ones while a member is missing",
  ],
  "fingerprints: expired copies are kept while a clock is unconfirmed": [
    "P8",
    "Only live sessions were compared, because nodes keep expired ones while a clock may be wrong",
  ],
  "write: the copy that it read has expired since": [
    "P5",
    "A request wrote without the data that it had read, because the session had expired meanwhile",
  ],
  "logout: a session is missing after its user tried to end it": [
    "P1",
    "A session was gone, as expected after its user had asked to log out or to change the id",
  ],
  "replaced id: it was used and ended again after its first end could be forgotten": [
    "P3",
    "An id ended a second time after its first end was old enough to forget, so the two ends were not compared",
  ],
  "collected: a node has dropped the session as expired": [
    "P4",
    "A session that was live by one node's clock was missing, because another node had dropped it as expired",
  ],
  "provisional: it shows an expired write, and a clock was beyond the margin": [
    "P4",
    "A provisional session showed expired data, after the clocks had differed by more than `clockMarginMs`",
  ],
  "one name: a drain is not checked": ["P7", `An orderly stop was not checked, ${ONE_NAME}`],
  "one name: readiness is not checked": ["P9", `A node's readiness was not checked, ${ONE_NAME}`],
  "one name: the other process may have answered for a holder": [
    "P9",
    `A search for a session was not checked, ${ONE_NAME}`,
  ],
  "one name: a member of the last run is not remembered": [
    "P9",
    `A restarted node had forgotten a member, ${ONE_NAME}`,
  ],
  "one name: a node of another zone has not confirmed": [
    "P1",
    `A write was confirmed on its own machine only, ${ONE_NAME}`,
  ],
  "one name: the process that lost it is missing, so no session is absent": [
    "P8",
    `A healed node's answer for an unknown id was not checked, ${ONE_NAME}`,
  ],
  "repair: a restarted node read its disk after the heal, or was sent what that had": [
    "health",
    "A repair sent more than the difference, because a restarted node was still reading its disk",
  ],
  "repair: an equal copy was requested while it differed": [
    "health",
    "A repair sent a copy that had become equal since it was requested",
  ],
  "quiet: sessions were still on their way when all nodes were equal": [
    "health",
    "Copies were still on their way when all nodes were already equal",
  ],
  "wait: a deadline that is not set grew with the round trip": [
    "health",
    "A request waited longer than the default deadline, which grows on a slow network",
  ],
  "wait: a pull went on for a slow peer": [
    "health",
    "A request waited longer than usual for a session from a slow node",
  ],
  "key: a DEL came less than the network's delay before a write": [
    "P1",
    "A DEL removed a write that came after it by less than the network's delay",
  ],
  "key: a DEL came less than the network's delay after a creation": [
    "P3",
    "A key survived a DEL that came after its creation by less than the network's delay",
  ],
};

/** The anomalies of the apps' checker that any circumstance allows. */
const ANOMALY_TEXTS: Readonly<Record<string, string>> = {
  "a write is lost": "A write was lost",
  "a session is read after its logout": "A session was read after its logout",
  "a session is read after its idle time": "A session outlived its idle time",
  "a live session gets a new id": "A live session was replaced by a new one",
  "an unmarked read is older than its cookies": "A user saw older data without a warning",
  "a healthy cluster marks a response as stale": "A healthy cluster marked a response as stale",
  "a late request overwrites the cookie of a new id":
    "A late request replaced the cookie of a new session id",
};

/** Picks the allowed cases out of the counts of runs, which also say how much was covered. */
export function allowedIn(counts: Readonly<Record<string, number>>): AllowedCase[] {
  return Object.entries(counts).flatMap(([name, count]) => {
    if (name.startsWith("excused ")) {
      const [subject, text] = EXCUSE_TEXTS[name.slice("excused ".length) as Excuse];
      return { subject, text, count };
    }
    const [anomaly = "", circumstance] = name.split(/: (.*)/);
    if (circumstance === undefined) return [];
    const text = `${ANOMALY_TEXTS[anomaly] ?? anomaly} ${CIRCUMSTANCES[circumstance as Circumstance]}`;
    return { subject: subjectOf(anomaly), text, count };
  });
}

/** The list of `--allowed`: by promise, and the most frequent case first. */
export function allowedText(cases: readonly AllowedCase[]): string {
  const groups = Object.entries(TITLES).flatMap(([subject, title]) => {
    const own = cases.filter((each) => each.subject === subject).sort((a, b) => b.count - a.count);
    const rows = own.map(({ text, count }) =>
      paragraph(`${text}.`, `${numberText(count).padStart(9)}  `),
    );
    const heading = subject === "health" ? title : `${subject} ${title}`;
    return rows.length === 0 ? [] : [[heading, ...rows].join("\n")];
  });
  if (groups.length === 0) return "No check accepted an exception.";
  const about =
    "Allowed cases. Each number says how often a check accepted that exception. Several checks can meet the same event.";
  return [paragraph(about), ...groups].join("\n\n");
}
