/**
 * What a site's command and its steps agree on. The command unpacks its own package on each host,
 * so the steps are always of its version, whatever the host has installed.
 */
export const STAGE = "/var/cache/session-mesh-step";

/** `own` is the command's package, and `next` the one that `upgrade` installs. */
export type Staged = "own" | "next";

/** A tree is what the tarball holds. It needs no package manager. */
export type Form = "deb" | "rpm" | "tree";

/** The staged file, which exists only if the host's package manager takes it. */
export const fileOf = (staged: Staged, form: Form): string => `${STAGE}/${staged}.${form}`;

/** Where the .deb and the .rpm have their tree. */
export const TREE = "/usr/lib/session-mesh";

export const treeOf = (staged: Staged): string => `${STAGE}/${staged}${TREE}`;
export const programOf = (staged: Staged): string => `${treeOf(staged)}/bin/session-mesh`;

/** With this variable, the program runs that step instead of a command. */
export const STEP_VARIABLE = "_SESSION_MESH_STEP";

/** What a step has begun, and `recover` must complete. After a boot, nothing is left to do. */
export const NOTE = "/run/session-mesh-step.json";

/** Begins each line of JSON that a step writes. All other lines are for the administrator. */
export const MARK = "session-mesh-step ";

/** A step writes `begun`, then any number of values, and an error if it fails. */
export type Message = { begun: true } | { value: unknown } | { error: string };

export const ROUTE = "/META-INF/session-mesh/ready";
