/**
 * Short texts between two ends: a WebRTC offer and its answer, or what nodes tell each other about
 * their health. A mesh uses its links, and the tabs of one browser have a channel of their own.
 */

/** Carries texts of up to 16,384 characters between ends that know each other by name. */
export interface Signalling {
  /** The name by which other ends address this one. */
  readonly name: string;
  /** Sends once, without a guarantee. Returns false if the signal cannot arrive. */
  send(to: string, signal: string): boolean;
  /** Listens for signals. Returns a function that stops listening. */
  listen(received: (from: string, signal: string) => void): () => void;
}
