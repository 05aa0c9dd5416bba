/**
 * Three sidecars in a mesh, with a Tomcat each: two that run version 1 of the application, and one that
 * runs version 2 and keeps what cannot be carried to itself.
 */
import { type Sidecar, startSidecars } from "../../kit/sidecars/sidecars.js";
import { type TomcatVersion, type Tomcat, TomcatFactory } from "../../kit/sites/tomcats.js";

/** What the suites run against. */
export interface Cluster {
  readonly version: TomcatVersion;
  readonly factory: TomcatFactory;
  readonly sidecars: readonly Sidecar[];
  readonly first: Tomcat;
  readonly second: Tomcat;
  /** Another version of the application. */
  readonly newer: Tomcat;
  stop(): Promise<void>;
}

/** Long enough for a peer that is paused or starved; nothing here is about how long to wait. */
const PATIENT = { ackDeadlineMs: 5_000 };

/** Starts all of it. */
export async function startTomcats(version: TomcatVersion): Promise<Cluster> {
  const factory = new TomcatFactory(version);
  const sidecars: Sidecar[] = [];
  const stop = async (): Promise<void> => {
    await factory.close();
    await Promise.all(sidecars.map((each) => each.stop()));
  };
  try {
    sidecars.push(...(await startSidecars(3, PATIENT)));
    const [a, b, c] = sidecars.map(portOf) as [number, number, number];
    const manager = { timeoutMs: 10_000 };
    const other = { ...manager, allow: "shop javax.naming", unserializable: "skip" };
    const attributes = 'sessionCookieDomain="shop.example" usePartitioned="true"';
    const [first, second, newer] = await Promise.all([
      factory.start(a, { manager }),
      factory.start(b, { manager }),
      factory.start(c, { manager: other, version: 2, attributes }),
    ]);
    return { version, factory, sidecars, first, second, newer, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Where a sidecar's Redis port is. */
export function portOf({ address }: Sidecar): number {
  return (address as { readonly port: number }).port;
}

/** Suspends the sidecars while `run` runs. */
export async function whilePaused<T>(
  sidecars: readonly Sidecar[],
  run: () => Promise<T>,
): Promise<T> {
  for (const { pid } of sidecars) process.kill(pid, "SIGSTOP");
  try {
    return await run();
  } finally {
    for (const { pid } of sidecars) process.kill(pid, "SIGCONT");
  }
}
