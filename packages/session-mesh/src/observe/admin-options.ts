/** The options of `createAdmin`, and their validation. */
import type { Bytes } from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";
import { requireOptions } from "../values/required.js";
import type { AccessRules } from "./access.js";
import { STREAM_BYTES_MAX } from "./event-streams.js";
import { packagedPage, PageFiles } from "./page-files.js";

/** How the admin endpoints are guarded. */
export interface AdminOptions {
  /**
   * The token that clients send as `Authorization: Bearer TOKEN`; at least 16 characters. Give a
   * list while you replace it. Without a token, the server is limited to this machine.
   */
  readonly token?: string | readonly string[];
  /**
   * The host names under which the admin is reached, without a port. `localhost` and IP addresses
   * are always accepted. Other names are refused, to prevent DNS rebinding.
   */
  readonly hosts?: readonly string[];
  /** Other origins whose pages may read the endpoints, such as `https://ops.example.com`. */
  readonly origins?: readonly string[];
  /**
   * Serves the live page at `/visualizer/`. Pass `true` for the page in this package, or the
   * directory of another build. The page's files need no token, but its data does. @default false
   */
  readonly visualizer?: boolean | string;
  /**
   * Answers `/readyz` and `/healthz` to anyone, for probes that cannot send the token. They get the
   * status code and no body. @default false
   */
  readonly openProbes?: boolean;
  /**
   * Lets browsers in the visualizer's rooms (`?room=NAME`) find one another through this node. The
   * relay runs on the admin's own port, and is open to any client without a token. It gives no
   * access to the mesh's sessions. @default false
   */
  readonly rooms?: boolean;
  /**
   * For development only: shows the values of sessions at `/sessions/HASH`. Only requests from this
   * machine are answered, even with a token, and the admin listens only on loopback. @default false
   */
  readonly reveal?: boolean;
  /**
   * How many bytes may wait for one reader of the event stream before it is cut off. @default 1 MiB
   */
  readonly streamBytesMax?: Bytes;
}

/** Options that were checked. */
interface CheckedAdminOptions {
  readonly rules: AccessRules;
  readonly page: PageFiles | undefined;
  readonly reveal: boolean;
  readonly rooms: boolean;
  readonly openProbes: boolean;
  readonly streamBytesMax: Bytes;
}

const TOKEN_LENGTH_MIN = 16;
const STREAM_BYTES_MIN: Bytes = 16 * 1_024;
const NAMES: readonly (keyof AdminOptions)[] = [
  "token",
  "hosts",
  "origins",
  "visualizer",
  "openProbes",
  "rooms",
  "reveal",
  "streamBytesMax",
];

/** Checks every option and fills in defaults. Throws a MeshError. */
export function checkAdminOptions(options: AdminOptions): CheckedAdminOptions {
  requireOptions(options, NAMES, "createAdmin");
  const { token, hosts = [], origins = [], streamBytesMax = STREAM_BYTES_MAX } = options;
  // An environment variable that is not set must not leave the server without a token.
  if ("token" in options && token === undefined) {
    refuse("token", "is undefined; if it comes from an environment variable, check that it is set");
  }
  const tokens = token === undefined ? [] : [token].flat();
  if (token !== undefined && !(tokens.length > 0 && tokens.every(isToken))) {
    refuse(
      "token",
      `must have at least ${TOKEN_LENGTH_MIN} characters and no spaces, or be a list of such texts; ` +
        "make one with `openssl rand -hex 32`",
    );
  }
  if (!isListOf(hosts, isHostName))
    refuse("hosts", 'must be a list of host names, such as ["ops.example.com"]');
  if (!isListOf(origins, isOrigin)) {
    refuse(
      "origins",
      'must be a list of origins without a path, such as ["https://ops.example.com"]',
    );
  }
  if (!Number.isSafeInteger(streamBytesMax) || streamBytesMax < STREAM_BYTES_MIN) {
    refuse("streamBytesMax", `must be a whole number of bytes, at least ${STREAM_BYTES_MIN}`);
  }
  const { visualizer = false, openProbes = false, rooms = false, reveal = false } = options;
  if (typeof rooms !== "boolean") refuse("rooms", "must be true or false");
  if (typeof reveal !== "boolean") refuse("reveal", "must be true or false");
  if (typeof openProbes !== "boolean") refuse("openProbes", "must be true or false");
  const page = pageOf(visualizer);
  return { rules: { tokens, hosts, origins }, page, openProbes, rooms, reveal, streamBytesMax };
}

function pageOf(visualizer: boolean | string): PageFiles | undefined {
  if (visualizer === false) return undefined;
  if (typeof visualizer === "string") return new PageFiles(visualizer);
  if (visualizer !== true)
    refuse("visualizer", "must be the path of a directory, or true or false");
  const directory = packagedPage();
  if (directory === undefined) throw meshError("SM_VISUALIZER_NOT_PACKED", {});
  return new PageFiles(directory);
}

function isToken(value: unknown): boolean {
  return typeof value === "string" && value.length >= TOKEN_LENGTH_MIN && /^[!-~]+$/.test(value);
}

function isHostName(value: string): boolean {
  return /^[^\s:/@[\]]+$/.test(value);
}

function isOrigin(value: string): boolean {
  return URL.canParse(value) && new URL(value).origin === value.toLowerCase();
}

function isListOf(value: unknown, isValid: (item: string) => boolean): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === "string" && isValid(item));
}

function refuse(option: string, problem: string): never {
  throw meshError("SM_INVALID_OPTION", { option, problem });
}
