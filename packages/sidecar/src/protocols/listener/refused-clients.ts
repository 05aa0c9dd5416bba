/**
 * An app server that the sidecar keeps turning away has no sessions, however well the cluster is.
 */
import type { Mesh, Millis } from "session-mesh";
import { type Finding, finding } from "session-mesh/internal";

/** A person's typing error or one burst of connections is over sooner. */
const LASTING_MS: Millis = 5_000;
const COUNT_MIN = 3;

/** The refusals are over after this time without one. */
const QUIET_MS: Millis = 30_000;

const LINES = { password: "SM_WRONG_PASSWORD", clientsMax: "SM_CLIENTS_FULL" } as const;

type Reason = keyof typeof LINES;

export class RefusedClients {
  readonly #node: string;
  readonly #streaks = new Map<Reason, { firstMs: Millis; lastMs: Millis; count: number }>();

  constructor(mesh: Mesh) {
    this.#node = mesh.node;
    mesh.problems.addSource(() => this.#findings());
  }

  note(reason: Reason): void {
    const lastMs = performance.now();
    const { firstMs = lastMs, count = 0 } = this.#streaks.get(reason) ?? {};
    this.#streaks.set(reason, { firstMs, lastMs, count: count + 1 });
  }

  #findings(): Finding[] {
    const node = this.#node;
    return [...this.#streaks].flatMap(([reason, { firstMs, lastMs, count }]) => {
      if (performance.now() - lastMs >= QUIET_MS) {
        this.#streaks.delete(reason);
        return [];
      }
      if (count < COUNT_MIN || lastMs - firstMs < LASTING_MS) return [];
      return finding({ id: "clients-refused", node, subject: reason }, LINES[reason], { node });
    });
  }
}
