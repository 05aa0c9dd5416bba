/**
 * `namesakes.ts FOLDER`: tries the rule that tells applications apart on each pair of the WARs in
 * FOLDER. Files named NAME-VERSION.war with the same NAME are releases of one application.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { ownFilesOf } from "../../apps/cli/src/tomcat/local/own-files.js";
import {
  areStrangers,
  fingerprintOf,
  sharedNames,
} from "../../packages/sidecar/src/protocols/resp/commands/fingerprint.js";

const [folder] = process.argv.slice(2);
if (!folder) throw new Error("Name a folder with WARs.");

const wars = readdirSync(folder)
  .filter((file) => file.endsWith(".war"))
  .map((file) => ({ name: file.replace(/-\d.*/, ""), ...ownFilesOf(join(folder, file)) }));
const pairs = wars.flatMap((one, at) => wars.slice(0, at).map((other) => [one, other] as const));

const rows = [true, false].flatMap((hasTitles) =>
  [true, false].map((areReleases) => {
    const prints = pairs
      .filter(([one, other]) => (one.name === other.name) === areReleases)
      .map((pair) =>
        pair.map(({ displayName, files }) =>
          fingerprintOf("", hasTitles ? displayName : "", files),
        ),
      );
    const shares = prints
      .map(([one, other]) => sharedNames(one!, other!))
      .flatMap(({ shared, of }) => (of > 0 ? Math.round((100 * shared) / of) : []));
    return {
      "display-name": hasTitles ? "kept" : "removed",
      of: areReleases ? "releases" : "strangers",
      pairs: prints.length,
      refused: prints.filter(([one, other]) => areStrangers(one!, other!)).length,
      "shared names": `${Math.min(...shares)}–${Math.max(...shares)}% in ${shares.length} pairs`,
    };
  }),
);
console.table(rows);
