/** The verbs `import` and `export`. The Redis client is loaded only when one of them runs. */
import { Command, Option } from "commander";
import type { TransferOptions } from "./transfer.js";

const SUMMARIES = {
  import: "copies the keys of a Redis server into the mesh; stop the applications first",
  export: "copies the keys of the mesh into a Redis server; stop the applications first",
} as const;

/** `log` takes progress and errors. */
export function transferVerbs(log: (line: string) => void): Command[] {
  return (["import", "export"] as const).map((name) =>
    new Command(name)
      .description(SUMMARIES[name])
      .argument("<redis>", "HOST:PORT, a redis:// or rediss:// URL, or the path of a socket")
      .option("--password-file <file>", "holds the password of that server [REDISCLI_AUTH]")
      .addOption(
        new Option("-c, --config <file>", "the running sidecar's configuration").env(
          "SESSION_MESH_CONFIG",
        ),
      )
      .option("--sidecar <address>", "its Redis port, if that is not the first of `redis.listen`")
      .option(
        "--force",
        "goes on although the target holds keys, and replaces those of the same name",
      )
      .action(async (address: string, options: TransferOptions) => {
        const { transfer } = await import("./transfer.js");
        process.exitCode = await transfer(name, address, options, log);
      }),
  );
}
