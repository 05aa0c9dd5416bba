/**
 * Messages from an app server to its supervisor. The supervisor sends none: it stops a process with
 * a signal, or by closing the channel.
 */

/** A message from an app server. */
export type FromApp =
  | {
      readonly type: "listening";
      readonly port: number;
      /** Where peers find it. */
      readonly meshAddress: string;
      /** Where its mesh listens, behind its gate. */
      readonly meshPort: number;
      readonly adminUrl: string;
    }
  /** It opens a connection to a peer, from this local port. */
  | { readonly type: "dialled"; readonly port: number }
  | { readonly type: "failed"; readonly problem: string }
  | {
      readonly type: "status";
      /** Members that this process is linked to, itself included. */
      readonly members: number;
      readonly sessions: number;
      /** The number of degraded responses so far. */
      readonly degraded: number;
      readonly isReady: boolean;
    };
