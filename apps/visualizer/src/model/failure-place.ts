/** Parses the node and session from a checker's message: `on n3: <session> …`. */

export interface FailurePlace {
  /** The machine. Undefined if the failure concerns the whole cluster. */
  readonly node: string | undefined;
  readonly session: string | undefined;
}

/** The node and the session that the detail of a failure names. */
export function failurePlace({ detail }: { readonly detail: string }): FailurePlace {
  const node = /\bon (\S+?):/.exec(detail)?.[1] ?? /\b(n\d+)\b/.exec(detail)?.[1];
  const session = /(?<![\w-])[\w-]{22}(?![\w-])/.exec(detail)?.[0];
  return { node, session };
}
