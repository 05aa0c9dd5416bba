/** Which version of session-mesh this process runs: during an upgrade, nodes differ. */
import { readFileSync } from "node:fs";

const text = readFileSync(new URL("../../package.json", import.meta.url), "utf8");

/** The version of this package. */
export const VERSION: string = (JSON.parse(text) as { readonly version: string }).version;
