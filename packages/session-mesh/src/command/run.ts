/** The operator's verbs, for both binaries. Node's own parser keeps apps free of a dependency. */
import { fstatSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import type { MeshOptions } from "../options.js";
import { doctor } from "./doctor.js";
import { drain } from "./drain.js";
import { localNode, type Target } from "./node-client.js";
import { CommandError, EXIT, type Outcome, printable, table } from "./output.js";
import { census, logOut, lookUp, readQuery } from "./sessions.js";
import { localStatus, status } from "./status.js";

const WAIT_SECONDS_MAX = 3_600;
const DRAIN_SECONDS = 25;

const ARGUMENTS = {
  address: ["ADDRESS", "an admin endpoint, with SESSION_MESH_ADMIN_TOKEN; default: a local node"],
  stdin: ["--stdin", "asks for the cookie or id; not needed after a pipe"],
  user: ["--user U", "all sessions of this user"],
  node: ["--node NAME", "one of several nodes on this machine"],
  config: ["--config FILE", "JSON, or a module that exports the options of createMesh"],
  wait: ["--wait SECONDS", "how long to wait for other nodes"],
  json: ["--json", "prints JSON"],
} as const;

interface Verb {
  readonly summary: string;
  readonly takes: readonly (keyof typeof ARGUMENTS)[];
  readonly example: string;
  readonly exits: string;
}

/** The verbs, with their help. */
export const VERBS: ReadonlyMap<string, Verb> = new Map(
  Object.entries<Verb>({
    status: {
      summary: "shows the members, what is wrong, and what to do",
      takes: ["address", "node", "json"],
      example: "watch session-mesh status",
      exits: "0 no problem, 1 a problem",
    },
    sessions: {
      summary: "counts sessions, or finds one by the cookie on standard input",
      takes: ["address", "stdin", "user", "node", "json"],
      example: "session-mesh sessions < cookie.txt",
      exits: "0 done, 1 no session found",
    },
    logout: {
      summary: "ends the session of the cookie on standard input, or those of a user",
      takes: ["user", "node", "json"],
      example: "session-mesh logout --user 42",
      exits: "0 ended, 1 no session found, 2 not confirmed by all",
    },
    drain: {
      summary: "takes a node out until its restart, and says when it may stop",
      takes: ["node", "wait", "json"],
      example: "session-mesh drain && systemctl restart shop",
      exits: "0 it may stop, 1 it has no peer, 2 not confirmed by all",
    },
    doctor: {
      summary: "checks a configuration, and the network to its seeds",
      takes: ["config", "wait", "json"],
      example: "session-mesh doctor --config mesh.json --wait 60",
      exits: "0 no check failed, 1 a check failed",
    },
  }),
);

type ReadConfig = (file: string) => Promise<MeshOptions>;

/** Runs a verb and returns its exit code. `readJson` reads a configuration that is not a module. */
export async function runCommand(
  args: readonly string[],
  readJson: ReadConfig = readOptions,
): Promise<number> {
  const [name = "--help", ...rest] = args;
  const verb = VERBS.get(name);
  if (!verb || rest.includes("--help") || rest.includes("-h")) {
    const isAsked = verb !== undefined || ["--help", "-h", "help"].includes(name);
    process[isAsked ? "stdout" : "stderr"].write(`${helpOf(name, verb).join("\n")}\n`);
    return isAsked ? EXIT.ok : EXIT.usage;
  }
  const isJson = rest.includes("--json");
  try {
    const { code, json, lines } = await run(name, parse(verb, rest), readJson);
    const shown = isJson
      ? [JSON.stringify({ ok: code === EXIT.ok, ...json })]
      : lines.map(printable);
    if (!isJson && process.stdout.isTTY && process.stdout.hasColors()) {
      shown[0] = `\x1b[1;${code === EXIT.ok ? 32 : 31}m${shown[0]}\x1b[0m`;
    }
    process.stdout.write(`${shown.join("\n")}\n`);
    return code;
  } catch (error) {
    const { message } = error as Error;
    if (isJson) process.stdout.write(`${JSON.stringify({ ok: false, error: message })}\n`);
    else process.stderr.write(`${printable(message)}\n`);
    return error instanceof CommandError ? error.exitCode : EXIT.usage;
  }
}

type Given = { [Name in "address" | "user" | "node" | "config" | "wait"]?: string | undefined } & {
  stdin?: boolean;
};

function parse({ takes, example }: Verb, args: string[]): Given {
  const flags = takes
    .filter((name) => name !== "address")
    .map(
      (name) => [name, { type: ARGUMENTS[name][0].includes(" ") ? "string" : "boolean" }] as const,
    );
  const { values, positionals } = parseArgs({
    args,
    options: Object.fromEntries(flags),
    allowPositionals: true,
  });
  const [address] = positionals;
  // A cookie that is given by mistake must not be looked up as a host name.
  const isAddress = takes.includes("address") && /^https?:\/\/|:\d+(\/|$)/.test(address ?? "");
  if (positionals.length > Number(isAddress)) {
    const hint = takes.includes("address")
      ? "An address is HOST:PORT or a URL."
      : "This verb works on this machine only.";
    throw new Error(
      `Unexpected argument. ${hint} Cookies go to standard input. Example: ${example}`,
    );
  }
  return { ...values, address };
}

async function run(name: string, given: Given, readJson: ReadConfig): Promise<Outcome> {
  const { address, node, user, config = process.env["SESSION_MESH_CONFIG"] } = given;
  const url = address?.replace(/^(?!https?:\/\/)/, "http://").replace(/\/$/, "");
  const target = async (): Promise<Target> => (url ? { url } : localNode(node, name === "drain"));
  if (name === "status") return (url ?? node) ? status(await target()) : localStatus();
  if (name === "drain") return drain(await target(), millisOf(given.wait) ?? DRAIN_SECONDS * 1_000);
  if (name === "doctor") {
    if (!config) throw new Error("Name the configuration with --config FILE.");
    const read = /\.[cm]?js$/.test(config) ? importOptions : readJson;
    return doctor(() => read(config), millisOf(given.wait) ?? 0);
  }
  const needsQuery = name === "logout" || given.stdin === true || user !== undefined;
  // A parent process that leaves its socket open would make a plain count wait forever.
  const input = fstatSync(0);
  const headers = needsQuery || input.isFIFO() || input.isFile() ? await readQuery(user) : {};
  if (Object.keys(headers).length > 0)
    return (name === "logout" ? logOut : lookUp)(await target(), headers);
  if (needsQuery) throw new Error("Give a cookie or a session id on standard input, or --user.");
  return census(await target());
}

function millisOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (Number(text) > 0 && Number(text) <= WAIT_SECONDS_MAX) return Math.ceil(Number(text) * 1_000);
  throw new Error(`--wait must be a number of seconds, above 0 and up to ${WAIT_SECONDS_MAX}.`);
}

async function readOptions(file: string): Promise<MeshOptions> {
  const text = readFileSync(file, "utf8");
  try {
    return JSON.parse(text);
  } catch {
    // The parser's message quotes the file, which may contain the secret.
    throw new Error(`${file} is not valid JSON. Check its quotes and commas.`);
  }
}

async function importOptions(file: string): Promise<MeshOptions> {
  const options = (await import(pathToFileURL(file).href)).default;
  if (options) return options;
  throw new Error(`${file} has no default export. Export the options of createMesh.`);
}

function helpOf(name: string, verb: Verb | undefined): string[] {
  if (!verb) {
    const rows = [...VERBS].map(([each, { summary }]) => ["", each, summary]);
    return [
      "Usage: session-mesh VERB [--help]",
      "",
      ...table(rows),
      "",
      "serve and tomcat-jar need the package @session-mesh/cli.",
    ];
  }
  const rows = verb.takes.map((each) => ["", ...ARGUMENTS[each]]);
  return [
    `session-mesh ${name} ${verb.summary}.`,
    "",
    ...table(rows),
    "",
    `Example: ${verb.example}`,
    `Exit codes: ${verb.exits}, 69 no node answers, 78 wrong input`,
  ];
}
