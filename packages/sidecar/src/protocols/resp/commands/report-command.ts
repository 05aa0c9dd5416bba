/**
 * An application tells its sidecar how it is, for `status`, the metrics and the live page.
 *
 *   MESH.REPORT instance name state forMs release jar [LOCAL|UNREADABLE attribute count]...
 *   MESH.FACTS instance [name value]...
 *   MESH.HASKEY name digests
 *   MESH.NAMESAKE keyPrefix catalinaBase displayName [file]...
 */
import {
  applicationRows,
  type AttributeCount,
  CHECKERS,
  incompatibleWith,
  placesOf,
} from "session-mesh/internal";
import {
  BALANCER_VERDICTS,
  readAnswers,
  readTraffic,
  type TomcatFacts,
} from "../../../tomcat/tomcat-facts.js";
import { APPLICATION_STATES } from "../../../tomcat/applications.js";
import {
  array,
  bulk,
  error,
  NULL,
  OK,
  ONE,
  type Reply,
  simple,
  SYNTAX_ERROR,
  ZERO,
} from "../../reply.js";
import { namesakesIn, namesakesOfPeers } from "../../../tomcat/namesakes.js";
import { type Command, command, type CommandContext } from "../command.js";
import { FINGERPRINT, fingerprintOf, isUncertain, scopeOf, strangerTo } from "./fingerprint.js";
import { parseNatural } from "./numbers.js";

const FIXED_ARGUMENTS = 7;
const COUNTS_MAX = 256;
const TEXT_BYTES_MAX = 400;
const FACTS_MAX = 64;
const PATH_BYTES_MAX = 4_096;

/** Other clients wait while the names are hashed. With more, only the display name counts. */
const FILES_MAX = 20_000;

/** A key change needs two keys. A Tomcat with more than 16 counts as not compared. */
const KEY_DIGESTS = /^([\da-f]{8}(,|$)){0,16}$/;

function report(args: readonly Buffer[], { keyspace }: CommandContext): Reply {
  const text = (at: number): string => args[at]?.toString("utf8", 0, TEXT_BYTES_MAX) ?? "";
  const isRemoved = text(3) === "removed";
  const state = isRemoved ? "gone" : APPLICATION_STATES.find((each) => each === text(3));
  const forMs = parseNatural(args[4]);
  const isTooLong = args.length > FIXED_ARGUMENTS + 3 * COUNTS_MAX;
  if (!state || forMs === undefined || isTooLong) return SYNTAX_ERROR;
  const localAttributes: AttributeCount[] = [];
  const unreadableAttributes: AttributeCount[] = [];
  for (let at = FIXED_ARGUMENTS; at < args.length; at += 3) {
    const kind = text(at).toUpperCase();
    const count = parseNatural(args[at + 2]);
    if (count === undefined || (kind !== "LOCAL" && kind !== "UNREADABLE")) return SYNTAX_ERROR;
    (kind === "LOCAL" ? localAttributes : unreadableAttributes).push({ name: text(at + 1), count });
  }
  const isHeard = keyspace.applications.hear(text(1), {
    name: text(2),
    state,
    ...(isRemoved && { isRemoved }),
    sinceMs: Math.max(0, Date.now() - forMs),
    release: text(5),
    jar: text(6),
    localAttributes,
    unreadableAttributes,
  });
  return isHeard ? OK : error("ERR too many applications; status shows this one as unknown");
}

/** It ignores unknown names, so that a later jar can add some. */
function facts(args: readonly Buffer[], { keyspace }: CommandContext): Reply {
  if (args.length % 2 !== 0 || args.length > 2 + 2 * FACTS_MAX) return SYNTAX_ERROR;
  const words = args.map((each) => each.toString("utf8", 0, PATH_BYTES_MAX));
  const all = (name: string): string[] =>
    words.filter((_, at) => at > 2 && at % 2 === 1 && words[at - 1] === name);
  const text = (name: string): string => all(name)[0] ?? "";
  const number = (name: string): number | undefined => parseNatural(Buffer.from(text(name)));
  const [digests] = all("keyDigests").filter((each) => KEY_DIGESTS.test(each));
  const told: TomcatFacts = {
    catalinaBase: text("catalinaBase"),
    host: text("host"),
    prefix: text("prefix"),
    instance: text("instance") || undefined,
    keyPrefix: text("keyPrefix") || undefined,
    route: text("route") || undefined,
    appBase: text("appBase"),
    xmlBase: text("xmlBase"),
    autoDeploy: text("autoDeploy") === "true",
    fileName: text("fileName"),
    connectors: all("connector").filter((url) => /^https?:/.test(url) && URL.canParse(url)),
    base: all("base")[0],
    war: all("war")[0],
    compiledPages: all("compiledPages")[0],
    compiledTags: all("compiledTags")[0],
    startMs: number("startMs"),
    noticeMs: number("noticeMs"),
    holdMs: number("holdMs"),
    checkedAgoMs: number("checkedAgoMs"),
    ...readTraffic(text),
    isUnvisited: text("users") === "none" || undefined,
    fastestCheckMs: number("fastestCheckMs"),
    uncheckedMs: number("uncheckedMs"),
    balancer: BALANCER_VERDICTS.find((each) => each === text("balancer")),
    checker: CHECKERS.find((each) => each === text("checker")),
    checksum: /^[\da-f]{1,8}$/.exec(text("checksum"))?.[0],
    answers: readAnswers(text("answers")),
    overlaps: number("overlaps"),
    overlapped: all("overlapped").flatMap((each) => {
      const [, agoMs, name] = /^(\d{1,15}) (.*)/s.exec(each) ?? [];
      return name === undefined ? [] : { name, agoMs: Number(agoMs) };
    }),
    sharedObjects: [...text("sharedObjects").matchAll(/^(.*)\t(.*)$/gm)].map(
      ([, name = "", holder = ""]) => ({ name, holder }),
    ),
    handOverWaits: number("handOverWaits"),
    handOverTimeouts: number("handOverTimeouts"),
    logins: (["known", "unknown", "unseen"] as const).find((each) => each === text("logins")),
    fingerprint: all("fingerprint").find((each) => FINGERPRINT.test(each)),
    failedServlets: all("failedServlet"),
    isDeploying: text("deploying") === "" ? undefined : text("deploying") === "true",
    keys:
      digests === undefined
        ? undefined
        : { digests: digests.match(/\w+/g) ?? [], isRequired: text("keyRequired") === "true" },
  };
  const [, instance = ""] = words;
  const { applications } = keyspace;
  if (!applications.hearFacts(instance, told))
    return error("ERR no such instance; send MESH.REPORT first");
  // A Tomcat that restarts forgets that its health checks have stopped, and a roll asks only Tomcat.
  return applications.isUnchecked(instance) ? simple("UNCHECKED") : OK;
}

/** Whether no Tomcat runs this application with other keys, or none. Nil while a node is silent. */
async function hasKey(args: readonly Buffer[], { keyspace }: CommandContext): Promise<Reply> {
  const [, name, digests = ""] = args.map((each) => each.toString("utf8", 0, TEXT_BYTES_MAX));
  const keys = { digests: digests.match(/\w+/g) ?? [], isRequired: true };
  const cluster = await keyspace.mesh.inspector.cluster();
  const others = incompatibleWith(keys, applicationRows(cluster));
  if (others.some((row) => row.name === name)) return ZERO;
  return cluster.members.every(({ report }) => report) ? ONE : NULL;
}

/**
 * Replies with the application's fingerprint, this node, where a different one has its keys, and
 * whether that difference is uncertain.
 */
async function namesake(args: readonly Buffer[], { keyspace }: CommandContext): Promise<Reply> {
  const text = (at: number, max: number): string => args[at]?.toString("utf8", 0, max) ?? "";
  const [keyPrefix, base] = [text(1, PATH_BYTES_MAX), text(2, PATH_BYTES_MAX)];
  const listed = args.length > 4 + FILES_MAX ? [] : args.slice(4);
  const files = listed.map((each) => each.toString("utf8", 0, TEXT_BYTES_MAX));
  const fingerprint = fingerprintOf(keyPrefix, text(3, TEXT_BYTES_MAX), files);
  const { mesh, applications } = keyspace;
  const scope = scopeOf(keyPrefix);
  const ofPeers = await namesakesOfPeers(mesh, scope);
  // What runs in the asking Tomcat is a parallel version, or is being replaced.
  const beside = applications.facts().filter(({ catalinaBase }) => catalinaBase !== base);
  const running = [...namesakesIn(beside, mesh.node, scope), ...ofPeers];
  const stranger = strangerTo(fingerprint, running);
  return array([
    bulk(fingerprint),
    bulk(mesh.node),
    stranger ? bulk(placesOf([stranger])) : NULL,
    stranger && isUncertain(fingerprint, stranger.fingerprint) ? ONE : ZERO,
  ]);
}

export const reportCommands: readonly Command[] = [
  command("mesh.report", -FIXED_ARGUMENTS, { flags: ["fast"], run: report }),
  command("mesh.facts", -2, { flags: ["fast"], run: facts }),
  command("mesh.haskey", 3, { flags: ["noscript"], run: hasKey }),
  command("mesh.namesake", -4, { flags: ["noscript"], run: namesake }),
];
