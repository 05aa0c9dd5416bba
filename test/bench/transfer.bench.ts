/** How long the applications are stopped for `session-mesh import`, and for `export`. */
import { Program } from "@session-mesh/rig";
import { sidecarOf } from "./builds.js";
import { Lines, setRequest } from "./lines.js";
import { atMost, type Result } from "./result.js";
import { AS_INIT, call, PASSWORD, startPair, startPlainRedis } from "./set-ups.js";

const KEYS_A_SECOND_MIN = 5_000;
const VALUE = "x".repeat(300);

/** Each time includes the start of the command. */
export async function transferBench(keys: number, checkout: string): Promise<Result[]> {
  const redis = await startPlainRedis();
  const main = sidecarOf(checkout);
  const sidecars = await startPair(AS_INIT, { program: main });
  const run = async (verb: string): Promise<Result> => {
    const places = [`127.0.0.1:${redis.port}`, "--sidecar", `127.0.0.1:${sidecars.port}`];
    const env = { ...process.env, SESSION_MESH_REDIS_PASSWORD: PASSWORD };
    const startMs = performance.now();
    const program = new Program(process.execPath, [main.at(-1)!, verb, ...places], { env });
    await program.exited;
    const ours = (performance.now() - startMs) / 1_000;
    if (!program.stdout.startsWith(`Copied ${keys} keys`)) throw new Error(program.output);
    const aim = { name: "aim", value: keys / KEYS_A_SECOND_MIN };
    return atMost({ name: `${verb} of ${keys} keys`, unit: "s", ours, peer: aim });
  };
  try {
    const lines = await Lines.open(redis.port, 50);
    await lines.send(keys, (index) => setRequest(`sess:${index}`, VALUE));
    lines.close();
    const imported = await run("import");
    await call(redis.port, "FLUSHALL");
    return [imported, await run("export")];
  } finally {
    await Promise.all([redis.stop(), sidecars.stop()]);
  }
}
