/**
 * The members that a node must remember when it restarts on its disk: those it knew when the disk
 * was last up to date, unless they have since left or been given up (P9). Nothing is required of a
 * disk that was tampered with.
 */
import type { EventBody, Millis, NodeId, ReplicaStatus } from "@session-mesh/core";
import type { ClusterPort, NodePort } from "../users/node-port.js";
import type { Ledger } from "./ledger.js";

/** The name of the node at each address. */
type Places = ReadonlyMap<string, NodeId>;

interface Memory {
  readonly members: Places;
  readonly sinceMs: Millis;
}

/** Watches what nodes store of one another. */
export class Memories {
  readonly #cluster: ClusterPort;
  readonly #ledger: Ledger;
  /** By disk: where the members are whom it names. */
  readonly #stored = new Map<object, Map<string, NodeId>>();
  /** The last run on each disk, and its address. */
  readonly #owners = new Map<object, { readonly run: NodePort; readonly address: string }>();
  readonly #begun = new Map<NodePort, Memory>();

  constructor(cluster: ClusterPort, ledger: Ledger) {
    this.#cluster = cluster;
    this.#ledger = ledger;
    cluster.onEvent((run, event) => this.#onEvent(run, event));
    cluster.onRestore((run) => {
      const stored: Places = (run.disk && this.#stored.get(run.disk)) ?? new Map();
      this.#begun.set(run, { members: new Map(stored), sinceMs: run.elapsedMs() });
    });
  }

  /**
   * Disks of members that `run` should remember but does not. A member known to have moved is not
   * forgotten, even if another process has taken its name there.
   */
  forgotten(run: NodePort, { members }: ReplicaStatus): ReadonlySet<object> {
    const begun = this.#begun.get(run);
    if (!begun) return new Set();
    const { members: remembered, sinceMs } = begun;
    const isOver = run.elapsedMs() - sinceMs >= run.config.limits.goneAfterMs;
    if (isOver || !run.disk || this.#ledger.wasLost(run.disk)) return new Set();
    const known = new Set(members.map(({ address }) => address));
    const names = new Set(members.map(({ node }) => node));
    const owners = [...this.#owners].filter(([, owner]) => {
      const isNameShared = [run, owner.run].some((each) => this.#cluster.isNameShared(each));
      const name = remembered.get(owner.address);
      const isKnown = name === undefined || names.has(name) || known.has(owner.address);
      return !isKnown && !isNameShared;
    });
    return new Set(owners.map(([disk]) => disk));
  }

  #onEvent(run: NodePort, event: EventBody): void {
    const { disk } = run;
    if (!disk || (event.type !== "persisted" && event.type !== "member-changed")) return;
    const { members, storage } = run.replica.status();
    if (event.type === "persisted" && storage.waiting === 0) {
      const expected = members.filter(({ state }) => state !== "left" && state !== "gone");
      const others = expected.filter(({ isSelf }) => !isSelf);
      this.#stored.set(disk, new Map(others.map(({ address, node }) => [address, node])));
      const address = members.find(({ isSelf }) => isSelf)?.address ?? "";
      this.#owners.set(disk, { run, address });
    } else if (event.type === "member-changed" && (event.to === "left" || event.to === "gone")) {
      const address = members.find(({ node }) => node === event.member)?.address;
      if (address !== undefined) this.#stored.get(disk)?.delete(address);
    }
  }
}
