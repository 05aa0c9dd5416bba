/** How long the applications are stopped for `session-mesh import`, and for `export`. */
import { createClient } from "redis";
import { Program } from "../kit/program.js";
import { BUILT, startSidecars } from "../kit/sidecars.js";
import type { RedisServer } from "./redis.js";
import { informative, type Result } from "./result.js";

const KEYS = 10_000;
const BATCH_KEYS = 1_000;
const VALUE = "x".repeat(300);

/** The peer is the time that the same keys take to be written into Redis. */
export async function transferBench(redis: RedisServer | undefined): Promise<Result[]> {
  if (!redis) return [];
  const client = await createClient({ url: redis.url }).connect();
  const sidecars = await startSidecars(2, {}, BUILT);
  const run = (verb: string): Promise<number> =>
    secondsOf(async () => {
      const sidecar = `127.0.0.1:${sidecars[0]?.address.port}`;
      const program = new Program(process.execPath, [
        ...BUILT,
        verb,
        redis.url,
        "--sidecar",
        sidecar,
      ]);
      await program.exited;
      if (!program.stdout.startsWith(`Copied ${KEYS} keys`)) throw new Error(program.output);
    });
  try {
    await client.flushAll();
    const filling = await secondsOf(async () => {
      for (let from = 0; from < KEYS; from += BATCH_KEYS) {
        const names = Array.from({ length: BATCH_KEYS }, (_, at) => `sess:${from + at}`);
        await Promise.all(names.map((name) => client.setEx(name, 3_600, VALUE)));
      }
    });
    const peer = { name: "filling Redis", value: filling };
    const imported = await run("import");
    await client.flushAll();
    const exported = await run("export");
    return [
      informative({
        name: "import of 10,000 keys into two sidecars",
        unit: "s",
        ours: imported,
        peer,
      }),
      informative({ name: "export of them", unit: "s", ours: exported, peer }),
    ];
  } finally {
    await client.flushAll();
    client.destroy();
    for (const { stop } of sidecars) await stop();
  }
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1_000;
}
