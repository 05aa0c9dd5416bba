/** What a survey has found, as data and in words. The jar's `SerializationProbe` has the reasons. */
import { size } from "session-mesh/internal";
import { amount, number } from "./adoption.js";
import { type ListedApplication, MESH_MANAGER } from "./keeper.js";

const PRINCIPAL = "(principal)";

const FAULTS = new Map([
  [
    "unserializable",
    "is not Serializable. Implement Serializable, or make the field that holds it transient",
  ],
  [
    "constructor",
    "cannot be read back. Give its first superclass that is not Serializable a constructor without arguments, or an Externalizable class a public one",
  ],
  ["throws", "throws an exception while it is written. Correct that method"],
  ["deep", "is nested too deeply. Store its parts in a list"],
  [
    "large",
    "makes the session larger than 8 MiB. Store less, or raise the sidecars' sessionBytesMax",
  ],
]);

const STORED_VIEW = "sessionmesh.collections.SessionAttributes$StoredView";
const STORED_VIEW_FAULT =
  "it holds a view from MeshCollections, which cannot follow a failover. Get the view in each request instead";

const WARNINGS = new Map([
  ["busy", "is locked, is slow to write, or keeps changing"],
  ["locks", "may take a lock within another, which could block a request"],
  ["many", "has too many objects to try"],
  ["nested", "is nested hundreds of levels deep, and more than 1,000 cannot be shared"],
  ["listener", "cannot be shared as it is, but the value may drop it in sessionWillPassivate"],
]);

const LISTENS = "activation";
const LISTENER_NOTE =
  "is an HttpSessionActivationListener. We call sessionWillPassivate after each request that uses it, so do not clean up there.";

const INHERITS = "inherited";
const INHERITED_REMEDY =
  "Make that superclass Serializable, declare the fields in the entity itself, or store only the entity's ID.";

const SHARES = "shared";
const SHARED_REMEDY =
  "Store the object under one name, and refer to it by its ID elsewhere. See docs/guides/TOMCAT-APPLICATION.md#one-object-under-two-names";

const EFFECTS = {
  lost: "Users lose this value at each restart or deploy, and lack it on another Tomcat. If it holds their login, they are logged out.",
  error:
    'The application is <distributable/>, so a request that stores this value will get a 500, even if it gets a 200 today. With unserializable="skip" on our Manager, users only lose the value at a restart or on another Tomcat.',
  login:
    "Connecting this Tomcat logs these users out. Later, another Tomcat gets at most their names and roles.",
} as const;

interface Finding {
  /** Null if the name was made for one session, and may contain its data. */
  readonly attribute: string | null;
  readonly type: string;
  readonly culprit: string;
  /** The field that holds the culprit, as `CLASS.NAME`, if it is known. */
  readonly field: string | null;
  readonly reason: string;
  readonly sessions: number;
}

/** An object whose superclass is not Serializable. */
interface LostFields extends Pick<Finding, "attribute" | "type" | "culprit" | "sessions"> {
  /** Each as `CLASS.NAME`. */
  readonly fields: readonly string[];
}

/** An attribute whose value another attribute refers to. */
interface SharedObject extends Pick<Finding, "attribute" | "type" | "sessions"> {
  /** The other attribute. Null as for `attribute`. */
  readonly holder: string | null;
}

/** One application, as `--json` prints it. */
export interface Surveyed extends Pick<ListedApplication, "name" | "manager" | "sessions"> {
  readonly hasOwnManager: boolean;
  readonly tried: number;
  readonly bytes: { readonly median: number; readonly largest: number; readonly total: number };
  readonly unshareable: readonly (Finding & { readonly effect: "lost" | "error" | "login" })[];
  readonly notJudged: readonly Finding[];
  readonly activationListeners: readonly Pick<Finding, "attribute" | "type" | "sessions">[];
  readonly lostFields: readonly LostFields[];
  readonly sharedObjects: readonly SharedObject[];
  readonly hasMoreFindings: boolean;
}

/** Undefined for an application that can be surveyed. */
export function whySkipped({
  manager,
  sessions,
}: Pick<ListedApplication, "manager" | "sessions">): string | undefined {
  if (manager === MESH_MANAGER) return "is connected already. See `session-mesh status`";
  // A stranger's getAttribute may load or renew the session.
  if (!manager.startsWith("org.apache.catalina."))
    return `is not judged, because its Manager is ${manager}`;
  return sessions === 0 ? "has no session in memory, so nothing is known of it" : undefined;
}

/** `lines` is the keeper's answer, or empty. */
export function resultOf(
  app: ListedApplication,
  hasOwnManager: boolean,
  lines: readonly string[][],
): Surveyed {
  const sizes = lines.find(([word]) => word === "sizes")?.slice(1) ?? [];
  const [sessions = app.sessions, tried = 0, median = 0, largest = 0, total = 0] =
    sizes.map(Number);
  const [isDistributable, hasMoreFindings = false] = sizes.slice(5).map((each) => each === "true");
  const findings = lines
    .filter(([word]) => word === "found")
    .map(([, count, reason = "", name, type = "", culprit = "", field]): Finding => ({
      attribute: name || null,
      type,
      culprit,
      field: field || null,
      reason: reason.toLowerCase(),
      sessions: Number(count),
    }))
    .sort((a, b) => b.sessions - a.sessions);
  const effectOf = ({ attribute, reason }: Finding): keyof typeof EFFECTS => {
    if (attribute === PRINCIPAL) return "login";
    // A missing constructor shows only where the value is read.
    return isDistributable && reason !== "constructor" ? "error" : "lost";
  };
  return {
    name: app.name,
    manager: app.manager,
    hasOwnManager,
    sessions,
    tried,
    bytes: { median, largest, total },
    unshareable: findings
      .filter(({ reason }) => FAULTS.has(reason))
      .map((each) => ({ ...each, effect: effectOf(each) })),
    notJudged: findings.filter(
      ({ reason }) => !FAULTS.has(reason) && ![LISTENS, INHERITS, SHARES].includes(reason),
    ),
    activationListeners: findings
      .filter(({ reason }) => reason === LISTENS)
      .map((each) => ({ attribute: each.attribute, type: each.type, sessions: each.sessions })),
    lostFields: findings
      .filter(({ reason }) => reason === INHERITS)
      .map((each) => ({
        attribute: each.attribute,
        type: each.type,
        culprit: each.culprit,
        fields: each.field?.split(", ") ?? [],
        sessions: each.sessions,
      })),
    sharedObjects: findings
      .filter(({ reason }) => reason === SHARES)
      .map(({ attribute, type, culprit, sessions: count }) => ({
        attribute,
        type,
        holder: culprit || null,
        sessions: count,
      })),
    hasMoreFindings,
  };
}

export function verdictOf(all: readonly Surveyed[]): "passed" | "failed" | "unchecked" {
  if (all.some(({ unshareable }) => unshareable.length > 0)) return "failed";
  return all.some(({ tried }) => tried > 0) ? "passed" : "unchecked";
}

export function linesOf(app: Surveyed): string[] {
  const { name, manager, sessions, tried, bytes } = app;
  const skipped = whySkipped(app);
  if (skipped) return [`${name} ${skipped}.`];
  const least =
    app.unshareable.length + app.notJudged.length > 0 ? ", as far as they were written" : "";
  const sizes = ` Sizes${least}: median ${size(bytes.median)}, largest ${size(bytes.largest)}, total ${size(bytes.total)}.`;
  const details = [
    ...app.unshareable.flatMap((each) => [
      `Cannot be shared: ${sentenceOf(each)}`,
      `  ${EFFECTS[each.effect]}`,
    ]),
    ...app.notJudged.map((each) => `Not judged: ${sentenceOf(each)}`),
    ...app.lostFields.flatMap((each) => [
      `Note: ${subjectOf(each)}: ${each.culprit} inherits fields from a class that is not Serializable (${each.fields.join(", ")}), so they are lost in a failover or restart.`,
      `  ${INHERITED_REMEDY}`,
    ]),
    ...app.sharedObjects.flatMap((each) => [`Note: ${sharingOf(each)}`, `  ${SHARED_REMEDY}`]),
    ...app.activationListeners.map((each) => `Note: ${subjectOf(each)} ${LISTENER_NOTE}`),
    app.hasMoreFindings && "There are more findings. Correct these, and check again.",
    app.hasOwnManager && "It has a <Manager> of its own, and is shared only if you remove that.",
    manager.includes(".ha.") &&
      "Check each Tomcat of this <Cluster>, because a bad value never reaches the others.",
    manager.endsWith(".PersistentManager") && "Sessions that are swapped out were not seen.",
  ];
  return [
    `${name}: tried ${number(tried)} of ${amount(sessions)}.${tried > 0 ? sizes : ""}`,
    ...details.filter(Boolean).map((line) => `  ${line}`),
  ];
}

/** What the administrator must know before the application is connected. */
export function sharedValueWarnings({ name, sharedObjects }: Surveyed): string[] {
  const sentences = sharedObjects.map(sharingOf);
  return sentences.length > 0 ? [`${name}: ${[...sentences, SHARED_REMEDY].join(" ")}`] : [];
}

function sharingOf(shared: SharedObject): string {
  return `${subjectOf(shared)} is also part of ${nameOf(shared.holder)}. After a failover or restart they are two objects, and a change reaches only one.`;
}

function nameOf(attribute: string | null): string {
  if (attribute === null) return "an attribute with a computed name";
  return attribute === PRINCIPAL ? "Tomcat's login" : `"${attribute}"`;
}

function subjectOf({ attribute, type, sessions }: Surveyed["activationListeners"][number]): string {
  return `${nameOf(attribute)} (${type}) in ${amount(sessions)}`;
}

function sentenceOf(finding: Finding): string {
  const { culprit, field, reason } = finding;
  if (culprit === STORED_VIEW) return `${subjectOf(finding)}: ${STORED_VIEW_FAULT}.`;
  const place = field === null ? "" : `, in the field ${field},`;
  return `${subjectOf(finding)}: ${culprit}${place} ${FAULTS.get(reason) ?? WARNINGS.get(reason)}.`;
}

/** It claims no more than was tried. */
export function summaryOf(all: readonly Surveyed[]): string {
  const names = (apps: readonly Surveyed[]): string => apps.map(({ name }) => name).join(", ");
  const failed = all.filter(({ unshareable }) => unshareable.length > 0);
  if (failed.length > 0) return `Some values of ${names(failed)} cannot be shared.`;
  const open = all.filter(
    ({ manager, tried, sessions, notJudged }) =>
      manager !== MESH_MANAGER && (tried < sessions || notJudged.length > 0),
  );
  const caveat = open.length > 0 ? ` Some values of ${names(open)} were not judged.` : "";
  const losing = all.filter(({ lostFields }) => lostFields.length > 0);
  const splitting = all.filter(({ sharedObjects }) => sharedObjects.length > 0);
  const harms = [
    losing.length > 0 &&
      `Some values of ${names(losing)} will lose inherited fields in a failover or restart.`,
    splitting.length > 0 &&
      `Some objects of ${names(splitting)} will split in two in a failover or restart.`,
  ].filter(Boolean);
  const result = harms.join(" ") || "Found no value that cannot be shared.";
  return `${result}${caveat} Pages that these users have not opened may store others.`;
}
