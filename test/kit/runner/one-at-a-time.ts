/** Lets test files that run side by side take turns with something that they share. */
import { once } from "node:events";
import { createServer } from "node:net";
import { until } from "@session-mesh/rig";

const WAIT_MS_MAX = 900_000;

/** The lock is an abstract socket of Linux, so it ends with its process. */
export async function oneAtATime<T>(name: string, work: () => T | Promise<T>): Promise<T> {
  const lock = createServer();
  const take = (): Promise<boolean> =>
    once(lock.listen(`\0session-mesh-test-${name}`), "listening").then(
      () => true,
      () => false,
    );
  await until(`no other test uses ${name}`, take, WAIT_MS_MAX);
  try {
    return await work();
  } finally {
    lock.close();
  }
}
